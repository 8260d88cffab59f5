/**
 * Returns incidents to the history and to uptime, from the records that witnesses gave back. Their
 * votes are lost, so they get no evidence, and signed reports count their downtime as unproven.
 * Nobody is paged, but one that was still open gets its recovery once the monitor is up.
 */
import { parseStatement, payloadOf, provenDown, type VerdictSpan } from '@trustmonitor/evidence';
import {
  PAYLOAD_TYPES,
  describeSubject,
  formatTimestamp,
  parseTimestamp,
  uuid7Time,
  readCorrection,
  readGapNote,
  findUnobservedNote,
  type Envelope,
  type IncidentPredicate,
  type IncidentStatement,
  type Monitor,
  type Uuid7,
} from '@trustmonitor/protocol';
import {
  insertIncidentNote,
  selectIncidentNotes,
} from '../../../platform/store/incident-notes-table.ts';
import { lock } from '../../../platform/store/advisory-locks.ts';
import { SYSTEM } from '../../../platform/store/audit.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import { doubtIfForgotten } from '../../../platform/store/doubted-incidents.ts';
import { selectIncident, type IncidentSummary } from '../../../platform/store/incidents.ts';
import { selectMonitor } from '../../../platform/store/monitors.ts';
import { overwriteSpan, type Correction } from '../../../platform/store/timeline.ts';
import { insertEndedIncident } from '../log/gap-table.ts';
import { bridgeBackup, expireLastVerdict, listUnmeasured } from './restored-outage.ts';
import { storeCorrection } from '../../timeline/outages.ts';

const REASON = 'recovered from the witnesses after a restore; its checks are lost';

export interface GivenBack {
  readonly envelope: Envelope;
  /** Until when the log that had this record is known to have been witnessed. */
  readonly witnessedUntilMs: number;
}

interface RecoveredStep extends Pick<GivenBack, 'witnessedUntilMs'> {
  readonly statement: IncidentStatement;
}

const recordedAtMs = ({ statement }: RecoveredStep) =>
  parseTimestamp(statement.predicate.recordedAt);

/** Returns the ids of the incidents. Repeating it changes nothing. */
export async function recoverIncidents(
  database: Database,
  records: readonly GivenBack[],
): Promise<Uuid7[]> {
  const all = records
    .map(({ envelope, witnessedUntilMs }) => ({
      statement: parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record)),
      witnessedUntilMs,
    }))
    .toSorted((a, b) => recordedAtMs(a) - recordedAtMs(b));
  for (const [monitor, steps] of Map.groupBy(all, ({ statement }) => statement.predicate.monitor)) {
    await database.transaction(async (tx) => {
      await lock(tx, 'history');
      const definition = (await selectMonitor(tx, monitor))?.definition;
      if (definition === undefined) return;
      for (const own of Map.groupBy(
        steps,
        ({ statement }) => statement.predicate.incident,
      ).values()) {
        // A second beginning replaces the records before it.
        const start = own.findLastIndex(({ statement }) => statement.predicate.step === 'open');
        const newest = own.slice(Math.max(start, 0));
        const measured = newest.filter(
          ({ statement: { predicate } }) =>
            readCorrection(predicate) === null && readGapNote(predicate)?.kind !== 'unobserved',
        );
        const spans = await recoverIncident(tx, definition, measured);
        for (const span of spans.length === 0 ? [] : [...spans, ...listNoted(newest)])
          await overwriteSpan(tx, monitor, span);
        for (const { predicate } of own.map(({ statement }) => statement)) {
          const correction = readCorrection(predicate);
          if (correction !== null) await storeCorrection(tx, predicate.incident, correction, null);
        }
      }
    });
  }
  return [...new Set(all.map(({ statement }) => statement.predicate.incident))];
}

/** A note has only the total of an outage's gaps, so they are put back as one. */
function listNoted(steps: readonly RecoveredStep[]): Correction[] {
  const note = findUnobservedNote(steps.map(({ statement }) => statement.predicate));
  if (note === undefined || note.totalMs === 0) return [];
  const fromMs = parseTimestamp(note.from);
  return [{ verdict: 'unwatched', fromMs, toMs: fromMs + note.totalMs }];
}

