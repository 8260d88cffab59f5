/**
 * Returns incidents to the history and to uptime, from the records that witnesses gave back. Their
 * votes are lost, so they get no evidence, and signed reports count their downtime as unproven.
 * Nobody is notified.
 */
import { parseStatement, payloadOf, provenDown, type VerdictSpan } from '@trustmonitor/evidence';
import {
  PAYLOAD_TYPES,
  formatTimestamp,
  parseTimestamp,
  uuid7Time,
  type Envelope,
  type IncidentPredicate,
  type IncidentStatement,
  type Monitor,
} from '@trustmonitor/protocol';
import {
  insertIncidentNote,
  selectIncidentNotes,
} from '../../../platform/store/incident-notes-table.ts';
import { grouped } from '../../../platform/runtime/grouped.ts';
import { lock } from '../../../platform/store/advisory-locks.ts';
import { SYSTEM } from '../../../platform/store/audit.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import { selectIncident } from '../../../platform/store/incidents.ts';
import { selectMonitor } from '../../../platform/store/monitors.ts';
import { overwriteSpan } from '../../../platform/store/timeline.ts';
import { insertEndedIncident } from '../log/gap-table.ts';

const REASON = 'recovered from the witnesses after a restore; its checks are lost';

export interface GivenBack {
  readonly envelope: Envelope;
  /** Until when the log that had this record is known to have been witnessed. */
  readonly witnessedUntilMs: number;
}

interface Step extends Pick<GivenBack, 'witnessedUntilMs'> {
  readonly statement: IncidentStatement;
}

const recordedAtMs = ({ statement }: Step) => parseTimestamp(statement.predicate.recordedAt);

/** Repeating it changes nothing. */
export async function recoverIncidents(database: Database, records: readonly GivenBack[]) {
  const all = records
    .map(({ envelope, witnessedUntilMs }) => ({
      statement: parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record)),
      witnessedUntilMs,
    }))
    .toSorted((a, b) => recordedAtMs(a) - recordedAtMs(b));
  for (const [monitor, steps] of grouped(all, ({ statement }) => statement.predicate.monitor)) {
    await database.transaction(async (tx) => {
      await lock(tx, 'history');
      const definition = (await selectMonitor(tx, monitor))?.definition;
      if (definition === undefined) return;
      for (const own of grouped(steps, ({ statement }) => statement.predicate.incident).values()) {
        for (const span of await recoverIncident(tx, definition, own))
          await overwriteSpan(tx, monitor, span);
      }
    });
  }
}

/** Returns its outages, unless it was recovered before. */
async function recoverIncident(tx: Queryable, definition: Monitor, steps: readonly Step[]) {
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
  if ((await selectIncident(tx, id)) === null) {
    const { subject, predicate } = first.statement;
    const down = predicate.votes.filter(({ vote }) => vote === 'down').map(({ region }) => region);
    await insertEndedIncident(tx, {
      id,
      monitor,
      kind:
        outages.some((one) => one.verdict === 'down') || verdict === 'down' ? 'down' : 'partial',
      verdict,
      summary: {
        monitorName: definition.name,
        target: subject[0]?.name ?? '',
        regionsDown: [...new Set(down)].toSorted(),
        regions: predicate.members.map(({ region }) => region),
        reason: REASON,
        isRecovered: true,
      },
      openedAtMs: parseTimestamp(openedAt),
      resolvedAtMs: endMs,
    });
  }
  const state = resolvedAt === null ? 'still open' : 'resolved';
  const note = `${NOTED} it ${state} at ${formatTimestamp(endMs)}.`;
  await insertIncidentNote(tx, {
    incident: id,
    kind: 'note',
    actor: SYSTEM.name,
    note,
    isPublic: false,
  });
  return outages;
}

const NOTED = 'The server was restored from a backup. Its witnesses had seen';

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

/** Each record's verdict stands from its first round until the next one's. */
function outagesOf(steps: readonly IncidentPredicate[], endMs: number): VerdictSpan[] {
  const starts = steps.map(({ resolvedAt, rounds: [first], recordedAt }) =>
    first === undefined ? parseTimestamp(resolvedAt ?? recordedAt) : uuid7Time(first.round),
  );
  return steps.flatMap(({ verdict }, i) => {
    const [fromMs = endMs, toMs = endMs] = [starts[i], starts[i + 1]];
    const isOutage = verdict === 'down' || verdict === 'partial';
    return isOutage && fromMs < toMs ? { verdict, fromMs, toMs } : [];
  });
}
