/** Keeps an opener for the covered members of a group, at each pager: see `holds/pager-incidents.ts`. */
import { undoDeduplication } from '../grouping/regroup.ts';
import {
  findReliant,
  isCovered,
  isOpener,
  passesOnAt,
  ringsFor,
  type AtPager,
} from '../holds/pager-incidents.ts';
import { findReceiver, mapReceivers, type AlertState } from '../model/alert.ts';
import {
  isDeduplicated,
  isUnrouted,
  wasAckNotified,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import { isPager } from '../receivers/destinations.ts';
import { setAlert, type Turn } from '../turn-state.ts';
import { enqueue } from './enqueue.ts';

export function followPagers(turn: Turn, wave: readonly AlertState[]): void {
  const covering = wave
    .flatMap(({ receivers }) => receivers)
    .filter((one) => isDeduplicated(one) && isPager(one, turn.config));
  for (const channel of new Set(covering.map((one) => one.channel))) {
    const list = (): AtPager[] =>
      wave.flatMap(({ facts }) => {
        const alert = turn.alerts.get(facts.key);
        const receiver = alert && findReceiver(alert, channel);
        return alert && receiver ? { alert, receiver } : [];
      });
    for (const one of list()) if (one.alert.over !== null && isOpener(one)) passOn(turn, one);
    uncover(turn, list());
  }
}

/**
 * The incident of an opener that has ended goes to a member that lasts. That happens at once if the pager must start or stop
 * ringing. A first page that still waits has opened nothing, and is left to `withdraw.ts`.
 */
function passOn(turn: Turn, opener: AtPager): void {
  const { alert, receiver } = opener;
  const waiting = turn.batches.get(receiver.group)?.pending ?? [];
  if (isUnrouted(receiver) || waiting.some((one) => one.alert === alert.facts.key && one.isFirst))
    return;
  const unanswered = findReliant(opener, turn, (one) => one.alert.acknowledged === null);
  const heir = unanswered ?? findReliant(opener, turn);
  if (heir === undefined) return;
  const isSilent = wasAckNotified(receiver);
  const mustRing = isSilent && unanswered !== undefined && !ringsFor(opener, heir, turn);
  const mustStop = !isSilent && unanswered === undefined && receiver.role === 'responder';
  if (!mustRing && !mustStop && turn.atMs < passesOnAt(alert, turn)) return;
  const next = withNotified(
    { ...heir.receiver, knownAs: receiver.knownAs ?? alert.facts.sentAs ?? alert.facts.key },
    {
      isDeduplicated: false,
      ack: !isSilent ? 'none' : unanswered ? 'earlier' : 'current',
      ...(mustRing && { eventId: null }),
    },
  );
  replace(turn, opener, withNotified({ ...receiver, hold: null }, { status: 'resolved' }));
  replace(turn, heir, next);
  // The incident is named after a monitor that is up, so it says which are not.
  if (!mustRing && !mustStop && turn.suppressAlert(heir.alert, next) === null)
    enqueue(turn, heir.alert, next, 'updated', { isSummary: true });
}

/** A member for which no incident rings is owed a first page again. */
function uncover(turn: Turn, all: readonly AtPager[]): void {
  const openers = all.filter(isOpener);
  for (const member of all.filter((one) => isCovered(one) && one.alert.acknowledged === null)) {
    if (openers.some((opener) => ringsFor(opener, member, turn))) continue;
    const { alert, receiver } = member;
    setAlert(
      turn,
      undoDeduplication(alert, turn.atMs, (channel) => channel === receiver.channel),
    );
  }
}

function replace(turn: Turn, { alert, receiver }: AtPager, next: Receiver): void {
  setAlert(
    turn,
    mapReceivers(alert, (one) => (one === receiver ? next : one)),
  );
}
