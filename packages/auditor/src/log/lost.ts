/** The incidents that a gap of the log names, from the records that witnesses gave back. */
import { decodeBase64, digestOf, parseStatement } from '@trustmonitor/evidence';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';

export interface LostIncident {
  /** The digest of its newest lost record. */
  readonly record: string;
  /** Null if the server does not show the record. */
  readonly incident: {
    readonly id: string;
    readonly monitor: string;
    readonly openedAt: string;
    readonly resolvedAt: string | null;
  } | null;
}

/** `digests` are in log order. The root has signed them, so a matching payload needs no other check. */
export async function lostIncidents(
  client: Pick<LogClient, 'payload'>,
  digests: readonly string[],
): Promise<LostIncident[]> {
  const found = new Map<string, LostIncident>();
  for (const record of digests) {
    const envelope = await client.payload(record);
    const payload = envelope && decodeBase64(envelope.payload, 'the payload');
    if (payload === null || digestOf(payload) !== record) {
      found.set(record, { record, incident: null });
      continue;
    }
    const { incident: id, monitor, openedAt, resolvedAt } = parseStatement(payload).predicate;
    found.set(id, { record, incident: { id, monitor, openedAt, resolvedAt } });
  }
  return [...found.values()];
}

/** Those of one monitor, for a reader who may see no others. */
export async function findLostIncidents(
  client: LogClient,
  monitor: string,
  digests: readonly string[],
): Promise<LostIncident[]> {
  const served = await client.recoveredRecords(monitor);
  const byDigest = new Map(
    served.map((one) => [digestOf(decodeBase64(one.payload, 'the payload')), one]),
  );
  const payload = (digest: string) => Promise.resolve(byDigest.get(digest) ?? null);
  return (await lostIncidents({ payload }, digests)).filter(
    ({ incident }) => incident?.monitor === monitor,
  );
}

export function lostIncidentLine({ record, incident }: LostIncident): string {
  if (incident === null) return `record ${record}, which the server does not show`;
  const { id, monitor, openedAt, resolvedAt } = incident;
  const end = resolvedAt === null ? 'not resolved by then' : `resolved ${resolvedAt}`;
  return `incident ${id} of ${monitor}: opened ${openedAt}, ${end}`;
}
