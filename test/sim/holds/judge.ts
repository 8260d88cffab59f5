/**
 * Judges a night by its truth and its inboxes. It knows nothing of the router: no group, state or time limit. Each rule
 * yields its breaches. The night must end with everything up.
 */
import type { Message, Moment, Night, Target } from './night.ts';

/** How long people put up with hearing nothing. A flapping monitor waits the longest. */
export const PATIENCE_MS = 7 * 60_000;

export function judge(night: Night): string[] {
  const rules = [
    (all: Night) => wakesEnough(all, 1, 'nobody woken'),
    (all: Night) => wakesEnough(all, 2, 'not escalated'),
    wakesOnce,
    keepsQuiet,
    keepsHours,
    tellsTheSize,
    ringsThePager,
    tellsTheEnd,
  ];
  return [...new Set(rules.flatMap((rule) => [...rule(night)]))];
}

const find = ({ targets }: Moment, id = '') => targets.find((one) => one.id === id);

/** A pager shows each message about an open alert, but rings only for the first. */
const isWaking = ({ by, says }: Message): boolean => says === 'down' && by !== 'chat';

/** Each outage wakes so many people in time, unless they know of its fault already. */
function* wakesEnough({ moments, stepMs }: Night, count: number, breach: string) {
  const woken = new Map<string | undefined, Set<string>>();
  const [knownAtMs, taken] = [new Map<string, number>(), new Set<string | undefined>()];
  // Two outages stay one fault when a third that linked them ends, unless a person splits them.
  const linked = new Set<string>();
  for (const moment of moments) {
    const { atMs, targets, messages } = moment;
    for (const { down, ack, toWake } of targets) {
      if (ack === 'binding') taken.add(down?.key);
      // Its acknowledgement has ended, so somebody must be woken again.
      else if (taken.delete(down?.key) && ack === undefined && toWake && count === 1)
        woken.delete(down?.key);
    }
    for (const { names, person } of messages.filter(isWaking))
      for (const key of names.map((id) => find(moment, id)?.down?.key))
        if (person) woken.set(key, (woken.get(key) ?? new Set<string>()).add(person));
    const listWoken = ({ down }: Target) => [...(woken.get(down?.key) ?? [])];
    for (const one of targets) {
      // A dependency may wake the first person, and its dependent the second.
      const isHeard = (other: Target): boolean =>
        new Set([other, one].flatMap(listWoken)).size >= (other.members.length > 0 ? 1 : count);
      const isOwed =
        countToWake(one, targets) >= count && !one.isUnobserved && !isSpare(one, targets);
      if (!one.down || !isOwed || isKnown(one, targets, isHeard, linked))
        knownAtMs.set(one.id, atMs);
      else {
        const waitedMs = atMs - Math.max(knownAtMs.get(one.id) ?? 0, one.down.sinceMs);
        if (waitedMs > PATIENCE_MS + (count - 1) * stepMs) yield `${breach}: ${one.id}`;
      }
    }
  }
}

/** The route of a composite that is down decides how far its members escalate, and an outage's how far its symptoms do. */
function countToWake({ id, symptomOf, toWake = 0 }: Target, all: readonly Target[]): number {
  if (all.some((one) => one.id === symptomOf && one.down)) return Math.min(toWake, 1);
  const wholes = all.filter(({ down, members }) => down && members.includes(id));
  return Math.min(toWake, ...wholes.map((whole) => whole.toWake || toWake));
}

const isSpare = ({ id }: Target, all: readonly Target[]): boolean =>
  all.some(
    (whole) =>
      whole.members.includes(id) &&
      whole.toWake &&
      !whole.down &&
      !whole.isMuted &&
      !whole.isUnobserved,
  );

const nameLink = (...two: Target[]) => two.map(({ down }) => down?.faults).join(' ');

