/**
 * An outage that began in memory gets its incident when the database is back, so its evidence begins later than its
 * timeline. The incident and a signed note say which part no vote proves, as after any other gap. An incident that was
 * open meanwhile may already have noted that time as unobserved, and corrects that.
 */
import { requireNewestRing, type KeyRings } from '../../core/keys/keyrings.ts';
import { logSigned } from '../../core/signing/documents.ts';
import { correctUnobserved, type CorrectingDeps } from '../../core/signing/unobserved-note.ts';
import { redateIncident } from '../../history/late-rounds/gap-table.ts';
import { signRestatement } from '../../history/late-rounds/redate.ts';
import { selectOutagePeriods } from '../../history/timeline/timeline-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectLastRounds } from '../../platform/store/rounds/index.ts';
import { selectOverlapping } from '../../platform/store/unobserved-table.ts';
import { CARRIED_FOR_MS } from '../../messages/carried-table.ts';
import { lockNextIncident } from './unstored-table.ts';

export interface EarlierStartDeps extends CorrectingDeps {
  readonly keyRings: Pick<KeyRings, 'current'>;
}

/** Call when the timeline has the downtime. False while its incident may still open. */
export async function noteEarlierStart(
  tx: Queryable,
  {
    monitor,
    fromMs,
    toMs,
  }: { readonly monitor: string; readonly fromMs: number; readonly toMs: number },
  { keyRings, reportKey, isLogged, clock }: EarlierStartDeps,
): Promise<boolean> {
  const incident = await lockNextIncident(tx, monitor, fromMs);
  const open = await selectOverlapping(tx, monitor, { fromMs, toMs });
  await correctUnobserved(tx, open, keyRings.current.ring, { reportKey, isLogged, clock });
  if (incident === null) {
    const [last] = await selectLastRounds(tx, [monitor]);
    return last?.verdict !== 'down' || clock() > toMs + CARRIED_FOR_MS;
  }
  const { id, isOpen, unsigned, failedAtMs } = incident;
  const [period] = await selectOutagePeriods(tx, [id]);
  const isContinued = period !== undefined && period.fromMs <= fromMs && fromMs < failedAtMs;
  if (!isContinued || unsigned !== null) return true;
  const beganAtMs = period.fromMs;
  await redateIncident(tx, incident, { beganAtMs, unsigned: 'start' }, clock());
  const { version, digest } = keyRings.current.ring;
  const deps = { ...reportKey.forRecords, ring: { version, digest }, clock };
  const times = { fromMs: beganAtMs, toMs: null, keepsOpen: isOpen };
  const records = await signRestatement(tx, id, times, deps);
  if (isLogged && deps.signer !== null && records.length > 0) {
    await logSigned(tx, 'record', records, deps.signer);
    await requireNewestRing(tx, deps.ring);
  }
  return true;
}
