/**
 * Answers "if this fails at that time, who is notified, how and when?" by running the router. Previews,
 * the list of gaps, the review of a change and imports all ask here, and know no rule of routing themselves.
 */
import { askDependencies, dependentsOf } from './holds/dependencies.ts';
import { inhibits } from './holds/inhibition.ts';
import type { RoutingConfig } from './model/config.ts';
import type { AlertFacts } from './model/facts.ts';
import { NO_ALERTS, type RoutingState } from './model/state.ts';
import { reaches } from './receivers/callees.ts';
import { listNamed } from './receivers/find-receivers.ts';
import { newAlert } from './receivers/settings.ts';
import { reportReceivers, type ReceiverReport } from './told/report.ts';
import { route } from './turn/route.ts';

export interface Forecast {
  /** Every channel that would be tried, with its delay and what would suppress it. */
  readonly receivers: readonly ReceiverReport[];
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
export function wouldInhibit(
  dependency: AlertFacts,
  dependent: AlertFacts,
  config: RoutingConfig,
  atMs: number,
): boolean {
  const candidate = { alert: newAlert(dependency, config, atMs), as: 'dependency' } as const;
  return (
    inhibits(candidate, { alert: newAlert(dependent, config, atMs) }, { config, atMs }) !== null
  );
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
