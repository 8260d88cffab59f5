/** Judges what arrived in a night, by the truth and by what the router had queued. */
import { listLinked } from './known.ts';
import { find, type Moment, type Night } from './night.ts';

/** What one message says about one key. */
export interface Arrival {
  readonly atMs: number;
  readonly inbox: string;
  readonly key: string;
  readonly action: 'open' | 'acknowledge' | 'close' | 'pulse';
  readonly isPage: boolean;
  /** The monitors that it names, its subject first. */
  readonly names: readonly string[];
  /** Its incident group. */
  readonly group: string | undefined;
  /** Its type and its time. */
  readonly news: string;
}

interface Delivered {
  readonly queued: readonly Arrival[];
  readonly arrived: readonly Arrival[];
  /** Whether the inbox's service has taken every message from the first time to the second. */
  readonly hasWorked: (inbox: string, fromMs: number, untilMs: number) => boolean;
}

/** For a retry, and the messages before it. An older message waits up to as long as it has already. */
const RETRIES_MS = 4 * 60_000;

const wakes = ({ inbox }: Arrival): boolean => inbox !== 'chat' && inbox !== 'webhook';
const nameKey = ({ inbox, key }: Arrival): string => `${inbox} of ${key}`;

export function judgeDelivery(night: Night, delivered: Delivered): string[] {
  const rules = [
    sendsOnce,
    closesWhatItOpened,
    keepsTheAllClearLast,
    losesNothing,
    wakesForWhatLasts,
  ];
  return [...new Set(rules.flatMap((rule) => [...rule(night, delivered)]))];
}

function* sendsOnce(_: Night, { queued, arrived }: Delivered) {
  const name = (one: Arrival): string => `${nameKey(one)}, ${one.news}`;
  const left = Map.groupBy(queued, name);
  for (const one of arrived)
    if (left.get(name(one))?.pop() === undefined) yield `sent twice: ${name(one)}`;
}

/**
 * At the end, nothing is open at the pager. Any other inbox has each end that was queued for it, unless it never had the opening.
 * The outages of a flapping monitor are one episode to a person, so the end of the episode ends a page that was retried within it.
 */
function* closesWhatItOpened(_: Night, { queued, arrived }: Delivered) {
  const findLast = (all: readonly Arrival[]) =>
    new Map(all.filter(({ action }) => action !== 'acknowledge').map((one) => [nameKey(one), one]));
  const owed = findLast(queued);
  const last = findLast(arrived);
  const hasEpisodeEnded = (page: Arrival): boolean => {
    const end = last.get(nameKey({ ...page, key: `flapping/${page.names[0]}` }));
    return wakes(page) && end?.action === 'close' && end.atMs >= page.atMs;
  };
  for (const [name, one] of last) {
    const isEndOwed = owed.get(name)?.action === 'close' && !hasEpisodeEnded(one);
    if (one.action === 'open' && (one.inbox === 'pager' || isEndOwed)) yield `left open: ${name}`;
  }
}

/** In a chat, nothing that was queued before a group's all-clear says "down" after it. */
function* keepsTheAllClearLast(_: Night, { queued, arrived }: Delivered) {
  const findPlace = (one: Arrival): number =>
    queued.findLastIndex((other) => nameKey(other) === nameKey(one) && other.news === one.news);
  const ends = new Map<string | undefined, number>();
  for (const one of arrived.filter(({ inbox, group }) => inbox === 'chat' && group !== undefined)) {
    if (one.action === 'close' && one.names.length === 1) ends.set(one.group, findPlace(one));
    else if (one.action === 'open' && findPlace(one) < (ends.get(one.group) ?? -1))
      yield `after the all-clear: ${nameKey(one)}`;
  }
}

/** Once its service works again, an inbox gets each end, and all news of an outage that is still unanswered. */
function* losesNothing({ moments }: Night, { queued, arrived, hasWorked }: Delivered) {
  for (const one of queued.filter(({ key }) => !key.startsWith('flapping/'))) {
    const theirs = arrived.filter(({ inbox }) => inbox === one.inbox);
    const isEnd = one.action === 'close';
    const before = theirs.findLast(({ key, atMs }) => key === one.key && atMs <= one.atMs);
    if ((isEnd ? before : one)?.action !== 'open') continue;
    // Any later news of the same stands for it.
    const standsFor = ({ key, names, atMs }: Arrival): boolean =>
      atMs >= one.atMs && (key === one.key || (!isEnd && one.names.includes(names[0]!)));
    const untilMs = theirs.find(standsFor)?.atMs ?? Infinity;
    const first = moments.findLastIndex(({ atMs }) => atMs <= one.atMs);
    const outages = one.names.map((id) => find(moments[first]!, id)?.down?.key);
    let sinceMs = one.atMs;
    for (let i = first; i + 1 < moments.length && moments[i]!.atMs < untilMs; i++) {
      const [moment, endMs] = [moments[i]!, Math.min(moments[i + 1]!.atMs, untilMs)];
      const isOwed =
        isEnd || one.names.some((id, n) => isUnanswered(moment, id, outages[n], one.inbox));
      if (!isOwed || !hasWorked(one.inbox, moment.atMs, endMs)) sinceMs = endMs;
      sinceMs = Math.max(sinceMs, moments[i + 1]!.backAtMs);
      if (endMs - sinceMs > Math.max(RETRIES_MS, sinceMs - one.atMs))
        yield `lost: ${nameKey(one)}, ${one.news}`;
    }
  }
}

function isUnanswered(
  moment: Moment,
  id: string,
  outage: string | undefined,
  inbox: string,
): boolean {
  const { down, inboxes } = find(moment, id)!;
  if (down === undefined || down.key !== outage || !inboxes?.has(inbox)) return false;
  return listLinked(moment, id).every(
    ({ ack, isMuted, members, needs }) => !ack && !isMuted && members.length + needs.length === 0,
  );
}

/** A page that is retried wakes nobody once all of its fault is over, answered or muted. */
function* wakesForWhatLasts({ moments }: Night, { queued, arrived }: Delivered) {
  for (const one of arrived.filter((each) => each.isPage && wakes(each))) {
    if (queued.some((other) => other.atMs === one.atMs && other.inbox === one.inbox)) continue;
    // It may have left just before the router's turn of the same time.
    const around = [
      moments.findLast(({ atMs }) => atMs < one.atMs),
      ...moments.filter(({ atMs }) => atMs === one.atMs),
    ];
    const isOwed = (moment: Moment | undefined): boolean =>
      moment === undefined ||
      listLinked(moment, one.names[0]!).some(({ down, ack, isMuted, silencedUntilMs = 0 }) => {
        const hasExpired = silencedUntilMs > moment.atMs && silencedUntilMs <= one.atMs;
        return down && ack !== 'binding' && (!isMuted || hasExpired);
      });
    if (!around.some(isOwed)) yield `woken for nothing: ${nameKey(one)}`;
  }
}
