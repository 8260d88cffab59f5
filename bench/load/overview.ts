/** What the console's overview costs a coordinator, beside the list of all monitors. */
import type { ApiClient } from '../../test/support/api-client.ts';

const PAGE = 'limit=100&totals=true';

/** In order: the first also loads what the others search. */
const QUERIES = {
  'first page, cold': `${PAGE}&sort=group`,
  'first page': `${PAGE}&sort=group`,
  'a search': `${PAGE}&sort=group&search=load-12`,
  'by uptime': `${PAGE}&sort=uptime`,
  'by response time': `${PAGE}&sort=-latency`,
  'by response time, again': `${PAGE}&sort=-latency`,
  'all monitors': '',
};

/** Returns the lines of a table. */
export async function measureOverview(api: Pick<ApiClient, 'call'>): Promise<string[]> {
  const lines = ['| GET /v1/uptime | ms | kB |', '| --- | ---: | ---: |'];
  for (const [name, query] of Object.entries(QUERIES)) {
    const began = performance.now();
    const { status, body } = await api.call('GET', `/v1/uptime?${query}`);
    const [ms, text] = [performance.now() - began, JSON.stringify(body)];
    if (status !== 200) throw new Error(`${name}: ${status} ${text}`);
    const kB = Buffer.byteLength(text) / 1_000;
    lines.push(`| ${name} | ${Math.round(ms)} | ${Math.round(kB)} |`);
  }
  return lines;
}