/** Returns the corrections of its timeline, unless it was recovered before. */
async function recoverIncident(
  tx: Queryable,
  definition: Monitor,
  steps: readonly RecoveredStep[],
) {
  const [first, last] = [steps[0], steps.at(-1)];
  if (first === undefined || last === undefined) return [];
  const {
    incident: id,
    monitor,
    verdict,
    openedAt,
    resolvedAt,
    recordedAt,
  } = last.statement.predicate;
  const endMs =
    resolvedAt === null
      ? Math.max(parseTimestamp(recordedAt), last.witnessedUntilMs)
      : parseTimestamp(resolvedAt);
  const predicates = steps.map(({ statement }) => statement.predicate);
  const outages = [...listProven(predicates, definition, endMs), ...outagesOf(predicates, endMs)]
    // Later spans overwrite earlier ones, and `down` must win.
    .toSorted((a, b) => Number(a.verdict === 'down') - Number(b.verdict === 'down'));
  const notes = await selectIncidentNotes(tx, [id]);
  if (notes.some(({ actor, note }) => actor === SYSTEM.name && note?.startsWith(NOTED))) return [];
  // One that was open in the backup ends by a record of this log.
  const restored = await selectIncident(tx, id);
  if (restored === null) {
    const isDown = outages.some((one) => one.verdict === 'down') || verdict === 'down';
    await insertEndedIncident(tx, {
      id,
      monitor,
      kind: isDown ? 'down' : 'partial',
      verdict,
      summary: summarise(definition, first.statement),
      openedAtMs: parseTimestamp(openedAt),
      resolvedAtMs: endMs,
    });
    if (resolvedAt === null) await doubtIfForgotten(tx, { incident: id, monitor }, endMs);
  }
  const state = resolvedAt === null ? 'still open' : 'resolved';
  const isOverstated =
    restored !== null && resolvedAt !== null && (restored.resolvedAtMs ?? Infinity) > endMs;
  const note = `${NOTED} it ${state} at ${formatTimestamp(endMs)}.${isOverstated ? OVERSTATED : ''}`;
  await insertIncidentNote(tx, {
    incident: id,
    kind: 'note',
    actor: SYSTEM.name,
    note,
    isPublic: false,
  });
  if (restored === null)
    return [
      ...outages,
      ...(resolvedAt === null ? await expireLastVerdict(tx, monitor, endMs) : []),
    ];
  const lastMs = Math.max(findStart(last.statement.predicate), ...outages.map(({ toMs }) => toMs));
  return [
    ...(await bridgeBackup(tx, restored, findStart(first.statement.predicate))),
    ...outages,
    ...(isOverstated ? await listUnmeasured(tx, restored, lastMs, endMs) : []),
  ];
}

function summarise({ name }: Monitor, { subject, predicate }: IncidentStatement): IncidentSummary {
  const down = predicate.votes.filter(({ vote }) => vote === 'down').map(({ region }) => region);
  return {
    monitorName: name,
    target: describeSubject(subject[0]?.name ?? ''),
    regionsDown: [...new Set(down)].toSorted(),
    regions: predicate.members.map(({ region }) => region),
    reason: REASON,
    isRecovered: true,
  };
}

const NOTED = 'The server was restored from a backup. Its witnesses had seen';
const OVERSTATED = ' The time from then until the first check after the restore is not measured.';

/** No figure may count less, as where a recovery's rounds are far apart. */
function listProven(
  [first, ...later]: readonly IncidentPredicate[],
  monitor: Monitor,
  endMs: number,
): VerdictSpan[] {
  if (first?.step !== 'open') return [];
  return provenDown([first, ...later], { revisions: [monitor] })
    .map(({ fromMs, toMs }): VerdictSpan => ({
      verdict: 'down',
      fromMs,
      toMs: Math.min(toMs, endMs),
    }))
    .filter(({ fromMs, toMs }) => fromMs < toMs);
}

const findStart = ({ resolvedAt, rounds: [first], recordedAt }: IncidentPredicate): number =>
  first === undefined ? parseTimestamp(resolvedAt ?? recordedAt) : uuid7Time(first.round);

/** Each record's verdict stands from its first round until the next one's. */
function outagesOf(steps: readonly IncidentPredicate[], endMs: number): VerdictSpan[] {
  const starts = steps.map(findStart);
  return steps.flatMap(({ verdict }, i) => {
    const [fromMs = endMs, toMs = endMs] = [starts[i], starts[i + 1]];
    const isOutage = verdict === 'down' || verdict === 'partial';
    return isOutage && fromMs < toMs ? { verdict, fromMs, toMs } : [];
  });
}
