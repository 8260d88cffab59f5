/** An incident's id as people give it. */
import { parserOf, TrustMonitorError, Uuid7 } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { withMonitor } from '../names/resolve.ts';

const uuid = parserOf(Uuid7);
/** Not a type guard: anything else is still a string. */
export const isUuid = (text: string): boolean => uuid.check(text);

export const INCIDENT_ARGUMENT =
  'id of the incident, "latest", or a monitor’s id or name for its latest';

export const noIncident = (id: string): TrustMonitorError =>
  new TrustMonitorError('not_found', `there is no incident "${id}"`, {
    hint: '`trustmonitor incidents` lists their ids; "latest" is the newest',
  });

/** Resolves `latest` to the newest incident, and a monitor to its newest. Throws `not_found`. */
export async function resolveIncident(api: ApiClient, id: string): Promise<string> {
  if (isUuid(id)) return id;
  if (id !== 'latest') {
    return withMonitor(api, id, async (monitor) => {
      const [newest] = await api.incidents({ limit: 1, monitor });
      if (newest === undefined) throw noIncident(id);
      return newest.id;
    });
  }
  const [newest] = await api.incidents({ limit: 1 });
  if (newest !== undefined) return newest.id;
  throw new TrustMonitorError('not_found', 'there is no incident yet', {
    hint: '`trustmonitor monitors` shows what is checked; with `up`, `trustmonitor demo break` causes one',
  });
}
