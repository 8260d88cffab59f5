/**
 * Simulated twins: monitors with different settings that watch one failing target. Each runs the engine against the
 * target itself, and keeps what a coordinator would store. A replay sees only that.
 */
import { finish } from '@trustmonitor/alerting/routing';
import {
  HOUR_MS,
  MINUTE_MS,
  type Monitor,
  type Replay,
  type Result,
  type Routing,
} from '@trustmonitor/protocol';
import { EngineRun, initialState, listIncidents, type ClosedRound } from '@trustmonitor/quorum';
import type { Settings } from '../../src/notifying/coverage/settings.ts';
import { Budget } from '../../src/notifying/what-if/budget.ts';
import { imagineAlert, type PastAlert } from '../../src/notifying/what-if/cases.ts';
import { routeAlerts } from '../../src/notifying/what-if/compare.ts';
import { assessEdit, listLatencyLimits } from '../../src/notifying/what-if/edits.ts';
import type { ReadRound } from '../../src/notifying/what-if/judge-again.ts';
import { buildPastSettings, withEdits } from '../../src/notifying/what-if/past-settings.ts';
import type { Past } from '../../src/notifying/what-if/past.ts';
import { listSent } from '../../src/notifying/what-if/sent.ts';
import { measureAftermathMs } from '../../src/notifying/what-if/stretches.ts';
import { replayPast } from '../../src/notifying/what-if/try-edit.ts';
import { buildEngineConfig } from '../../src/core/rounds/engine-config.ts';
import { nextTick } from '../../src/core/rounds/schedule.ts';
import { readVote } from '../../src/core/votes/read-vote.ts';
import { Reach } from '../../src/platform/teams/index.ts';
import { resultOf } from './rows.ts';

const START_MS = Date.parse('2026-03-02T00:00:00Z');
const REGIONS = ['ap', 'eu', 'us'];
const MEMBERS = REGIONS.map((region) => ({ region, group: region }));

interface Fault {
  readonly fromMs: number;
  readonly toMs: number;
  readonly regions: readonly string[];
  /** How long the target takes, if it is only slow. `Infinity` hangs. */
  readonly tookMs?: number;
}

interface History {
  readonly faults: readonly Fault[];
  readonly startMs: number;
  readonly untilMs: number;
}