function isKnown(
  page: Target,
  all: readonly Target[],
  isHeard: (one: Target) => boolean,
  linked: Set<string>,
): boolean {
  const ask = (one: Target, seen: readonly Target[], mayBeMuted: boolean): boolean => {
    if (!one.down || seen.includes(one) || page.members.includes(one.id)) return false;
    if (!mayBeMuted) linked.add(nameLink(page, one));
    const isObserved = !one.isUnobserved || one.members.includes(page.id);
    if (isObserved && (isHeard(one) || one.ack || (mayBeMuted && one.isMuted))) return true;
    return all.some((other) => {
      const isAbove =
        [...one.needs, one.symptomOf].includes(other.id) || other.members.includes(one.id);
      return (
        (isAbove || linked.has(nameLink(one, other)) || failedWith(one, other, all)) &&
        ask(other, [...seen, one], mayBeMuted && isAbove)
      );
    });
  };
  return ask(page, [], true);
}

function failedWith(one: Target, other: Target, all: readonly Target[]): boolean {
  // A composite fails with whatever took its members down.
  const members = all.filter(({ id }) => one.members.includes(id));
  if (members.some((part) => part.needs.includes(other.id) || failedWith(part, other, all)))
    return true;
  if (one.members.some((id) => other.members.includes(id))) return true;
  return one.down?.faults.some((fault) => other.down?.faults.includes(fault)) === true;
}

/** A fault wakes each phone once, and again only for a reminder or a change. A pager has an alert for each outage. */
function* wakesOnce({ moments, remindEveryMs }: Night) {
  const [counts, wokenAtMs] = [new Map<string, number>(), new Map<string, number>()];
  for (const moment of moments) {
    const { atMs, messages, changes } = moment;
    for (const { inbox, by, names, isSummary } of messages.filter(isWaking)) {
      const { down } = find(moment, names[0]) ?? {};
      if (down === undefined || (isSummary && by === 'text')) continue;
      const name = `${inbox} for ${by === 'pager' ? down.key : down.faults[0]}`;
      // Outages that have been paged apart are reminded apart.
      const clocks = [name, `${inbox} about ${down.key}`];
      const isReminder = clocks.some((one) => atMs - (wokenAtMs.get(one) ?? atMs) >= remindEveryMs);
      for (const one of clocks) wokenAtMs.set(one, atMs);
      counts.set(name, (counts.get(name) ?? 0) + Number(!isReminder));
      if (counts.get(name)! > 1 + changes) yield `woken too often: ${name}`;
    }
  }
}

/** What is muted or acknowledged wakes nobody. A person who takes over gets one text, which says who has it. */
function* keepsQuiet({ moments }: Night) {
  let [onCall, briefed] = [moments[0]?.onCall, undefined as Set<string> | undefined];
  for (const moment of moments) {
    if (moment.onCall !== onCall) [onCall, briefed] = [moment.onCall, new Set()];
    for (const message of moment.messages.filter(({ says }) => says === 'down')) {
      const { inbox, by, person, key, names, isSummary, saysWhoHasIt } = message;
      const { isMuted, ack } = find(moment, names[0]) ?? {};
      if (isMuted) yield `not quiet: ${inbox} for ${key}`;
      if (isSummary && by === 'call') yield `called for a summary: ${inbox} for ${key}`;
      if (ack !== 'binding') continue;
      if (!saysWhoHasIt) yield `acknowledgement left out: ${inbox} for ${key}`;
      if (by === 'chat' || isSummary) continue;
      if (by === 'text' && person === onCall && briefed?.has(key) === false) briefed.add(key);
      else yield `woken again: ${inbox} for ${key}`;
    }
  }
}

