/** The judge's rules on who is owed a page, and when. A page that cannot be sent yet is put off, and never forgiven. */
import { isKnown, isSpare } from './known.ts';
import {
  AT_ONCE_MS,
  find,
  isWaking,
  PATIENCE_MS,
  RecentOutages,
  SETTLE_MS,
  type Moment,
  type Night,
  type Target,
} from './night.ts';

/** How long each episode has been down in all, while a page was owed and the server was there. */
class Waits {
  readonly #waits = new Map<string, { ms: number; lastAtMs: number }>();
  #lastAtMs = 0;
  #moment = { atMs: 0, backAtMs: 0 };

  begin(moment: Moment): void {
    [this.#lastAtMs, this.#moment] = [this.#moment.atMs, moment];
  }

  add(episode: string): number {
    const { atMs, backAtMs } = this.#moment;
    const { ms = 0, lastAtMs } = this.#waits.get(episode) ?? {};
    const passedMs = lastAtMs === this.#lastAtMs ? atMs - Math.max(lastAtMs, backAtMs) : 0;
    this.#waits.set(episode, { ms: ms + passedMs, lastAtMs: atMs });
    return ms + passedMs;
  }

  reset(episode: string | undefined): void {
    this.#waits.delete(episode ?? '');
  }
}

/** Who has been woken for each episode, since its escalation last began. */
class Wakings {
  readonly #people = new Map<string | undefined, Set<string>>();
  readonly #answered = new Set<string | undefined>();
  readonly #muted = new Set<string | undefined>();
  readonly #owed = new Set<string | undefined>();
  readonly #paged = new Set<string | undefined>();
  #failing: readonly string[] = [];