/** A generator of numbers in [0, 1) that a seed repeats. */
export function startDraws(seed: number): () => number {
  let state = Math.imul(seed, 0x9e_37_79_b1);
  return () => {
    state = (state + 0x6d_2b_79_f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), state | 1);
    const again = mixed ^ (mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61));
    return ((again ^ (again >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Eight hours with faults from 3 seconds to 15 minutes. A third of them follow the last within minutes. */
export function drawHistory(draw: () => number, startMs = START_MS): History {
  const faults: Fault[] = [];
  const untilMs = startMs + 8 * HOUR_MS;
  for (let fromMs = startMs + 20 * MINUTE_MS; fromMs < untilMs - HOUR_MS;) {
    const toMs = fromMs + Math.round(3_000 * 300 ** draw());
    const [where, how, odd] = [draw(), draw(), REGIONS[Math.floor(draw() * 3)]];
    const isSpared = (region: string) =>
      where < 0.1 ? region !== odd : where < 0.3 && region === odd;
    const tookMs = how < 0.2 ? Infinity : Math.round(500 + 6_000 * draw());
    faults.push({
      fromMs,
      toMs,
      regions: REGIONS.filter((one) => !isSpared(one)),
      ...(how < 0.4 && { tookMs }),
    });
    fromMs =
      toMs + Math.round(draw() < 1 / 3 ? 5_000 + 4 * MINUTE_MS * draw() : 100 * MINUTE_MS * draw());
  }
  return { faults, startMs, untilMs };
}

const [UP, DOWN] = [resultOf({ outcome: 'up' }), resultOf({ outcome: 'down' })];

function probe({ faults }: History, { check }: Monitor, region: string, at: number): Result {
  const fault = faults.find(
    (one) => one.fromMs <= at && at < one.toMs && one.regions.includes(region),
  );
  const durationMs = Math.min(fault?.tookMs ?? 40 + 30 * REGIONS.indexOf(region), check.timeoutMs);
  const phases = { ...UP.phases, totalUs: durationMs * 1_000 };
  const own = { agent: region, region, durationMs, phases };
  const failing = (name: string, failedAssertions: object[] = []) =>
    ({
      ...DOWN,
      ...own,
      failure: { ...DOWN.failure, class: name },
      response: { addresses: [] as string[], failedAssertions },
    }) as Result;
  if (fault !== undefined && fault.tookMs === undefined) return failing('connect_refused');
  if (durationMs === check.timeoutMs) return failing('read_timeout');
  const broken = listLatencyLimits(check).find(({ value }) => durationMs >= value);
  return broken
    ? failing('latency_exceeded', [{ index: check.assertions.indexOf(broken) }])
    : { ...UP, ...own };
}

export interface Life {
  readonly monitor: Monitor;
  readonly history: History;
  readonly closed: readonly ClosedRound[];
  readonly rounds: readonly ReadRound[];
  readonly alerts: readonly PastAlert[];
  readonly sent: Past['sent'];
  /** For each page, the alerts that it was about. */
  readonly pages: readonly (readonly PastAlert[])[];
}

/** These rules, and phones of these names. */
export const settingsWith = (tree: Routing, phones: readonly string[]): Settings => ({
  known: {
    channels: phones.map((id) => ({ id, type: 'pushover', receiver: null })),
    people: [],
    personal: [],
    rotations: [],
    limited: [],
    teams: [],
    failing: [],
  },
  routing: tree,
  tree,
  slos: [],
  sources: [],
  mailingPages: [],
});
const SETTINGS = settingsWith({}, ['phone']);
export const NO_HOLDS = { silences: [], mutesOf: () => [] };

export const asEdit = (before: Monitor, edited: Monitor) => ({
  stored: {
    definition: before,
    checkDigest: UP.check,
    state: null,
    teams: [],
    createdAt: new Date(START_MS),
  },
  edited,
  teams: [],
});

/** `rotation`: the region whose turn is first. */
export function live(history: History, monitor: Monitor, rotation = 0): Life {
  const asked: { result: Result; askedAt: number; tookMs: number; round: string }[] = [];
  const run = new EngineRun(
    { ...initialState(1, buildEngineConfig(monitor)), rotation },
    {
      membersAt: () => MEMBERS,
      answer(region, askedAt, round) {
        const result = probe(history, monitor, region, askedAt);
        asked.push({ result, askedAt, tookMs: result.durationMs, round });
        return { vote: readVote(result, monitor.check), tookMs: result.durationMs };
      },
    },
  );
  const { id, intervalMs } = monitor;
  for (let at = nextTick(id, intervalMs, history.startMs); at < history.untilMs; at += intervalMs) {
    run.advanceTo(at);
    run.openRound(at);
  }
  const byRound = Map.groupBy(asked, ({ round }) => round);
  const closed = run.effects.flatMap((effect) =>
    effect.type === 'round.closed' ? effect.round : [],
  );
  const rounds = closed.map(({ id: round, openedAt, closedAt, verdict, members }) => {
    return { openedAt, closedAt, verdict, members, results: byRound.get(round) ?? [] };
  });
  const alerts = listIncidents(run.effects).map((one) => imagineAlert(one, [], monitor));
  const settings = buildPastSettings(
    SETTINGS,
    withEdits(new Map(), [asEdit(monitor, monitor)]),
    NO_HOLDS,
  );
  const routed = finish(routeAlerts(alerts, settings, history.untilMs));
  const pages = routed.pages.map(({ news }) => news.flatMap(({ event }) => event?.alert ?? []));
  return { monitor, history, closed, rounds, alerts, pages, sent: listSent(routed) };
}

/** What the product says of an edit to these settings. The reason if it cannot be replayed. */
export async function predict(life: Life, edited: Monitor): Promise<Replay | string | null> {
  const { monitor, history, rounds, alerts, sent } = life;
  const edit = assessEdit(asEdit(monitor, edited), MEMBERS);
  if (edit === null || typeof edit === 'string') return edit;
  const past: Past = {
    period: { fromMs: history.startMs, toMs: history.untilMs },
    trouble: rounds
      .filter(
        ({ verdict, results }) => verdict !== 'up' || results.some(({ tookMs }) => tookMs >= 500),
      )
      .map(({ openedAt }) => ({
        monitor: monitor.id,
        fromMs: openedAt,
        toMs: openedAt + monitor.intervalMs,
      })),
    marginsMs: new Map([[monitor.id, Math.max(...[monitor, edited].map(measureAftermathMs))]]),
    unsearched: [],
    alerts,
    sent,
    settings: SETTINGS,
    subjects: withEdits(new Map(), [asEdit(monitor, monitor)]),
    holds: NO_HOLDS,
    readRounds: (_monitor, { fromMs, toMs }) =>
      Promise.resolve(rounds.filter(({ openedAt }) => fromMs <= openedAt && openedAt < toMs)),
  };
  const scope = { reach: Reach.ALL, members: MEMBERS, nowMs: history.untilMs, days: 14 };
  return replayPast(past, [edit], null, { ...scope, budget: new Budget(Infinity) });
}
