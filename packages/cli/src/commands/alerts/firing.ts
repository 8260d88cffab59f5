/** Finds the alert to acknowledge, also while the server has no database. */
import { FiringAlert } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { isUuid } from '../../platform/input/incident-id.ts';

/** `given` is an id, `latest` or a monitor. Memory can be a second behind, and a read-only database far more, so the newer id wins. */
export async function findToAcknowledge(
  api: ApiClient,
  kind: FiringAlert['kind'],
  given: string,
  findStored: (api: ApiClient, given: string) => Promise<string>,
): Promise<string> {
  if (isUuid(given)) return given;
  const all = await api.list('/v1/firing-alerts', FiringAlert, {});
  const firing = all.find(
    (one) => one.kind === kind && (given === 'latest' || given === one.monitor),
  )?.id;
  if (firing === undefined) return findStored(api, given);
  const stored = await findStored(api, given).catch(() => firing);
  return stored > firing ? stored : firing;
}
