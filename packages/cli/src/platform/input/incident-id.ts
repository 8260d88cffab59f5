/** An incident's id as people give it. */
import { parserOf, Slug, TrustMonitorError, Uuid7 } from '@trustmonitor/protocol';
import type { ApiClient } from '../api/client.ts';

const slug = parserOf(Slug);
const uuid = parserOf(Uuid7);
/** Not a type guard: anything else is still a string. */
export const isUuid = (text: string): boolean => uuid.check(text);
const isSlug = (text: string): boolean => slug.check(text);

export const INCIDENT_ARGUMENT = 'id of the incident, "latest", or a monitor’s id for its latest';

export const noIncident = (id: string): TrustMonitorError =>
  new TrustMonitorError('not_found', `there is no incident "${id}"`, {
    hint: '`trustmonitor incidents` lists their ids; "latest" is the newest',
  });

/** Resolves `latest` to the newest incident, and a monitor's id to its newest. Throws `not_found`. */
export async function resolveIncident(api: ApiClient, id: string): Promise<string> {
  if (isUuid(id)) return id;
  const isLatest = id === 'latest';
  if (!isLatest && !isSlug(id)) throw noIncident(id);
  const [newest] = await api.incidents({ limit: 1, ...(!isLatest && { monitor: id }) });
  if (newest !== undefined) return newest.id;
  if (!isLatest) throw noIncident(id);
  throw new TrustMonitorError('not_found', 'there is no incident yet', {
    hint: '`trustmonitor monitors` shows what is checked; with `up`, `trustmonitor demo break` causes one',
  });
}
