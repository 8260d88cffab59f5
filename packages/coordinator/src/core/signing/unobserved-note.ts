/**
 * The note by which an incident's evidence gives the same length as its timeline. Records have only the ends of an
 * outage, so the note says how much of the time between them no check saw.
 *
 * It follows a signed recovery. Verifiers date any other end by the newest record, so it precedes a closing, and
 * cannot be corrected after that.
 */
import {
  parseStatement,
  payloadOf,
  sumUnobserved,
  type Span,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import {
  PAYLOAD_TYPES,
  findRestatement,
  findUnobservedNote,
  formatGapNote,
  formatTimestamp,
  isPush,
  uuid7Time,
  type IncidentPredicate,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { lockIncidents, type StoredIncident } from '../../platform/store/incidents.ts';
import type { Loggable } from '../../platform/store/log.ts';
import { selectRecords, type StoredRecord } from '../../platform/store/records.ts';
import { isUnobserved, selectMarkedChanges, toMarkedSpans } from '../../platform/store/timeline.ts';
import { requireNewestRing } from '../keys/keyrings.ts';
import type { ReportKey } from '../keys/report-key.ts';
import { canAmend, signAmendment, type AmendingDeps } from './close-without-recovery.ts';
import { appendToLog } from './log.ts';
import { extendChains, type Link } from './record-chain-table.ts';

/** Of 257. The rest is for a closing, or for a correction and its undoing. */
const MAX_RECORDS = 254;

export interface NotedIncident extends Pick<StoredIncident, 'id' | 'monitor'> {
  /** For one that is about to be closed without a recovery: the times that its last record will give it. */
  readonly closing?: {
    readonly fromMs?: number;
    readonly toMs: number;
    /** It had ended by then, which no record shows. */
    readonly endedAtMs?: number;
  };
}

interface Ended extends NotedIncident, Span {
  readonly last: StoredRecord;
  readonly steps: readonly IncidentPredicate[];
  readonly isPending: boolean;
}

/** Returns the records to log. Skips incidents that go on, or whose note is still true. Hold their locks. */
export async function noteUnobserved(
  tx: Queryable,
  incidents: readonly NotedIncident[],
  deps: AmendingDeps & { readonly isDateDoubtful?: boolean },
): Promise<(Loggable & Pick<StoredRecord, 'envelope'>)[]> {
  const { signer, clock, isDateDoubtful = false } = deps;
  if (signer === null || incidents.length === 0) return [];
  const ended = await readEnded(tx, incidents);
  const stored = Map.groupBy(await selectMarkedChanges(tx, ended), ({ monitor }) => monitor);
  const links = ended.flatMap((one): Link[] => {
    const { monitor, fromMs, toMs, closing } = one;
    const endedAtMs = Math.min(closing?.endedAtMs ?? toMs, toMs);
    const changes = (stored.get(monitor) ?? []).toSorted((a, b) => a.atMs - b.atMs);
    const gaps = toMarkedSpans(changes, { fromMs, toMs: endedAtMs })
      .filter(({ state }) => isUnobserved(state))
      .map((gap) => ({ fromMs: gap.fromMs, toMs: Math.min(gap.toMs, endedAtMs) }));
    const reason = writeReason(one, [...gaps, { fromMs: endedAtMs, toMs }]);
    if (reason === null) return [];
    // An amendment at the very time of the resolution would read as a closing.
    const atMs = Math.max(clock(), Date.parse(one.steps.at(-1)?.resolvedAt ?? '') + 1 || 0);
    const amending = { ...deps, clock: () => atMs };
    return [{ chain: one, record: signAmendment(one.last, reason, amending, { keepsOpen: true }) }];
  });
  const publicKeys = [signer.publicKey];
  const ready = await extendChains(tx, links, isDateDoubtful);
  return ready.map(({ digest, envelope }) => ({ kind: 'record', digest, envelope, publicKeys }));
}

export interface CorrectingDeps extends Pick<AmendingDeps, 'clock'> {
  readonly reportKey: Pick<ReportKey, 'forRecords'>;
  readonly isLogged: boolean;
}

/** Signs and logs the notes of incidents whose timelines were corrected. Throws `RingSuperseded`. */
export async function correctUnobserved(
  tx: Queryable,
  ids: readonly Uuid7[],
  ring: TrustedKeyRing,
  { reportKey: { forRecords }, isLogged, clock }: CorrectingDeps,
): Promise<void> {
  if (forRecords.signer === null) return;
  const amendable = [];
  for (const incident of await lockIncidents(tx, ids))
    if (canAmend(await selectRecords(tx, incident.id), ring)) amendable.push(incident);
  const notes = await noteUnobserved(tx, amendable, { ...forRecords, ring, clock });
  if (!isLogged || notes.length === 0) return;
  await appendToLog(tx, notes);
  await requireNewestRing(tx, ring);
}

/** Null if the records say that already. */
function writeReason(outage: Ended, gaps: readonly Span[]): string | null {
  const { fromMs, toMs, totalMs } = sumUnobserved(gaps, outage) ?? { ...outage, totalMs: 0 };
  if (totalMs === (findUnobservedNote(outage.steps)?.totalMs ?? 0)) return null;
  const [from, to] = [formatTimestamp(Math.floor(fromMs)), formatTimestamp(Math.ceil(toMs))];
  return formatGapNote({ kind: 'unobserved', totalMs, from, to });
}

/** Those whose chains can take a note, each with its outage as a verifier dates it. */
async function readEnded(db: Queryable, incidents: readonly NotedIncident[]): Promise<Ended[]> {
  const ids = incidents.map(({ id }) => id);
  const pending = await selectRecords(db, ids, 'held_record');
  const held = new Set(pending.map(({ incident }) => incident));
  const chains = Map.groupBy(
    [...(await selectRecords(db, ids)), ...pending],
    (one) => one.incident,
  );
  return incidents.flatMap((incident) => {
    const records = chains.get(incident.id) ?? [];
    const steps = records.map(
      ({ envelope }) => parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record)).predicate,
    );
    const [last, span] = [records.at(-1), dateOutage(steps, incident)];
    if (last === undefined || span === null || records.length > MAX_RECORDS) return [];
    return { ...incident, ...span, last, steps, isPending: held.has(incident.id) };
  });
}

function dateOutage(steps: readonly IncidentPredicate[], { closing }: NotedIncident): Span | null {
  const findStartMs = (step: IncidentPredicate | undefined): number | undefined =>
    step?.rounds[0] === undefined ? undefined : uuid7Time(step.rounds[0].round);
  const restated = steps[0]?.members.every(isPush) === true ? findRestatement(steps) : undefined;
  const fromMs = closing?.fromMs ?? (restated ? Date.parse(restated.from) : findStartMs(steps[0]));
  const toMs =
    steps.at(-1)?.resolvedAt === null
      ? closing?.toMs
      : findStartMs(steps.find(({ step }) => step === 'resolve'));
  if (fromMs === undefined || toMs === undefined || toMs <= fromMs) return null;
  return { fromMs: Math.floor(fromMs), toMs: Math.floor(toMs) };
}
