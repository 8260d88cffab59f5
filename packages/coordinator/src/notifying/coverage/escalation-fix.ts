/** Closes the gap of a monitor with its own `alerts`, by the escalation that the routing has for it. */
import { listRoutedSteps, type OwnRoute } from '@trustmonitor/alerting';
import {
  parseRecipient,
  ALL_CHANNELS,
  type Monitor,
  type Routing,
  type Selectable,
} from '@trustmonitor/protocol';
import { outageFacts } from './subjects.ts';

type Alerts = NonNullable<Monitor['alerts']>;

const isCallee = ({ notify }: OwnRoute): boolean => parseRecipient(notify).kind !== 'channel';

/** Empty unless it names a person or a rotation, and does more than to page `recipient` at once. */
export function findEscalation(monitor: Selectable, tree: Routing, recipient: string): OwnRoute[] {
  // A monitor's own `alerts` cannot name all channels.
  const steps = listRoutedSteps(outageFacts(monitor, null), tree).filter(
    ({ notify }) => notify !== ALL_CHANNELS,
  );
  const isMore = steps.some(
    (one) => one.afterMs > 0 || (isCallee(one) && one.notify !== recipient),
  );
  return isMore && steps.some(isCallee) ? steps : [];
}

/** Null, which follows the routing, if that loses none of its own recipients. */
export function addEscalation(alerts: Alerts, steps: readonly OwnRoute[]): Alerts | null {
  const isKept = ({ notify, afterMs = 0, remindEveryMs }: Alerts[number]): boolean =>
    steps.some(
      (one) =>
        one.notify === notify &&
        one.afterMs <= afterMs &&
        (!remindEveryMs || one.remindEveryMs !== null),
    );
  if (alerts.every(isKept)) return null;
  const added = steps
    .filter(
      (step) =>
        !alerts.some(
          ({ notify, afterMs = 0 }) => notify === step.notify && afterMs === step.afterMs,
        ),
    )
    .map(({ afterMs, remindEveryMs, ...step }) => ({
      ...step,
      ...(afterMs > 0 && { afterMs }),
      ...(remindEveryMs !== null && { remindEveryMs }),
    }));
  return [...alerts, ...added];
}
