/** The judge's rules against a message that says nothing new. */
import { Pagers } from './judge-pager.ts';
import { listLinked } from './known.ts';
import {
  AT_ONCE_MS,
  find,
  findEarliestDue,
  isWaking,
  LASTS_MS,
  PATIENCE_MS,
  type Change,
  type Message,
  type Moment,
  type Night,
  type Target,
} from './night.ts';

/** A change, with the place of its moment in the night. */
type Placed = Change & { readonly place: number };

/** One waking. It may have waited for its batch since `atMs`. */
interface Waking {
  readonly atMs: number;
  readonly place: number;
}

/** What one inbox has been woken for: a fault, or one monitor. */
interface Woken {
  readonly first: Waking;
  readonly last: Waking;
  /** A reminder may wait less for its batch than the one before it, but such gains never add up. */
  readonly reminderAtMs: number;
  readonly spent: readonly Change[];
}

const isAfter = (change: Placed, { atMs, place }: Waking): boolean =>
  change.place > place ||
  change.atMs + (change.waitMs ?? 0) > atMs ||
  (change.outlastsPage === true && (change.atMs === atMs || change.place === place));

/** A change is a reason once, and not for long. It outlasts a waking only if it can have started the steps again. */
function findReason(
  woken: Woken,
  changes: readonly Placed[],
  moment: Moment,
  id: string,
  night: Night,
) {
  const linked = listLinked(moment, id);
  return changes.find((change) => {
    if (woken.spent.includes(change) || !isAfter(change, woken.first)) return false;
    if (change.id !== null && !linked.some((one) => one.id === change.id)) return false;
    const ageMs = moment.atMs - Math.max(change.atMs, moment.backAtMs) - night.batchMs;
    // The clock of a flapping monitor stands still while it is up.
    if (find(moment, id)?.isFlapping) return isAfter(change, woken.last) || ageMs < PATIENCE_MS;
    return (
      ageMs < (isAfter(change, woken.last) ? PATIENCE_MS : night.stepMs + night.callMs + AT_ONCE_MS)
    );
  });
}

/** What the manual lets a flapping monitor wake for, once each: that it flaps, that it is down again, and an outage that lasts. */
class FlappingNews {
  readonly #told = new Set<string>();

