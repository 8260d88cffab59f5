/**
 * Answers "if this fails at that time, who is notified, how and when?" by running the router. Previews,
 * the list of gaps, the review of a change and imports all ask here, and know no rule of routing themselves.
 */
import { reaches } from './callees.ts';
import { askDependencies, dependentsOf } from './dependencies.ts';
import { route } from './route.ts';
import { listNamed } from './find-receivers.ts';
import { covers } from './covers.ts';
import { reportReceivers } from './report.ts';
import { newAlert } from './settings.ts';
import type { RoutingConfig } from './config.ts';
import { NO_ALERTS, type AlertFacts, type RoutingState, type Receiver } from './state.ts';

export interface Forecast {
  /** Every channel that would be tried, with its delay and what would suppress it. */
  readonly receivers: readonly Receiver[];
  /** Those of the channels that work, and get the alert's details. */
  readonly reached: readonly string[];
  /** The people and rotations that the alert's routes name, and whether each leads to a person. */
  readonly callees: readonly { readonly name: string; readonly isReached: boolean }[];
  /** All of those are rotations outside their hours, and none has a `fallback` for that time. */
  readonly isOutOfHours: boolean;
}

interface ForecastOptions {
  /** The alerts that are open already. */
  readonly alerts?: RoutingState['alerts'];
  /** Shared channels whose messages do not arrive. The router knows this only of personal ones. */
  readonly failing?: readonly string[];
}

/** Whether the outage of a dependency would hold that of its dependent, before anybody answers. */
export function wouldCover(
  dependency: AlertFacts,
  dependent: AlertFacts,
  config: RoutingConfig,
  atMs: number,
): boolean {
  const candidate = { alert: newAlert(dependency, config, atMs), as: 'dependency' } as const;
  return covers(candidate, { alert: newAlert(dependent, config, atMs) }, { config, atMs }) !== null;
}

export function forecast(
  facts: AlertFacts,
  config: RoutingConfig,
  atMs: number,
  { alerts = NO_ALERTS.alerts, failing = [] }: ForecastOptions = {},
): Forecast {
  const news = [{ id: 0, step: 'opened', facts } as const];
  // A dependency without an open alert would pass its check.
  const questions = dependentsOf(facts, config).flatMap((one) => askDependencies(one, atMs));
  const answers = new Map(questions.map(({ key }) => [key, { checkedAtMs: atMs, failing: [] }]));
  const { state } = route({ ...NO_ALERTS, alerts }, { atMs, news }, { ...config, answers });
  const alert = state.alerts.get(facts.key);
  const receivers = reportReceivers(alert && { ...alert, spared: [] });
  const reached = receivers
    .map(({ channel }) => channel)
    .filter((channel) => reaches(channel, facts, config) && !failing.includes(channel));
  const callees = [...new Set(listNamed(facts, config))].flatMap((name) => {
    const own = config.callees?.get(name)?.onCall.flatMap(({ channels }) => channels);
    if (own === undefined) return [];
    return { name, isReached: own.some(({ channel }) => reached.includes(channel)) };
  });
  const isOutOfHours =
    callees.length > 0 &&
    callees
      .map(({ name }) => config.callees?.get(name))
      .every((callee) => callee?.isOffHours === true && callee.fallback.length === 0);
  return { receivers, reached, callees, isOutOfHours };
}
