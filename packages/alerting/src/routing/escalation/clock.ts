/**
 * An escalation's clock: when its steps page a channel. Only this file writes `namedAtMs` and `nextPageAtMs`.
 *
 * A channel is one receiver, which lists a page for each
 * step that names it, repeats included. Its first page is the receiver's first notification, and
 * `nextPageAtMs` holds the next of the others. Overdue pages are sent as one.
 *
 * The times count from the start of the escalation, which is the latest of these:
 *
 *     the alert's first notification, or its opening if no channel is notified at once
 *       (for an incident that joins a group with the same steps, or an episode of flapping: the start of that escalation)
 *       (for an alert whose first page a dependency stands for: the time of that page)
 *     when the channel was added, or the escalation started again (`namedAtMs`)
 *
 * Each event that moves the clock has a function here:
 *
 *     an acknowledgement ------ `stopClock`, and `restartClock` when it ends
 *     the end of a pause ------ `resumeClock`
 *     escalating by hand ------ `skipToStep`
 *     a notification ---------- `planNextPage`
 *     a withdrawn page -------- `repeatPage`
 *     new settings ------------ `carryClock` and `joinClock`
 *     any other new start ----- `startClock`
 *
 * A listener has no pages, so no function needs to leave it out.
 */
import { listResponders, mapReceivers, type AlertState } from '../model/alert.ts';
import {
  firstNotifiedAt,
  isFiring,
  isListener,
  isPending,
  isResponder,
  lastNotifiedAt,
  ruleOf,
  wasAckNotified,
  type Page,
  type Receiver,
} from '../model/receiver.ts';

/** The earliest first. */
export function listPages(receiver: Receiver): readonly Page[] {
  if (isListener(receiver)) return [];
  const { pages, afterMs } = receiver;
  return pages ?? [{ stepMs: afterMs, afterMs }];
}

/** How long its first notification waits for an acknowledgement. */
export const firstDelayMs = (receiver: Receiver): number =>
  isResponder(receiver) ? receiver.afterMs : 0;

/** When a receiver that has been notified is paged again, if that is planned. */
export const nextPageAt = (receiver: Receiver): number | undefined =>
  isResponder(receiver) ? receiver.nextPageAtMs : undefined;

const withNextPage = (receiver: Receiver, nextPageAtMs: number | undefined): Receiver =>
  isResponder(receiver) ? { ...receiver, nextPageAtMs } : receiver;

/** Null while it waits for the first notification. */
export function escalationStart(alert: AlertState, receiver: Receiver): number | null {
  const escalated = escalatedFor(alert, receiver);
  if (escalated !== undefined) return escalated.atMs - escalated.stepMs;
  const receivers = listResponders(alert);
  // Any channel counts, because a handover can move the first one to a later step.
  const ownMs = receivers.some(({ afterMs }) => afterMs === 0)
    ? Math.min(...receivers.map((one) => firstNotifiedAt(one) ?? Infinity))
    : (alert.warnedAtMs ?? alert.openedAtMs);
  const sinceMs = Math.min(
    ownMs,
    alert.member?.escalatesFromMs ?? Infinity,
    alert.escalatesFromMs ?? Infinity,
    alert.coveredFromMs ?? Infinity,
  );
  return sinceMs === Infinity ? null : Math.max(sinceMs, receiver.namedAtMs ?? sinceMs);
}

function escalatedFor({ escalated }: AlertState, { namedAtMs = 0 }: Receiver) {
  return escalated !== undefined && namedAtMs <= escalated.atMs ? escalated : undefined;
}

/**
 * When the channel is paged; an escalation that has not started counts from `atMs`. A person who
 * passes an alert on is spared their later channels.
 */
export function listPageTimes(alert: AlertState, receiver: Receiver, atMs: number): number[] {
  const startMs = escalationStart(alert, receiver) ?? atMs;
  const fromMs = escalatedFor(alert, receiver)?.stepMs ?? 0;
  return listPages(receiver)
    .filter(({ stepMs, afterMs }) => stepMs >= fromMs || afterMs === stepMs)
    .map(({ afterMs }) => startMs + afterMs);
}

/** For a receiver that has been notified: its next page from `atMs` on. */
function findNextPage(alert: AlertState, receiver: Receiver, atMs: number): number | undefined {
  const [first] = listPages(receiver);
  if (first === undefined || alert.acknowledged !== null) return undefined;
  const startMs = escalationStart(alert, receiver) ?? atMs;
  const notifiedAtMs = lastNotifiedAt(receiver) ?? -Infinity;
  // A person's later channel may have come early, while the one before it was failing.
  const doneMs = notifiedAtMs >= startMs + first.stepMs ? startMs + first.afterMs : -Infinity;
  return listPageTimes(alert, receiver, atMs).find(
    (ms) => ms >= atMs && ms > Math.max(notifiedAtMs, doneMs),
  );
}

