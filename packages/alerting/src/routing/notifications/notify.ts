/** Asks for each receiver of an alert what it is owed (`decide.ts`), and queues that. */
import { firstDelayMs } from '../escalation/clock.ts';
import { awaitsHandover, restartAfterHandover } from '../escalation/handover.ts';
import { followCover } from '../holds/cover-clock.ts';
import { withRegionalCause } from '../holds/dependencies.ts';
import { followPause } from '../holds/pause.ts';
import { listResponders, withReceivers, type AlertState } from '../model/alert.ts';
import { firstNotifiedAt, isPending, type Receiver } from '../model/receiver.ts';
import { setAlert, type Turn } from '../turn-state.ts';
import { decideAll } from './decide.ts';
import { enqueue, noteCover } from './enqueue.ts';

export function notify(turn: Turn, key: string): void {
  const known = turn.alerts.get(key);
  if (known === undefined) return;
  const current = followPause(followCover(withRegionalCause(known, turn), turn), turn);
  const alert = restartAfterHandover(current, turn);
  setAlert(turn, alert);
  const receivers = decideAll(alert, turn).map((decision, i) => {
    const { receiver, steps, isPagedAgain = false, coveredBy } = decision;
    const before = alert.receivers[i] ?? receiver;
    const options = {
      isPagedAgain,
      ...(isPending(before) && { isFirst: true as const }),
      ...(alert.over === null && { readyAtMs: findWaitEnd(alert, before) }),
    };
    for (const step of steps) enqueue(turn, alert, receiver, step, options);
    if (coveredBy !== undefined) noteCover(turn, coveredBy, key, receiver.channel);
    return receiver;
  });
  const isSame = receivers.every((receiver, i) => receiver === alert.receivers[i]);
  if (isSame) return;
  const next = withReceivers(alert, receivers);
  setAlert(turn, next);
  // The first notification starts the escalation, which gives the waiting steps their times.
  const [before, after] = [listResponders(alert), listResponders(next)];
  const isStart = !before.some(wasNotified) && after.some(wasNotified);
  if (isStart && !after.every(wasNotified)) notify(turn, key);
}

/** A page waits for `groupWait` once, even if it is withdrawn or goes to a person who has taken over. Undefined if it has not begun to. */
function findWaitEnd(alert: AlertState, receiver: Receiver): number | undefined {
  return alert.acknowledged === null && awaitsHandover(alert, receiver)
    ? alert.openedAtMs + firstDelayMs(receiver) + receiver.groupWaitMs
    : receiver.state.readyAtMs;
}

const wasNotified = (receiver: Receiver): boolean => firstNotifiedAt(receiver) !== null;