/** By day nobody is woken, and the chat knows of each outage that nothing else stands for. */
function* keepsHours({ moments }: Night) {
  const [told, excusedAtMs] = [new Set<string | undefined>(), new Map<string, number>()];
  for (const moment of moments) {
    const { atMs, isDay, messages, targets } = moment;
    for (const message of messages) {
      if (isDay && isWaking(message)) yield `woken by day: ${message.inbox} for ${message.key}`;
      if (message.by === 'chat')
        for (const id of message.names) told.add(find(moment, id)?.down?.key);
    }
    const isAlone = targets.filter(({ down }) => down).length === 1;
    for (const { id, down, ack, isMuted, isDrained } of targets) {
      if (!isDay || !down || !isAlone || ack || isMuted || isDrained) excusedAtMs.set(id, atMs);
      else if (
        atMs - Math.max(excusedAtMs.get(id) ?? 0, down.sinceMs) > PATIENCE_MS &&
        !told.has(down.key)
      )
        yield `not told by day: ${id}`;
    }
  }
}

/** No phone is left to believe in a fault of a fifth of its size, and none gets the size of the same outages twice. */
function* tellsTheSize({ moments }: Night) {
  const told = new Map<string, { inbox: string; fault: string | undefined; size: number }>();
  const named = new Set<string>();
  for (const moment of moments) {
    for (const { inbox, by, says, names, size, isSummary } of moment.messages) {
      if (by !== 'text' || says === 'up') continue;
      const fault = find(moment, names[0])?.down?.faults[0];
      const before = told.get(`${inbox} ${fault}`)?.size ?? 0;
      const outages = names.map((id) => `${inbox} ${find(moment, id)?.down?.key}`);
      if (isSummary && size <= before && outages.every((one) => named.has(one)))
        yield `no news: ${inbox} of ${fault}`;
      for (const one of outages) named.add(one);
      told.set(`${inbox} ${fault}`, { inbox, fault, size: Math.max(size, before) });
    }
    const lasting = moment.targets.filter(
      ({ down, toWake, isMuted, isUnobserved }) =>
        down && toWake && !isMuted && !isUnobserved && moment.atMs - down.sinceMs > PATIENCE_MS,
    );
    for (const { inbox, fault, size } of told.values()) {
      const { length } = lasting.filter(({ down }) => down?.faults[0] === fault);
      if (inbox.startsWith(moment.onCall) && length >= 5 * size)
        yield `size not told: ${inbox} of ${fault}`;
    }
  }
}

/** PagerDuty, Jira and Opsgenie notify nobody of an alert that they hold as acknowledged. */
function* ringsThePager({ moments }: Night) {
  const alerts = new Map<string, 'open' | 'taken'>();
  for (const message of moments.flatMap(({ messages }) => messages)) {
    const { inbox, by, says, key, reopens, saysWhoHasIt } = message;
    if (by !== 'pager') continue;
    const before = alerts.get(key);
    if (says === 'up' || says === 'other') alerts.delete(key);
    else if (says === 'taken' && before) alerts.set(key, 'taken');
    if (says !== 'down') continue;
    if (reopens || before === undefined) alerts.set(key, 'open');
    if (reopens && before === 'open') yield `rung twice: ${inbox} for ${key}`;
    if (!reopens && before === 'taken' && !saysWhoHasIt) yield `not rung: ${inbox} for ${key}`;
  }
}

/** Each inbox that heard "down" hears the end, and not before it. */
export function* tellsTheEnd({ moments }: Night) {
  const awaited = new Set<Message>();
  for (const { targets, messages } of moments) {
    const isDown = (key: string) => targets.some(({ down }) => down?.key === key);
    for (const message of messages) {
      const { inbox, says, key, isOfSeveral } = message;
      if (says === 'down') awaited.add(message);
      if (says !== 'up') continue;
      if (isDown(key)) yield `early end: ${inbox} of ${key}`;
      for (const one of awaited)
        if (one.inbox === inbox && (one.key === key || (isOfSeveral && !isDown(one.key))))
          awaited.delete(one);
    }
  }
  for (const { inbox, key } of awaited) yield `no end: ${inbox} of ${key}`;
}
