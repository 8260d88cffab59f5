/** The console's costliest requests, beside the list of all monitors. */
import type { ApiClient } from '../../test/support/api-client.ts';

const PAGE = '/v1/uptime?limit=100&totals=true';
const DELETED = 3_000;

/** In order: the first also loads what the others search. */
const READS = {
  'first page, cold': `${PAGE}&sort=group`,
  'first page': `${PAGE}&sort=group`,
  'a search': `${PAGE}&sort=group&search=load-12`,
  'by uptime': `${PAGE}&sort=uptime`,
  'by response time': `${PAGE}&sort=-latency`,
  'by response time, again': `${PAGE}&sort=-latency`,
  'all monitors': '/v1/uptime',
  'a search of the change history that finds nothing': '/v1/audit?limit=50&q=absent',
};

/** Yields the lines of a table. */
export async function* measureOverview(
  api: Pick<ApiClient, 'call'>,
  ids: readonly string[],
): AsyncGenerator<string> {
  async function time(
    name: string,
    refusal: string | null,
    ...request: Parameters<ApiClient['call']>
  ) {
    const began = performance.now();
    const { status, body } = await api.call(...request);
    const [ms, text] = [performance.now() - began, JSON.stringify(body)];
    if (refusal === null ? status !== 200 : body.code !== refusal)
      throw new Error(`${name}: ${status} ${text}`);
    return `| ${name} | ${Math.round(ms)} | ${Math.round(Buffer.byteLength(text) / 1_000)} |`;
  }
  yield '| request | ms | kB |\n| --- | ---: | ---: |';
  for (const [name, path] of Object.entries(READS)) yield time(name, null, 'GET', path);
  const deletion = { action: 'delete', ids: ids.slice(-DELETED), includeOwned: true };
  const name = `the review of deleting ${deletion.ids.length} monitors`;
  yield time(name, 'review.required', 'POST', '/v1/bulk', deletion, { prefer: 'review' });
}
