/** What can hold a notification, in order. The first stage that holds it gives the reason. The API calls that a hold. */
import { escalationStart } from '../escalation/clock.ts';
import { listResponders, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { Moment } from '../model/facts.ts';
import {
  isListener,
  isResponder,
  type Receiver,
  type Responder,
  type Suppression,
} from '../model/receiver.ts';
import type { RoutingState } from '../model/state.ts';
import type { Dependent } from './causes.ts';
import type { RoutingContext } from './context.ts';
import type { Decision, Due, Hold } from './decision.ts';
import { deduplicate } from './deduplicate.ts';
import { dependentsOf, inhibition } from './dependencies.ts';
import { findExplanation } from './explained.ts';
import { suppressSharedFlapping } from './group-flapping.ts';
import { isLaterFault, isWokenLater } from './inhibition.ts';
import { withSpares } from './spares.ts';
import {
  suppressIfAcknowledged,
  suppressIfQuiet,
  suppressIfRecovered,
  suppressIfRegionsAreOut,
  suppressInMaintenance,
  suppressInSilence,
  suppressUntilStep,
  suppressWhileFlapping,
} from './suppression.ts';

type Holds<Args extends unknown[]> = (...args: Args) => Suppression | null;

/** A stage has one of these functions. They go from the whole alert to one message, and so must the list. */
interface Stage {
  readonly name: string;
  /** It saves people a page, because somebody has the fault already. A listener is notified all the same. */
  readonly sparesResponders?: true;
  /** Takes receivers away. */
  readonly reroute?: typeof withSpares;
  /** This and the next hold everything but a recovery and an acknowledgement. */
  readonly ofMonitor?: Holds<[Dependent, RoutingContext, AlertState]>;
  readonly ofAlert?: Holds<[AlertState, RoutingContext]>;
  /** Holds the kinds of notification in `holds`. */
  readonly ofReceiver?: Holds<[AlertState, Receiver, RoutingContext]>;
  readonly holds?: readonly Due[];
  /** Leaves out what is about to be sent. */
  readonly ofMessage?: typeof deduplicate;
}

const forResponders =
  (
    holds: Holds<[AlertState, Responder, RoutingContext]>,
  ): Holds<[AlertState, Receiver, RoutingContext]> =>
  (alert, receiver, context) =>
    isResponder(receiver) ? holds(alert, receiver, context) : null;

const FIRING = ['first', 'handover', 'update', 'repeat'] as const;

export const STAGES: readonly Stage[] = [
  { name: 'composite', reroute: withSpares },
  { name: 'maintenance', ofMonitor: suppressInMaintenance },
  { name: 'silence', ofMonitor: suppressInSilence },
  { name: 'dependency', ofMonitor: inhibition, sparesResponders: true },
  { name: 'unrecorded recovery', ofAlert: suppressIfRecovered },
  { name: 'region', ofAlert: suppressIfRegionsAreOut },
  {
    name: 'acknowledgement',
    ofReceiver: forResponders(suppressIfAcknowledged),
    holds: ['first'],
  },
  { name: 'explanation', ofReceiver: findExplanation, holds: FIRING },
  { name: 'escalation', ofReceiver: forResponders(suppressUntilStep), holds: ['first'] },
  { name: 'flapping group', ofReceiver: suppressSharedFlapping, holds: ['first'] },
  // Not repeats, or a verdict that keeps changing would put off every reminder.
  { name: 'flapping', ofReceiver: suppressWhileFlapping, holds: ['first', 'handover', 'update'] },
  { name: 'quiet hours', ofReceiver: suppressIfQuiet, holds: [...FIRING, 'recovery'] },
  { name: 'incident group', ofMessage: deduplicate },
];

/** The configuration after the stages that take receivers away. */
export const withoutSpared = (
  config: RoutingConfig,
  alerts: RoutingState['alerts'],
  moment: Moment,
): RoutingConfig =>
  STAGES.reduce((all, { reroute }) => reroute?.(all, { alerts }, moment) ?? all, config);

/** `decide` says what each receiver is owed, and asks `hold` whether that may be sent. */
export function runStages(
  alert: AlertState,
  context: RoutingContext,
  decide: (receiver: Receiver, hold: Hold) => Decision,
): Decision[] {
  const ofAll = alert.over === null ? suppressAlert(alert, context) : null;
  return alert.receivers.map((receiver) => {
    const ofAlert = ofAll && isListener(receiver) ? suppressAlert(alert, context, receiver) : ofAll;
    const hold = (due: Due): Suppression | null => {
      const passed =
        ofAlert && due === 'first' ? passInhibition(alert, receiver, ofAlert, context) : null;
      if (ofAlert !== null && passed === null) return ofAlert;
      return findFirst(receiver, ({ ofReceiver, holds }) =>
        holds?.includes(due) ? ofReceiver?.(passed ?? alert, receiver, context) : null,
      );
    };
    const notifying = { alert, receiver, groups: context.groups, context };
    return STAGES.reduce(
      (decision, { ofMessage }) => ofMessage?.(decision, notifying) ?? decision,
      decide(receiver, hold),
    );
  });
}

/**
 * A dependency that does not escalate stands only for the first page. Returns the alert as if that page had started
 * its escalation, or null if the receiver stays held.
 */
function passInhibition(
  alert: AlertState,
  receiver: Receiver,
  held: Suppression,
  context: RoutingContext,
): AlertState | null {
  if (!isWokenLater(alert, receiver, context)) return null;
  if (suppressAlert(alert, { ...context, escalatesTo: receiver.channel }) !== null) return null;
  const cause = context.alerts.get(held.alert ?? '');
  if (cause && isLaterFault(cause, alert) && escalationStart(alert, receiver) !== null)
    return alert;
  const startsMs =
    cause === undefined ? [] : listResponders(cause).map((one) => escalationStart(cause, one) ?? 0);
  const atMs = Math.max(alert.openedAtMs, receiver.namedAtMs ?? 0, ...startsMs);
  return { ...alert, escalated: alert.escalated ?? { atMs, stepMs: 0, news: 0 } };
}

/** What holds the whole alert: for this receiver, or else for all who respond. */
export function suppressAlert(
  alert: AlertState,
  context: RoutingContext,
  receiver?: Receiver,
): Suppression | null {
  const each = dependentsOf(alert.facts, context.config).map((one) =>
    findFirst(receiver, ({ ofMonitor }) => ofMonitor?.(one, context, alert)),
  );
  // Each monitor of a shared alert is reason enough to send it, so it is held only if all of them are.
  const [soonest] = each.includes(null)
    ? []
    : each.toSorted((a, b) => (a?.untilMs ?? Infinity) - (b?.untilMs ?? Infinity));
  return soonest ?? findFirst(receiver, ({ ofAlert }) => ofAlert?.(alert, context));
}

function findFirst(
  receiver: Receiver | undefined,
  ask: (stage: Stage) => Suppression | null | undefined,
): Suppression | null {
  for (const stage of STAGES) {
    const found = receiver?.role === 'listener' && stage.sparesResponders ? null : ask(stage);
    if (found) return found;
  }
  return null;
}
