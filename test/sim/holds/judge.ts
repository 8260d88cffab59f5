/**
 * Judges a night by its truth and its inboxes. It knows nothing of the router: no group, state or time limit. Each rule
 * yields its breaches. The night must end with everything up.
 */
import {
  escalatesInTime,
  keepsSteps,
  remindsEnough,
  tellsTheGrowth,
  wakesAtOnce,
  wakesFirst,
  wakesSecond,
} from './judge-owed.ts';
import { find, findEarliestDue, isWaking, PATIENCE_MS, type Message, type Night } from './night.ts';

export function judge(night: Night): string[] {
  const rules = [
    wakesAtOnce,
    escalatesInTime,
    wakesFirst,
    wakesSecond,
    remindsEnough,
    tellsTheGrowth,
    keepsSteps,
    wakesOnce,
    keepsQuiet,
    keepsHours,
    tellsTheSize,
    ringsThePager,
    stopsThePager,
    tellsTheEnd,
    endsOnce,
  ];
  return [...new Set(rules.flatMap((rule) => [...rule(night)]))];
}

/** A fault wakes each phone once, and again only for a reminder or a change. A pager has an alert for each outage. */
function* wakesOnce(night: Night) {
  // A reminder may wait less for its batch than the one before it, but such gains never add up.
  const [counts, nextAtMs] = [new Map<string, number>(), new Map<string, number>()];
  for (const [i, moment] of night.moments.entries()) {
    const { atMs, messages, changes } = moment;
    for (const { inbox, by, names, isSummary } of messages.filter(isWaking)) {
      const { down } = find(moment, names[0]) ?? {};
      if (down === undefined || (isSummary && by === 'text')) continue;
      const name = `${inbox} for ${by === 'pager' ? down.key : down.faults[0]}`;
      // Outages that have been paged apart are reminded apart.
      const clocks = [name, `${inbox} about ${down.key}`];
      const isDue = (clock: string): boolean => atMs >= (nextAtMs.get(clock) ?? Infinity);
      const isReminder = clocks.some(isDue);
      for (const one of clocks) {
        const dueMs = Math.max(findEarliestDue(night, i), isDue(one) ? nextAtMs.get(one)! : 0);
        nextAtMs.set(one, dueMs + night.remindEveryMs);
      }
      counts.set(name, (counts.get(name) ?? 0) + Number(!isReminder));
      if (counts.get(name)! > 1 + changes) yield `woken too often: ${name}`;
    }
  }
}

/** What is over, muted or acknowledged wakes nobody. A person who takes over gets one text, which says who has it. */
function* keepsQuiet(night: Night) {
  const { moments } = night;
  yield* keepsSilences(night);
  let [onCall, briefed] = [moments[0]?.onCall, undefined as Set<string> | undefined];
  for (const moment of moments) {
    if (moment.onCall !== onCall) [onCall, briefed] = [moment.onCall, new Set()];
    for (const message of moment.messages.filter(({ says }) => says === 'down')) {
      const { inbox, by, person, key, names, isSummary, saysWhoHasIt } = message;
      const { down, ack, isFlapping } = find(moment, names[0]) ?? {};
      if (key.startsWith('flapping/') && !isFlapping) yield `not flapping: ${inbox} for ${key}`;
      const isOver = !down || (key !== down.key && !key.startsWith('flapping/'));
      if (isOver && by !== 'chat') yield `woken for what is over: ${inbox} for ${key}`;
      if (isSummary && by === 'call') yield `called for a summary: ${inbox} for ${key}`;
      if (isOver || ack !== 'binding') continue;
      if (!saysWhoHasIt) yield `acknowledgement left out: ${inbox} for ${key}`;
      if (by === 'chat' || isSummary) continue;
      if (by === 'text' && person === onCall && briefed?.has(key) === false) briefed.add(key);
      else yield `woken again: ${inbox} for ${key}`;
    }
  }
}

/** A chat still gets what happened before the silence, if that has waited for other messages. */
export function* keepsSilences(night: Night) {
  const unmutedAtMs = new Map<string, number>();
  /** The outages that have been muted from their beginning. */
  const [seen, unheard] = [new Set<string>(), new Set<string>()];
  for (const [i, moment] of night.moments.entries()) {
    for (const { id, down, isMuted } of moment.targets) {
      if (!isMuted) unmutedAtMs.set(id, moment.atMs);
      if (!down) continue;
      if (!isMuted) unheard.delete(down.key);
      else if (!seen.has(down.key)) unheard.add(down.key);
      seen.add(down.key);
    }
    for (const { inbox, by, says, key, names } of moment.messages) {
      const { id = '', isMuted } = find(moment, names[0]) ?? {};
      const mayWait = by === 'chat' && night.batchMs > 0 && !unheard.has(key);
      const hasWaited = mayWait && (unmutedAtMs.get(id) ?? -Infinity) >= findEarliestDue(night, i);
      if (says === 'down' && isMuted && !hasWaited) yield `not quiet: ${inbox} for ${key}`;
    }
  }
}

/** By day nobody is woken, and the chat knows of each outage that nothing else stands for. */
function* keepsHours({ moments, batchMs }: Night) {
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
        atMs - Math.max(excusedAtMs.get(id) ?? 0, down.sinceMs, moment.backAtMs) >
          PATIENCE_MS + batchMs &&
        !told.has(down.key)
      )
        yield `not told by day: ${id}`;
    }
  }
}

/** No phone is left to believe in a fault of a fifth of its size, and none gets the size of the same outages twice. */
function* tellsTheSize({ moments, batchMs }: Night) {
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
        down &&
        toWake &&
        !isMuted &&
        !isUnobserved &&
        moment.atMs - Math.max(down.sinceMs, moment.backAtMs) > PATIENCE_MS + batchMs,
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

/** A pager rings until it hears of the acknowledgement, also if that was given outside its hours. */
function* stopsThePager({ moments, batchMs }: Night) {
  const ringing = new Map<string, number>();
  for (const { atMs, backAtMs, targets, messages } of moments) {
    for (const { by, says, key } of messages) {
      if (by === 'pager' && says === 'down') ringing.set(key, atMs);
      else if (by === 'pager') ringing.delete(key);
    }
    for (const { down, ack, hasPager } of targets) {
      const sinceMs = ringing.get(down?.key ?? '');
      if (!down || sinceMs === undefined) continue;
      if (!hasPager) ringing.delete(down.key);
      else if (ack !== 'binding') ringing.set(down.key, atMs);
      else if (atMs - Math.max(sinceMs, backAtMs) > PATIENCE_MS + batchMs)
        yield `not stopped: pager for ${down.key}`;
    }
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

/** A phone hears once that a fault is over, if its outages end within a minute and nothing else has happened. */
function* endsOnce({ moments }: Night) {
  const faults = new Map<string | undefined, string | undefined>();
  const [pages, endsMs] = [new Map<string, number>(), new Map<string, number>()];
  for (const { atMs, targets, messages } of moments) {
    for (const { down } of targets) faults.set(down?.key, down?.faults[0]);
    for (const { inbox, by, says, key } of messages) {
      if (by !== 'text' || !faults.has(key)) continue;
      const name = `${inbox} of ${faults.get(key)}`;
      if (says !== 'up') pages.set(name, (pages.get(name) ?? 0) + 1);
      else if (pages.get(name) === 1 && atMs - (endsMs.get(name) ?? -Infinity) < 60_000)
        yield `ended twice: ${name}`;
      else endsMs.set(name, atMs);
    }
  }
}
