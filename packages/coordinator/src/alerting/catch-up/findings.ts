/** What a monitor's late rounds have shown, for people. */
import { intersection, outsideOf, overlap, type Span } from '@trustmonitor/evidence';
import { formatTimestamp } from '@trustmonitor/protocol';
import { findUnseenEndMs } from '../../history/late-rounds/spans.ts';
import type { Outcome } from '../../history/late-rounds/store-replay.ts';
import { selectExcludedTimes } from '../../history/maintenance/occurrences-table.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { lockAlertTurn, raiseAlertTurn } from '../../messages/alerts-table.ts';
import type { FoundOutage } from '../../messages/kinds/gap.ts';
import type { CompositeOutcome } from './composite-incidents.ts';
import { noteIncidentEnd, type Finding } from './findings-table.ts';

type Found = Span &
  Pick<FoundOutage, 'verdict' | 'isAlerted' | 'isCorrection' | 'isConfirmed' | 'isEndUnseen'> & {
    readonly goesOn: boolean;
  };

/** `queued` is the time of the monitor's late rounds. */
export async function summarise(
  db: Queryable,
  monitor: string,
  queued: Span,
  outcome: Outcome | null,
): Promise<Finding> {
  const [first, last] = [outcome?.replay.decided[0], outcome?.replay.decided.at(-1)];
  if (outcome === null || first === undefined || last === undefined)
    return { ...queued, monitor, downUntilMs: null, outages: null };
  const endMs = Math.max(
    last.closed.closedAt,
    Math.min(outcome.spans.at(-1)?.toMs ?? 0, outcome.gap.frontierMs),
  );
  const span = { fromMs: first.closed.openedAt, toMs: endMs };
  const down = outcome.spans.flatMap((one) =>
    one.state === 'down' ? intersection(one, span) : [],
  );
  const regions = [...new Set(first.given.votes.map(({ region }) => region))].toSorted();
  const about = { monitor, regions, name: last.given.rule.definition.name };
  const outages = await describeAll(db, about, listOutages(outcome, down), span);
  return { ...span, monitor, outages, downUntilMs: down.at(-1)?.toMs ?? null };
}

/** Of its outages, only those without an alert are named, and those whose alert had other times. */
export async function summariseComposite(
  db: Queryable,
  { id: monitor, name }: { readonly id: string; readonly name: string },
  span: Span,
  { found, corrected, downUntilMs }: CompositeOutcome,
): Promise<Finding> {
  const facts = { verdict: 'down', isAlerted: false, isConfirmed: true, goesOn: false } as const;
  const all = [
    ...found.map((one) => ({ ...one, ...facts })),
    ...corrected.map((one) => ({ ...one, ...facts, isAlerted: true, isCorrection: true })),
  ];
  const outages = all.length === 0 ? null : await describeAll(db, { monitor, name }, all, span);
  return { ...span, monitor, outages, downUntilMs };
}

async function describeAll(
  db: Queryable,
  about: Pick<FoundOutage, 'monitor' | 'name' | 'regions'>,
  found: readonly Found[],
  span: Span,
): Promise<FoundOutage[]> {
  const planned = found.length === 0 ? [] : await selectExcludedTimes(db, [about.monitor], span);
  return found.map(({ fromMs, toMs, goesOn, ...facts }) => ({
    ...facts,
    ...about,
    since: formatTimestamp(fromMs),
    until: goesOn ? null : formatTimestamp(toMs),
    isPlanned: planned.length > 0 && outsideOf({ fromMs, toMs }, planned).length === 0,
  }));
}

function listOutages({ replay, gap, spans }: Outcome, down: readonly Span[]): Found[] {
  // An incident that opened after the gap is named by the episode that it continues, if at all.
  const own = replay.episodes.filter(({ known }) => (known?.openedAtMs ?? 0) <= gap.lastMs);
  const confirmed = own.map((episode): Found => {
    const { steps, known, next, end, untilMs } = episode;
    // Its recovery or its closing has named only the part after the gap.
    const closed = next?.resolvedAtMs === null ? undefined : next;
    const last =
      replay.episodes.find((one) => closed !== undefined && one.known === closed) ?? episode;
    const isDown = known?.kind === 'down' || steps.some(({ effect }) => effect.verdict === 'down');
    const recoveredMs =
      last.end === 'resolved' ? last.steps.at(-1)?.effect.rounds[0]?.openedAt : undefined;
    const toMs = recoveredMs ?? (known ?? closed)?.endedAtMs ?? findUnseenEndMs(episode, spans);
    const hasMovedEnd = end === 'resolved' && known !== undefined && known.resolvedAtMs !== null;
    return {
      fromMs: known?.beganAtMs ?? steps[0]?.effect.rounds[0]?.openedAt ?? untilMs,
      toMs,
      verdict: isDown ? 'down' : 'partial',
      isAlerted: known !== undefined || end === 'continued' || end === null,
      ...((closed !== undefined || hasMovedEnd) && { isCorrection: true }),
      isConfirmed: true,
      isEndUnseen: end === 'unfinished',
      goesOn:
        (end === 'continued' && closed === undefined) ||
        (end === null && (known?.endedAtMs ?? null) === null),
    };
  });
  const named = [
    ...confirmed,
    ...gap.incidents.map(({ beganAtMs, resolvedAtMs }) => ({
      fromMs: beganAtMs - 1,
      toMs: resolvedAtMs ?? Infinity,
    })),
  ];
  const brief = down.filter((span) => named.every((one) => overlap(one, span) === 0));
  return [
    ...confirmed,
    ...brief.map((span): Found => ({
      ...span,
      verdict: 'down',
      isAlerted: false,
      isConfirmed: false,
      goesOn: false,
    })),
  ];
}

/** The router sees no alert of an outage that is over, and would page for the error budget that it has burnt. */
export async function explainSymptoms(
  database: Database,
  { monitor, downUntilMs }: Finding,
): Promise<void> {
  if (downUntilMs === null) return;
  await database.transaction(async (tx) => {
    await lockAlertTurn(tx);
    await noteIncidentEnd(tx, monitor, downUntilMs);
    await raiseAlertTurn(tx);
  });
}