  note(moment: Moment): void {
    for (const { down, ack, isMuted } of moment.targets.filter((one) => one.down)) {
      const episode = down?.episode;
      if (ack === 'binding') this.#answered.add(episode);
      else if (this.#answered.delete(episode) && ack === undefined) this.#people.delete(episode);
      if (isMuted) this.#muted.add(episode);
      else if (this.#muted.delete(episode)) this.#owed.add(episode);
    }
    this.#failing = moment.failing;
    for (const { names, person, by, inbox } of moment.messages.filter(isWaking)) {
      if (by === 'pager') for (const id of names) this.#paged.add(find(moment, id)?.down?.episode);
      if (moment.failing.includes(inbox)) continue;
      for (const episode of person ? names.map((id) => find(moment, id)?.down?.episode) : []) {
        this.#people.set(episode, (this.#people.get(episode) ?? new Set<string>()).add(person!));
        this.#owed.delete(episode);
      }
    }
  }

  list({ down }: Target): string[] {
    return [...(this.#people.get(down?.episode) ?? [])];
  }

  /** Whether it has rung a pager that works, and no route of its own wakes a person. */
  ringsPager({ down, toWake, inboxes }: Target): boolean {
    const isOnlyWay = toWake === 0 && inboxes?.has('pager') === true;
    return isOnlyWay && this.#paged.has(down?.episode) && !this.#failing.includes('pager');
  }

  /** Its silence has ended, and nobody has been woken since. */
  isResumed({ down }: Target): boolean {
    return this.#owed.has(down?.episode);
  }
}

const isAskedFor = ({ down, toWake, ack, isMuted, isUnobserved }: Target): boolean =>
  down !== undefined && Boolean(toWake) && !ack && !isMuted && !isUnobserved;

export const wakesAtOnce = (night: Night) => wakesPunctually(night, 1, 'woken late');
export const escalatesInTime = (night: Night) => wakesPunctually(night, 2, 'escalated late');

/** An outage that nothing else can explain takes each step at its time. The end of its silence wakes somebody at once. */
function* wakesPunctually({ moments, stepMs, batchMs }: Night, count: number, breach: string) {
  // Outages that only fail together cannot stand for each other before one has paged.
  let isUntouched = true;
  const limitMs = AT_ONCE_MS + (count - 1) * stepMs + batchMs;
  const [waits, wakings, recent] = [new Waits(), new Wakings(), new RecentOutages()];
  for (const moment of moments) {
    const { targets } = moment;
    waits.begin(moment);
    recent.note(moment);
    isUntouched &&= targets.every(
      ({ ack, needs, members }) => !ack && needs.length + members.length === 0,
    );
    for (const one of targets) {
      const isAlone = isUntouched || recent.isAlone(one, targets);
      const isPlain = !one.isFlapping && !one.isWarning && !isSpare(one, targets);
      const isHeard = wakings.list(one).length >= count && !wakings.isResumed(one);
      if (!isAskedFor(one) || one.toWake! < count || !isAlone || !isPlain || isHeard)
        waits.reset(one.down?.episode);
      else if (waits.add(one.down!.episode) > limitMs) yield `${breach}: ${one.id}`;
    }
    // Only now, because a page that comes late must not excuse its own wait.
    wakings.note(moment);
    isUntouched &&= !moment.messages.some(isWaking);
  }
}

export const wakesFirst = (night: Night) => wakesEnough(night, 1, 'nobody woken');
export const wakesSecond = (night: Night) => wakesEnough(night, 2, 'not escalated');

/** Each episode wakes so many people in time, however often it recovers, unless they know of its fault already. */
function* wakesEnough({ moments, stepMs, batchMs }: Night, count: number, breach: string) {
  const [waits, wakings, linked] = [new Waits(), new Wakings(), new Set<string>()];
  const patienceMs = PATIENCE_MS + (count - 1) * stepMs + batchMs;
  for (const moment of moments) {
    const { targets } = moment;
    waits.begin(moment);
    wakings.note(moment);
    // A silence only puts the page off.
    for (const one of targets.filter(({ down, isMuted }) => down && !isMuted)) {
      // A dependency may wake the first person, and its dependent the second.
      const isHeard = (chain: readonly Target[], covers: boolean): boolean => {
        const byPager = covers && chain.some((each) => wakings.ringsPager(each)) ? ['pager'] : [];
        return new Set([...chain.flatMap((each) => wakings.list(each)), ...byPager]).size >= count;
      };
      const isOwed =
        countToWake(one, targets) >= count && !one.isUnobserved && !isSpare(one, targets);
      if (!isOwed || isKnown(one, targets, isHeard, linked)) waits.reset(one.down!.episode);
      else if (waits.add(one.down!.episode) > patienceMs) yield `${breach}: ${one.id}`;
    }
  }
}

/** An outage's route decides how far its symptoms escalate. */
function countToWake({ symptomOf, toWake = 0 }: Target, all: readonly Target[]): number {
  return all.some(({ id, down }) => id === symptomOf && down) ? Math.min(toWake, 1) : toWake;
}

/** While all that is down asks for reminders and has no answer, the person on call is woken again and again. */
export function* remindsEnough({ moments, remindEveryMs, batchMs }: Night) {
  const waits = new Waits();
  for (const moment of moments) {
    const down = moment.targets.filter((one) => one.down);
    const isOwed = down.every((one) => isAskedFor(one) && one.toWake === 2);
    const isWoken = moment.messages.some((one) => isWaking(one) && one.person === moment.onCall);
    waits.begin(moment);
    for (const one of down) {
      const { episode } = one.down!;
      if (!isOwed || isWoken || isSpare(one, moment.targets)) waits.reset(episode);
      else if (waits.add(episode) > remindEveryMs + SETTLE_MS + batchMs)
        yield `not reminded: ${one.id}`;
    }
  }
}

/** If an acknowledged outage takes others of its route down, one of those who are responsible now knows of it. */
export function* tellsTheGrowth({ moments, batchMs }: Night) {
  const [waits, told] = [new Waits(), new Set<string | undefined>()];
  let wasDay = false;
  for (const moment of moments) {
    const { targets, messages, isDay } = moment;
    if (wasDay && !isDay) for (const one of targets) told.delete(`chat ${one.down?.episode}`);
    wasDay = isDay;
    for (const { by, names, says } of messages)
      for (const id of says === 'up' ? [] : names)
        told.add(`${by} ${find(moment, id)?.down?.episode}`);
    const isTold = ({ down }: Target) =>
      ['chat', 'text'].some((by) => told.has(`${by} ${down?.episode}`));
    waits.begin(moment);
    for (const one of targets.filter(({ down }) => down)) {
      const causes = targets.filter(({ id, down }) => down && one.needs.includes(id));
      const isAlike = ({ ack, team, toWake, isMuted, down }: Target): boolean =>
        Boolean(ack) &&
        !isMuted &&
        team === one.team &&
        toWake === one.toWake &&
        down!.sinceMs < one.down!.sinceMs;
      const isOwed =
        isAskedFor(one) && !isSpare(one, targets) && causes.length > 0 && causes.every(isAlike);
      if (!isOwed || targets.some((each) => each.down && isTold(each)))
        waits.reset(one.down!.episode);
      else if (waits.add(one.down!.episode) > PATIENCE_MS + batchMs)
        yield `growth not told: ${one.id}`;
    }
  }
}

/** No step comes early. Its clock starts with the fault, and again when its first silence has ended. It stands still in later ones. */
export function* keepsSteps({ moments, stepMs, callMs }: Night) {
  const startsMs = new Map<string | undefined, number>();
  const [muted, wasMuted] = [new Set<string>(), new Set<string>()];
  /** The episodes that have reached the second person, and the inboxes that each has reached. */
  const reached = new Set<string | undefined>();
  /** A person whose texts fail is called at once. */
  const failed = new Set<string>();
  for (const [i, moment] of moments.entries()) {
    const { atMs, targets, messages, onCall } = moment;
    for (const inbox of moment.failing) failed.add(inbox);
    const lastAtMs = moments[i - 1]?.atMs ?? atMs;
    // The target with which a fault began may have recovered by now.
    const episodes = targets.flatMap(({ down }) => (down ? [down.episode, ...down.faults] : []));
    const firstMs = Math.min(atMs, ...episodes.map((one) => startsMs.get(one) ?? Infinity));
    for (const { down, isMuted } of targets.filter((one) => one.down)) {
      const { episode, sinceMs } = down!;
      if (!isMuted && muted.delete(episode)) wasMuted.add(episode);
      if (isMuted && !wasMuted.has(episode)) startsMs.set(episode, atMs);
      else if (muted.has(episode)) startsMs.set(episode, startsMs.get(episode)! + atMs - lastAtMs);
      else if (!startsMs.has(episode)) startsMs.set(episode, Math.min(firstMs, sinceMs));
      if (isMuted) muted.add(episode);
      // A fault is named by an outage, which may be a later one of its episode.
      startsMs.set(down!.key, startsMs.get(episode)!);
    }
    for (const { inbox, by, person, key, names, isSummary, saysWhoHasIt } of messages.filter(
      isWaking,
    )) {
      if (person === undefined || isSummary || saysWhoHasIt) continue;
      const [episode, ...others] = names.map((id) => find(moment, id)?.down?.episode);
      const isSecond = person !== onCall;
      const dueMs =
        (isSecond ? stepMs : 0) + (by === 'call' && !failed.has(`${person}-text`) ? callMs : 0);
      const isRepeat = reached.has(episode) || reached.has(`${inbox} ${episode}`);
      if (!isRepeat && atMs - (startsMs.get(episode) ?? -Infinity) < dueMs)
        yield `woken early: ${inbox} for ${key}`;
      for (const one of [episode, ...others]) reached.add(isSecond ? one : `${inbox} ${one}`);
    }
  }
}