/**
 * The next reminder (Alertmanager's repeat interval) or page. When an acknowledgement has ended, the escalation starts
 * again, so reminders wait for the receiver's first step.
 */
export function reminderAt(alert: AlertState, receiver: Receiver): number | null {
  if (isListener(receiver)) return null;
  const { remindEveryMs, nextPageAtMs } = receiver;
  const lastNotifiedAtMs = lastNotifiedAt(receiver);
  if (lastNotifiedAtMs === null || remindEveryMs === null) return nextPageAtMs ?? null;
  const repeatAtMs = lastNotifiedAtMs + remindEveryMs;
  if (nextPageAtMs === undefined) return repeatAtMs;
  const isLaterStep = listPageTimes(alert, receiver, lastNotifiedAtMs).indexOf(nextPageAtMs) > 0;
  return isLaterStep ? Math.min(nextPageAtMs, repeatAtMs) : nextPageAtMs;
}

export const planNextPage = (alert: AlertState, receiver: Receiver, atMs: number): Receiver =>
  withNextPage(receiver, findNextPage(alert, receiver, atMs));

export const cancelNextPage = (receiver: Receiver): Receiver => withNextPage(receiver, undefined);

/** Its last page was not sent, so one is due. The later ones are planned again when that is queued. */
export const repeatPage = (alert: AlertState, receiver: Receiver, atMs: number): Receiver =>
  alert.acknowledged === null ? withNextPage(receiver, atMs) : receiver;

/** For a receiver that no step names any more. A page that was withdrawn when its hours ended waits for their return. */
export function cancelPages(receiver: Receiver): Receiver {
  if (isListener(receiver)) return receiver;
  return { ...receiver, pages: [], nextPageAtMs: receiver.isOffHours && receiver.nextPageAtMs };
}

/** The receiver's delays count from `atMs`. */
export const startClock = (receiver: Receiver, atMs: number): Receiver => ({
  ...receiver,
  namedAtMs: atMs,
});

export const stopClock = (alert: AlertState): AlertState => mapReceivers(alert, cancelNextPage);

/** The escalation starts again from its first step. */
export function restartClock(alert: AlertState, atMs: number): AlertState {
  const delays = alert.receivers.flatMap((receiver) => listPages(receiver)[0]?.afterMs ?? []);
  const firstMs = delays.length === 0 ? 0 : Math.min(...delays);
  // Notified receivers have already waited for the first step, so they skip its delay. Pending ones wait in full.
  return mapReceivers({ ...alert, escalated: undefined, repeatedStepMs: undefined }, (one) =>
    startClock(one, isPending(one) ? atMs : atMs - firstMs),
  );
}

/** After a restart of the clock: the notified receivers get their first page once more. */
export const repeatFirstPages = (alert: AlertState, atMs: number): AlertState =>
  mapReceivers(alert, (one) =>
    isFiring(one) ? withNextPage(one, listPageTimes(alert, one, atMs)[0]) : one,
  );

/**
 * Goes on where it stopped at `pausedAtMs`. With `repeatsStep`, the step whose turn it was is paged again. That step gets its
 * whole time again only once, or frequent pauses would keep the next one from ever coming.
 */
export function resumeClock(
  alert: AlertState,
  { pausedAtMs, repeatsStep }: { readonly pausedAtMs: number; readonly repeatsStep: boolean },
  atMs: number,
): AlertState {
  const { escalated: byHand, repeatedStepMs = -1 } = alert;
  // A step that was due while the server was away has not had its turn.
  const pages = alert.receivers.filter(isFiring).flatMap(listPages);
  const turnsMs: number[] = [];
  const resume = (startMs: number, atLeastMs = 0) => {
    const passedMs = Math.max(atLeastMs, pausedAtMs - startMs);
    const reachedMs = pages.map(({ stepMs }) => stepMs).filter((ms) => ms <= passedMs);
    const turnMs = Math.max(atLeastMs, ...reachedMs);
    turnsMs.push(turnMs);
    return { turnMs, startMs: atMs - (repeatsStep && turnMs > repeatedStepMs ? turnMs : passedMs) };
  };
  const ofHand = byHand && resume(byHand.atMs - byHand.stepMs, byHand.stepMs);
  const escalated = byHand && ofHand && { ...byHand, atMs: ofHand.startMs + byHand.stepMs };
  const resumed = mapReceivers({ ...alert, escalated }, (receiver) => {
    const beforeMs = escalationStart(alert, receiver);
    if (beforeMs === null || isListener(receiver)) return receiver;
    const isByHand = escalatedFor(alert, receiver) !== undefined;
    const { startMs, turnMs } = isByHand && ofHand ? ofHand : resume(beforeMs);
    const moved = isByHand ? receiver : startClock(receiver, startMs);
    if (!repeatsStep || !isFiring(moved))
      return withNextPage(
        moved,
        receiver.nextPageAtMs && receiver.nextPageAtMs + startMs - beforeMs,
      );
    const isTheirTurn = listPages(moved).some(({ afterMs }) => afterMs === turnMs);
    const laterMs = listPageTimes({ ...alert, escalated }, moved, atMs).find((ms) => ms >= atMs);
    const wasDue = (nextPageAt(receiver) ?? Infinity) <= pausedAtMs;
    return withNextPage(moved, isTheirTurn || wasDue ? atMs : laterMs);
  });
  return repeatsStep && pages.length > 0
    ? { ...resumed, repeatedStepMs: Math.max(repeatedStepMs, ...turnsMs) }
    : resumed;
}

