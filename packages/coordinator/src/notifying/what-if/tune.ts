/** Finds the least `confirm.after` that would have made a monitor quieter. It changes nothing. */
import { findDailySchedule, wallTimeOf } from '@trustmonitor/alerting';
import {
  checkKindOf,
  DAY_MS,
  formatDuration,
  formatTimestamp,
  isProbed,
  MINUTE_MS,
} from '@trustmonitor/protocol';
import type { Replay, Tuning } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';
import type { ReplayableEdit } from './edits.ts';
import type { ReadRound } from './judge-again.ts';
import { findPeriod, readPast, type Past, type ReplayScope } from './past.ts';
import { addTallies } from './tally.ts';
import { replayPast, withOutageTimes } from './try-edit.ts';
import { describeConfirmation, writeRefusal, writeReplay } from './words.ts';

const CANDIDATES_MS = [15, 30, 45, 60, 90, 120, 180, 300].map((seconds) => seconds * 1_000);
/** An outage that lasts longer is no blip, whenever it begins. */
const SHORT_MS = 30 * MINUTE_MS;

/** `askedMs`: the one value to try. `timezone`: the reader's, for a maintenance window. */
export async function tuneMonitor(
  db: Queryable,
  stored: StoredMonitor,
  { askedMs, timezone }: { readonly askedMs: number | null; readonly timezone: string },
  scope: ReplayScope,
): Promise<Tuning> {
  const presentMs = stored.definition.policy.confirmAfterMs;
  const longer = CANDIDATES_MS.filter((ms) => ms > presentMs);
  const valuesMs = askedMs === null ? (longer.length > 0 ? longer : [2 * presentMs]) : [askedMs];
  const found = await tryValues(db, stored, valuesMs, scope);
  const replay = await withOutageTimes(db, found.replay, scope.nowMs);
  const afterMs = askedMs ?? found.helpsMs;
  const { confirmRounds } = stored.definition.policy;
  return {
    presentMs,
    afterMs,
    replay: { ...replay, ...(afterMs !== null && describeConfirmation([editTo(stored, afterMs)])) },
    maintenance: suggestWindow(replay, timezone),
    owner: stored.owner,
    yaml:
      afterMs === null
        ? null
        : `confirm:\n  rounds: ${confirmRounds}\n  after: ${formatDuration(afterMs)}\n`,
  };
}

function editTo(stored: StoredMonitor, confirmAfterMs: number): ReplayableEdit {
  const { definition, teams } = stored;
  const edited = { ...definition, policy: { ...definition.policy, confirmAfterMs } };
  return { stored, edited, teams, changesIncidents: true, without: [] };
}

/** The first value that is sure to halve the pages; without one, the first that spares as many as any. */
async function tryValues(
  db: Queryable,
  stored: StoredMonitor,
  valuesMs: readonly number[],
  scope: ReplayScope,
): Promise<{ replay: Replay; helpsMs: number | null }> {
  const { definition } = stored;
  if (!isProbed(definition.check)) {
    const why = `The past of a ${checkKindOf(definition.check).type} monitor cannot be replayed.`;
    return { replay: writeRefusal(why, scope.nowMs), helpsMs: null };
  }
  const longest = [editTo(stored, Math.max(...valuesMs))];
  let replay = writeReplay(addTallies([]), findPeriod(longest, false, scope), []);
  const read = await readPast(db, longest, false, scope);
  if (read === null) return { replay, helpsMs: null };
  const past = keepRounds(read);
  let best: { replay: Replay; helpsMs: number; saved: number } | null = null;
  for (const ms of valuesMs) {
    const budget = scope.budget.take(valuesMs.length === 1 ? 1 : 0.4);
    replay = await replayPast(past, [editTo(stored, ms)], null, { ...scope, budget });
    const { before = 0, most = 0 } = replay.pages ?? {};
    if (before - most > (best?.saved ?? 0)) best = { replay, helpsMs: ms, saved: before - most };
    if (before > 0 && most * 2 <= before) return { replay, helpsMs: ms };
  }
  return best ?? { replay, helpsMs: null };
}

/** Each value is tried on the same stretches, so they are read once. */
function keepRounds(past: Past): Past {
  const kept = new Map<number, ReadRound[]>();
  return {
    ...past,
    async readRounds(monitor, span, budget) {
      const rounds = kept.get(span.fromMs) ?? (await past.readRounds(monitor, span, budget));
      kept.set(span.fromMs, rounds);
      return rounds;
    },
  };
}

/** In the reader's time zone, unless UTC fits better, as for a job that does not follow a change of the clocks. */
export function suggestWindow({ outages }: Pick<Replay, 'outages'>, ownZone: string) {
  const short = outages.filter((one) => one.incident !== null && one.durationMs <= SHORT_MS);
  const [schedule] = [ownZone, 'UTC']
    .flatMap((timezone) => {
      const times = short.map(({ beganAt, durationMs }) => {
        const atMs = Date.parse(beganAt);
        return { beganAtMs: wallTimeOf(atMs, timezone) + (atMs % MINUTE_MS), durationMs };
      });
      const found = findDailySchedule(times);
      return found === null ? [] : { ...found, timezone };
    })
    .toSorted((a, b) => b.count - a.count);
  if (schedule === undefined) return null;
  const { count, firstMs, lastMs, startMs, durationMs, timezone } = schedule;
  const clock = (ms: number): string => formatTimestamp(ms % DAY_MS).slice(11, 16);
  const [hour, minute] = clock(startMs).split(':').map(Number);
  const some = count === outages.length ? `All ${count}` : `${count} of ${outages.length}`;
  const [cron, duration, reason] = [
    `${minute} ${hour} * * *`,
    formatDuration(durationMs),
    'Daily maintenance',
  ];
  return {
    summary: `${some} outages began between ${clock(firstMs)} and ${clock(lastMs + MINUTE_MS)} ${timezone}.`,
    window: { cron, duration, timezone, reason },
    yaml: `maintenance:\n  - cron: '${cron}'\n    duration: ${duration}\n    timezone: ${timezone}\n    reason: ${reason}\n`,
  };
}
