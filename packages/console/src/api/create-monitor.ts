/** Creates a monitor. Unless its author wrote an id, it gets one that is free. */
import { route, type Address } from '@trustmonitor/client';
import { newIdOf, slugOf, type MonitorResource } from '@trustmonitor/protocol';
import { fieldText, type Fields } from '../model/fields.ts';
import { MAX_STEM, freeIdOf } from '../model/new-id.ts';
import { ApiProblem, Unchecked, get, write } from './client.ts';

const MAX_ATTEMPTS = 20;
const MAX_SIMILAR = 1_000;

/** Another team's ids, and newer ones, show only in a refusal. */
export async function createMonitor(
  written: Fields,
  secretsOf: string | null = null,
): Promise<MonitorResource> {
  const name = fieldText(written['name']);
  // `route` knows only the query of a path's GET.
  const query = secretsOf === null ? '' : `?secretsOf=${encodeURIComponent(secretsOf)}`;
  const path = `/v1/monitors${query}` as Address<'/v1/monitors'>;
  const post = (body: Fields) => write('POST', path, new Unchecked(body));
  if ('id' in written || name === '') return post(written);
  const taken = await listSimilarIds(name).catch((): string[] => []);
  for (let attempt = 1; ; attempt += 1) {
    const free = freeIdOf(name, taken);
    const id = free === slugOf(name) ? null : free;
    try {
      return await post(id === null ? written : { ...written, id });
    } catch (error) {
      if (!isTaken(error) || attempt === MAX_ATTEMPTS) throw error;
      taken.push(free);
    }
  }
}

/** Those that `freeIdOf` would try. They only spare refusals, so a failure here need not stop a creation. */
async function listSimilarIds(name: string): Promise<string[]> {
  const id = newIdOf(name);
  const selector = JSON.stringify({ monitors: [id, `${id.slice(0, MAX_STEM)}-*`] });
  const { data } = await get(route('/v1/uptime', { selector, limit: MAX_SIMILAR }));
  return data.map(({ monitor }) => monitor);
}

const isTaken = (error: unknown): boolean =>
  error instanceof ApiProblem &&
  (error.code === 'monitor.exists' ||
    (error.code === 'auth.forbidden' && error.fields.some(({ pointer }) => pointer === '/id')));