/** Moves the start back, so that the step is due at `escalated.atMs`. The later steps keep their distance from it. */
export function skipToStep(
  alert: AlertState,
  escalated: NonNullable<AlertState['escalated']>,
): AlertState {
  const { atMs } = escalated;
  const moved = { ...alert, escalated };
  return mapReceivers(moved, (receiver) => {
    if (!isFiring(receiver)) return receiver;
    const isDue = (nextPageAt(receiver) ?? Infinity) <= atMs;
    return withNextPage(
      receiver,
      isDue ? atMs : listPageTimes(moved, receiver, atMs).find((ms) => ms >= atMs),
    );
  });
}

/** Gives a receiver under new settings the clock that it had as `known`. */
export function carryClock(
  alert: AlertState,
  receiver: Receiver,
  known: Receiver,
  atMs: number,
): Receiver {
  const nextMs = hasMissedRestart(alert, known)
    ? atMs + firstDelayMs(receiver)
    : (findPageBroughtForward(alert, receiver, known, atMs) ?? findPageToKeep(alert, known, atMs));
  const next = withNextPage(receiver, nextMs);
  return known.namedAtMs === undefined ? next : startClock(next, known.namedAtMs);
}

/** A person's later channel comes sooner when the one before it fails, or when they take over. Its page must not be lost if that time has passed. */
function findPageBroughtForward(
  alert: AlertState,
  receiver: Receiver,
  known: Receiver,
  atMs: number,
): number | undefined {
  const [dueMs, soonerMs] = [nextPageAt(known), firstDelayMs(known) - firstDelayMs(receiver)];
  if (dueMs === undefined || dueMs <= atMs || soonerMs <= 0) return undefined;
  const isFirstPage = dueMs === listPageTimes(alert, known, atMs)[0];
  return isFirstPage ? Math.max(atMs, dueMs - soonerMs) : undefined;
}

/** An acknowledgement or a silence ended outside its hours, so it lacks the page that follows. */
function hasMissedRestart(
  { acknowledged, repeatedStepMs }: AlertState,
  receiver: Receiver,
): boolean {
  if (receiver.isOffHours !== true || acknowledged !== null) return false;
  const isRestarted = (receiver.namedAtMs ?? 0) > (lastNotifiedAt(receiver) ?? Infinity);
  return wasAckNotified(receiver) || (repeatedStepMs !== undefined && isRestarted);
}

/** A page that new settings do not replace: one that is due, or that an earlier release planned. */
function findPageToKeep(alert: AlertState, receiver: Receiver, atMs: number): number | undefined {
  const nextPageAtMs = nextPageAt(receiver);
  if (nextPageAtMs === undefined || nextPageAtMs <= atMs) return nextPageAtMs;
  return listPageTimes(alert, receiver, atMs).includes(nextPageAtMs) ? undefined : nextPageAtMs;
}

/** For a receiver that is new to an open alert. `sinceMs`: its start, unless it joins a step that is still ahead. */
export const joinClock = (
  alert: AlertState,
  receiver: Receiver,
  sinceMs: number,
  atMs: number,
): Receiver => startClock(receiver, findStart(alert, receiver, sinceMs, atMs));

/** Where the delay of a new channel starts. A handover does not put off a step that is still ahead. */
function findStart(alert: AlertState, receiver: Receiver, sinceMs: number, atMs: number): number {
  const stepMs = listPages(receiver)[0]?.stepMs ?? 0;
  if (stepMs < (alert.escalated?.stepMs ?? 0)) return atMs;
  const peer = alert.receivers.find(
    (one) =>
      listPages(one).some((page) => page.stepMs === stepMs) &&
      (escalationStart(alert, one) ?? -Infinity) + stepMs >= atMs &&
      ruleOf(one) === ruleOf(receiver),
  );
  return peer === undefined ? sinceMs : (peer.namedAtMs ?? alert.warnedAtMs ?? alert.openedAtMs);
}

/** Infinity if it gets no reminders. */
export const repeatIntervalMs = (receiver: Receiver): number =>
  (isResponder(receiver) ? receiver.remindEveryMs : null) ?? Infinity;
