/** Takes one turn after another, each over the alerts that are due (`agenda.ts`). Its results are those of `route`. */
import type { RoutingConfig } from '../model/config.ts';
import type { Moment } from '../model/facts.ts';
import type { Routed, RoutingState } from '../model/state.ts';
import { wakeAt, type Sliced } from '../turn-state.ts';
import { Agenda } from './agenda.ts';
import { readResult, takeTurn } from './route.ts';

/**
 * No alert rests for longer than this, times the number of alerts. So each sweep of a small network still takes all of
 * them, and a link that is missing delays a notification instead of losing it.
 */
const REST_MS_PER_ALERT = 5;

export class Router {
  readonly #agenda: Agenda;

  constructor(restMsPerAlert = REST_MS_PER_ALERT) {
    this.#agenda = new Agenda(restMsPerAlert);
  }

  /** A turn must end before the next begins. Its result may be dropped. */
  *turn(state: RoutingState, moment: Moment, config: RoutingConfig): Sliced<Routed> {
    const due = yield* this.#agenda.choose(state, moment, config);
    const turn = yield* takeTurn(due.state, moment, config);
    this.#agenda.note(turn);
    wakeAt(turn, due.otherTimerMs);
    const alerts = merge(state.alerts, due.state.alerts, turn.alerts);
    const monitors = merge(state.monitors, due.state.monitors, turn.monitors);
    return { ...readResult(turn), state: { alerts, groups: turn.batches, monitors } };
  }
}

/** `all`, with the changes from `before` to `after`. Returns the same map if there are none. */
function merge<T>(
  all: ReadonlyMap<string, T>,
  before: ReadonlyMap<string, T>,
  after: ReadonlyMap<string, T>,
): ReadonlyMap<string, T> {
  let merged: Map<string, T> | undefined;
  for (const key of before.keys()) if (!after.has(key)) (merged ??= new Map(all)).delete(key);
  for (const [key, value] of after)
    if (before.get(key) !== value) (merged ??= new Map(all)).set(key, value);
  return merged ?? all;
}
