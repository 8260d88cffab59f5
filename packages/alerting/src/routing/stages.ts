/** What can hold a notification, in order. The first stage that holds it gives the reason. The API calls that a hold. */
import type { Dependent } from './causes.ts';
import { cover } from './cover.ts';
import { isLaterFault, isWokenLater } from './covers.ts';
import { decide, type Decision, type Due } from './decide.ts';
import { dependentsOf, inhibition } from './dependencies.ts';
import { escalationStart } from './escalation.ts';
import { findExplanation } from './explained.ts';
import { suppressSharedFlapping } from './group-flapping.ts';
import { listResponding, receiversOf } from './receiver.ts';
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
  type RoutingContext,
} from './suppression.ts';
import type { AlertState, Receiver, Suppression } from './state.ts';

type Holds<Args extends unknown[]> = (...args: Args) => Suppression | null;

/** A stage has one of these functions. They go from the whole alert to one message, and so must the list. */
interface Stage {
  readonly name: string;
  /** It saves people a page, because somebody has the fault already. A limited channel is told all the same. */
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
  readonly ofMessage?: typeof cover;
}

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
    ofReceiver: suppressIfAcknowledged,
    holds: ['first'],
    sparesResponders: true,
  },
  { name: 'explanation', ofReceiver: findExplanation, holds: FIRING },
  { name: 'escalation', ofReceiver: suppressUntilStep, holds: ['first'] },
  { name: 'flapping group', ofReceiver: suppressSharedFlapping, holds: ['first'] },
  // Not repeats, or a verdict that keeps changing would put off every reminder.
  { name: 'flapping', ofReceiver: suppressWhileFlapping, holds: ['first', 'handover', 'update'] },
  { name: 'quiet hours', ofReceiver: suppressIfQuiet, holds: [...FIRING, 'recovery'] },
  { name: 'incident group', ofMessage: cover },
];

/** One decision for each receiver of the alert. */
export function runStages(alert: AlertState, context: RoutingContext): Decision[] {
  const ofAll = alert.over === null ? suppressAlert(alert, context) : null;
  return receiversOf(alert).map((receiver) => {
    const ofAlert = ofAll && receiver.isLimited ? suppressAlert(alert, context, receiver) : ofAll;
    const hold = (due: Due): Suppression | null => {
      const passed =
        ofAlert && due === 'first' ? passCover(alert, receiver, ofAlert, context) : null;
      if (ofAlert !== null && passed === null) return ofAlert;
      return findFirst(receiver, ({ ofReceiver, holds }) =>
        holds?.includes(due) ? ofReceiver?.(passed ?? alert, receiver, context) : null,
      );
    };
    const notifying = { alert, receiver, groups: context.groups, context };
    return STAGES.reduce(
      (decision, { ofMessage }) => ofMessage?.(decision, notifying) ?? decision,
      decide(alert, receiver, hold, context),
    );
  });
}

/**
 * A dependency that does not escalate stands only for the first page. Returns the alert as if that page had started
 * its escalation, or null if the receiver stays held.
 */
function passCover(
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
    cause === undefined ? [] : listResponding(cause).map((one) => escalationStart(cause, one) ?? 0);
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
    const found = receiver?.isLimited && stage.sparesResponders ? null : ask(stage);
    if (found) return found;
  }
  return null;
}