  isNews({ inbox, by, says, key, names: [id = ''] }: Message, moment: Moment): boolean {
    const { down, isFlapping } = find(moment, id) ?? {};
    const state = `${inbox} takes ${id} for down`;
    if (says === 'up' || says === 'other') this.#told.delete(state);
    if (says !== 'down' || down === undefined || !isFlapping) return false;
    const hasLasted = by !== 'call' && moment.atMs - down.sinceMs >= LASTS_MS;
    const news =
      key === down.key
        ? hasLasted
          ? [`${inbox} ${key}`]
          : []
        : [`${inbox} flaps ${down.episode}`];
    const isNews = [state, ...news].some((one) => !this.#told.has(one));
    for (const one of [state, ...news]) this.#told.add(one);
    return isNews;
  }
}

/** The dependents of an outage that wakes nobody page together and name it, whatever else has failed at their host. */
function findFault({ needs, down }: Target, moment: Moment): string | undefined {
  const cause = moment.targets.find(
    (one) =>
      needs.includes(one.id) &&
      one.toWake === 0 &&
      !one.inboxes?.has('pager') &&
      down?.faults.some((fault) => fault === one.down?.key),
  );
  return (cause?.down ?? down)?.faults[0];
}

/**
 * A fault wakes each inbox once. Each further waking needs a reason of its own: a reminder is due, the inbox has heard of a
 * recovery, or something has changed about the fault.
 */
export function* wakesOnce(night: Night) {
  const [woken, changes] = [new Map<string, Woken>(), [] as Placed[]];
  const [pagers, flapping] = [new Pagers(), new FlappingNews()];
  /** By person and alert: the place of the first text. */
  const texted = new Map<string, number>();
  for (const [place, moment] of night.moments.entries()) {
    changes.push(...moment.changes.map((one) => ({ ...one, place })));
    for (const message of moment.messages) {
      const { inbox, by, person, says, names, isSummary, key, isRepeated } = message;
      const rings = by === 'pager' ? pagers.read(message, moment) : isWaking(message);
      const isNews = flapping.isNews(message, moment);
      const { id = '', down } = find(moment, names[0]) ?? {};
      // Outages that have been paged apart are reminded apart, and an alert about flapping is in no group.
      const about = `${inbox} about ${find(moment, id)?.isFlapping ? id : key}`;
      if (says === 'up' || says === 'other')
        for (const name of woken.keys()) if (name.startsWith(`${inbox} for `)) woken.delete(name);
      if (!rings || down === undefined || isRepeated || (isSummary && by === 'text')) continue;
      const keys = [
        about,
        `${inbox} for ${findFault(find(moment, id)!, moment)} ${key === down.key}`,
      ];
      const [own, ofFault] = keys.map((one) => woken.get(one));
      const isDue = (one: Woken | undefined): boolean =>
        moment.atMs >= (one?.reminderAtMs ?? Infinity);
      // The page of an outage that is out of sight, or only regional, stands for no other.
      const isApart = listLinked(moment, id).some(
        (one) => one.down && (one.isUnobserved || one.regions),
      );
      if (by === 'text' && !texted.has(`${person} ${key}`)) texted.set(`${person} ${key}`, place);
      // Two outages were texted apart before either was called. The texts are judged, and each has its call.
      const followsText =
        by === 'call' && (texted.get(`${person} ${key}`) ?? Infinity) < (ofFault?.first.place ?? 0);
      const known = own ?? (isApart || followsText ? undefined : ofFault);
      const needsReason = known !== undefined && !isDue(own) && !isDue(ofFault) && !isNews;
      const reason = needsReason ? findReason(known, changes, moment, id, night) : undefined;
      if (needsReason && reason === undefined) yield `woken too often: ${inbox} for ${key}`;
      const last = { atMs: findEarliestDue(night, place), place };
      for (const name of keys) {
        const before = woken.get(name);
        const fromMs = Math.max(last.atMs, isDue(before) ? before!.reminderAtMs : 0);
        const spent = [...(before?.spent ?? []), ...(reason ? [reason] : [])];
        // A correction is no reminder, and puts off none.
        const isKept = isNews && before !== undefined && !isDue(before);
        const reminderAtMs = isKept ? before.reminderAtMs : fromMs + night.remindEveryMs;
        woken.set(name, { first: before?.first ?? last, last, reminderAtMs, spent });
      }
    }
  }
}

/** No inbox gets the same opening, acknowledgement or all-clear twice in a row, or one in a chat again without a reason. */
export function* saysNothingTwice({ moments }: Night) {
  const last = new Map<string, { words: string; changes: number }>();
  let changes = 0;
  for (const moment of moments) {
    changes += moment.changes.length;
    for (const { inbox, key, step, size, says, isRepeated } of moment.messages) {
      const [name, words] = [`${inbox} of ${key}`, `${step} ${says} ${size}`];
      const isOnce = ['opened', 'acknowledged', 'resolved'].includes(step);
      const before = last.get(name);
      const isSame = before?.words === words && (before.changes === changes || step === 'resolved');
      if (isOnce && isSame && !isRepeated) yield `${step} twice: ${name}`;
      last.set(name, { words, changes });
    }
  }
}

/**
 * A phone hears once that a fault is over, if its outages end within a minute and nothing else has happened. An outage that it
 * knows only from a page about flapping has an end of its own, which answers that page.
 */
export function* endsOnce({ moments }: Night) {
  const faults = new Map<string | undefined, string | undefined>();
  const [pages, endsMs] = [new Map<string, number>(), new Map<string, number>()];
  const told = new Set<string>();
  for (const { atMs, targets, messages } of moments) {
    for (const { down } of targets) faults.set(down?.key, down?.faults[0]);
    for (const { inbox, by, says, key, names } of messages) {
      const flapping = `${inbox} of flapping/${names[0]}`;
      if (says === 'down') told.add(`${inbox} of ${key}`);
      const endsFlapping = (says === 'up' || says === 'other') && told.delete(flapping);
      if (by !== 'text' || !faults.has(key)) continue;
      if (endsFlapping && !told.has(`${inbox} of ${key}`)) continue;
      const name = `${inbox} of ${faults.get(key)}`;
      if (says !== 'up') pages.set(name, (pages.get(name) ?? 0) + 1);
      else if (pages.get(name) === 1 && atMs - (endsMs.get(name) ?? -Infinity) < 60_000)
        yield `ended twice: ${name}`;
      else endsMs.set(name, atMs);
    }
  }
}
