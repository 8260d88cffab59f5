/** Who is notified of which alert, and when. Pure: time is an argument. Start at `../README.md`. */
import { IncidentGroups } from '../grouping/incident-groups.ts';
import { Index } from '../grouping/outage-index.ts';
import { Causes } from '../holds/causes.ts';
import { suppressAlert } from '../holds/stages.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { Moment } from '../model/facts.ts';
import type { Routed, RoutingState } from '../model/state.ts';
import type { Sliced, Turn } from '../turn-state.ts';
import { STEPS } from './steps.ts';

/** One turn over all alerts. `Router` gives the same result, at the cost of those alone that have something to do. */
export function route(state: RoutingState, moment: Moment, config: RoutingConfig): Routed {
  return readResult(finish(takeTurn(state, moment, config)));
}

/** Runs long work without a pause. */
export function finish<Result>(work: Sliced<Result>): Result {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}

export function* takeTurn(
  state: RoutingState,
  { atMs, news }: Moment,
  config: RoutingConfig,
): Sliced<Turn> {
  const alerts = new Map(state.alerts);
  const turn: Turn = {
    atMs,
    config,
    news,
    alerts,
    batches: new Map(state.groups),
    monitors: new Map(state.monitors),
    groups: new IncidentGroups(alerts, config),
    causes: new Causes(),
    incidents: new Map(),
    warnings: new Index(),
    moved: new Set(),
    sends: [],
    ended: [],
    inheritedAcks: [],
    timersMs: new Map(),
    memoryOf: (monitor) => turn.monitors.get(monitor),
    suppressAlert: (alert, receiver) => suppressAlert(alert, turn, receiver),
  };
  for (const step of STEPS) yield* step.run(turn);
  return turn;
}

export function readResult({
  alerts,
  batches,
  monitors,
  sends,
  ended,
  inheritedAcks,
  timersMs,
}: Turn): Routed {
  let nextAtMs = Infinity;
  for (const ms of timersMs.values()) nextAtMs = Math.min(nextAtMs, ms);
  const state = { alerts, groups: batches, monitors };
  return { state, sends, ended, inheritedAcks, nextAtMs: nextAtMs === Infinity ? null : nextAtMs };
}
