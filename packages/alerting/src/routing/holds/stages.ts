/** What can hold a notification, in order. The first stage that holds it gives the reason. The API calls that a hold. */
import type { AlertState } from '../model/alert.ts';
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
import { isWokenLater } from './inhibition.ts';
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
  readonly ofReceiver?: Holds<[AlertState, Receiver, RoutingContext, Due]>;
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
  { name: 'flapping', ofReceiver: suppressWhileFlapping, holds: FIRING },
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
      const isPage = due === 'first' || due === 'repeat';
      if (ofAlert !== null && !(isPage && passesCover(alert, receiver, context))) return ofAlert;
      return findFirst(receiver, ({ ofReceiver, holds }) =>
        holds?.includes(due) ? ofReceiver?.(alert, receiver, context, due) : null,
      );
    };
    const notifying = { alert, receiver, groups: context.groups, context };
    return STAGES.reduce(
      (decision, { ofMessage }) => ofMessage?.(decision, notifying) ?? decision,
      decide(receiver, hold),
    );
  });
}

/** A dependency stands for the first page, and for a later step only if it pages that channel too. */
const passesCover = (alert: AlertState, receiver: Receiver, context: RoutingContext): boolean =>
  isWokenLater(alert, receiver, context) &&
  suppressAlert(alert, { ...context, escalatesTo: receiver }) === null;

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
