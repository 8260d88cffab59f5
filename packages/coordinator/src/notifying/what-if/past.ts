/** Reads as much of the past as some edits can change. The timeline comes first, so healthy monitors cost one query. */
import type { Span } from '@trustmonitor/evidence';
import { DAY_MS, REPLAYED_DAYS, type EnrolledRegion, type Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { readSettings, type Settings } from '../coverage/settings.ts';
import { listSubjectKeys, selectSubjects } from '../routing/subjects-table.ts';
import type { Budget } from './budget.ts';
import { listAlerts, type PastAlert } from './cases.ts';
import { findStricterLimitMs, type ReplayableEdit } from './edits.ts';
import type { ReadRound } from './judge-again.ts';
import { buildPastSettings, readHolds, type Holds, type Subjects } from './past-settings.ts';
import {
  selectPastEvents,
  selectSent,
  selectTrouble,
  type SentRow,
  type Trouble,
} from './past-table.ts';
import { ASKING_STEPS, listPagedChannels } from './sent.ts';
import { findSlowHours, joinSpans, measureAftermathMs, readStretch } from './stretches.ts';

export interface ReplayScope {
  readonly reach: Reach;
  readonly members: readonly EnrolledRegion[];
  readonly nowMs: number;
  /** How long rounds are kept. */
  readonly days: number;
  readonly budget: Budget;
}

export interface Past {
  /** It begins later than the period that was asked for if that has too much to read. */
  readonly period: Span;
  readonly trouble: readonly Trouble[];
  /** By monitor: how long its trouble may still matter. */
  readonly marginsMs: ReadonlyMap<string, number>;
  /** The monitors whose response times were not searched in time. */
  readonly unsearched: readonly string[];
  /** Oldest first. */
  readonly alerts: readonly PastAlert[];
  readonly sent: readonly SentRow[];
  readonly settings: Settings;
  readonly subjects: Subjects;
  readonly holds: Holds;
  /** Oldest first. */
  readonly readRounds: (monitor: Monitor, span: Span, budget: Budget) => Promise<ReadRound[]>;
}

const MOST_SPANS = 20_000;
const MOST_EVENTS = 4_000;

/** From when the oldest of the monitors was created, if that is later. */
export function findPeriod(
  edits: readonly ReplayableEdit[],
  reroutes: boolean,
  { nowMs, days }: ReplayScope,
): Span {
  const createdMs = edits.reduce(
    (least, { stored }) => Math.min(least, stored.createdAt.getTime()),
    nowMs,
  );
  return {
    fromMs: Math.max(nowMs - Math.min(days, REPLAYED_DAYS) * DAY_MS, reroutes ? 0 : createdMs),
    toMs: nowMs,
  };
}

/** Null if the monitors had no trouble. `reroutes`: the rules change, so every alert matters. */
export async function readPast(
  db: Queryable,
  edits: readonly ReplayableEdit[],
  reroutes: boolean,
  scope: ReplayScope,
): Promise<Past | null> {
  const asked = findPeriod(edits, reroutes, scope);
  const ids = edits.map(({ edited }) => edited.id);
  const failed = ids.length === 0 ? [] : await selectTrouble(db, ids, asked, MOST_SPANS);
  const { slow, unsearched } = await searchResponseTimes(db, edits, asked, scope.budget.take(0.3));
  const trouble = [...failed, ...slow];
  if (!reroutes && trouble.length + unsearched.length === 0) return null;

  const marginsMs = new Map(
    edits.map(({ stored, edited }) => [
      edited.id,
      Math.max(...[stored.definition, edited].map(measureAftermathMs)),
    ]),
  );
  const around = trouble.map(({ monitor, fromMs, toMs }) => {
    const marginMs = marginsMs.get(monitor) ?? 0;
    return { fromMs: fromMs - marginMs, toMs: toMs + marginMs };
  });
  const spans = reroutes ? [{ ...asked, toMs: asked.toMs + 1 }] : joinSpans(around, 0);
  const among = await scope.reach.ids(db);
  const events = await selectPastEvents(db, spans, {
    sinceMs: asked.fromMs,
    among,
    limit: MOST_EVENTS,
  });
  const all = listAlerts(events.toReversed());
  const stored = await selectSubjects(db, [
    ...new Set(all.flatMap(({ facts }) => listSubjectKeys(facts))),
  ]);
  const fromMs = Math.max(
    asked.fromMs,
    failed[MOST_SPANS - 1]?.toMs ?? 0,
    events[MOST_EVENTS - 1]?.atMs ?? 0,
  );
  const [settings, holds] = [await readSettings(db), await readHolds(db, fromMs)];
  // A monitor that is paused now was watched when it had an alert.
  const subjects: Subjects = new Map(
    [...stored].map(([key, one]) => [key, { ...one, life: 'watched' }]),
  );
  const channels = listPagedChannels(buildPastSettings(settings, subjects, holds), asked.toMs);
  const sinceMs = all[0]?.failedAt ?? asked.toMs;
  return {
    period: { ...asked, fromMs },
    trouble,
    marginsMs,
    unsearched,
    alerts: all.filter(({ facts }) => stored.get(facts.monitor?.id ?? '')?.life !== 'deleted'),
    sent: await selectSent(db, { sinceMs, channels, steps: ASKING_STEPS }),
    settings,
    subjects,
    holds,
    readRounds: (monitor, span, budget) => readStretch(db, monitor, span, budget),
  };
}

async function searchResponseTimes(
  db: Queryable,
  edits: readonly ReplayableEdit[],
  period: Span,
  budget: Budget,
) {
  const [slow, unsearched]: [Trouble[], string[]] = [[], []];
  for (const { stored, edited } of edits) {
    const limitMs = findStricterLimitMs(stored.definition.check, edited.check);
    if (limitMs === null) continue;
    const hours = await budget.attempt(() => findSlowHours(db, edited.id, period, limitMs));
    if (hours === null) unsearched.push(edited.id);
    else slow.push(...hours);
  }
  return { slow, unsearched };
}
