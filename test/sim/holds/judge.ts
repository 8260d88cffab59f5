/**
 * Judges a night by its truth and its inboxes. It knows nothing of the router: no group, state or time limit. Each rule
 * yields its breaches. The night must end with everything up.
 */
import { tellsTheEnd } from './judge-ends.ts';
import { reachesEachInbox, tellsTheWebhook } from './judge-inboxes.ts';
import { endsOnce, saysNothingTwice, wakesOnce } from './judge-once.ts';
import {
  escalatesInTime,
  keepsSteps,
  remindsEnough,
  tellsTheGrowth,
  wakesAtOnce,
  wakesFirst,
  wakesSecond,
} from './judge-owed.ts';
import {
  closesThePager,
  namesEachAtThePager,
  ringsThePager,
  stopsThePager,
} from './judge-pager.ts';
import { find, findEarliestDue, isWaking, PATIENCE_MS, type Night } from './night.ts';

export function judge(night: Night): string[] {
  const rules = [
    wakesAtOnce,
    escalatesInTime,
    wakesFirst,
    wakesSecond,
    remindsEnough,
    tellsTheGrowth,
    keepsSteps,
    reachesEachInbox,
    tellsTheWebhook,
    wakesOnce,
    saysNothingTwice,
    keepsQuiet,
    keepsHours,
    tellsTheSize,
    ringsThePager,
    stopsThePager,
    namesEachAtThePager,
    closesThePager,
    tellsTheEnd,
    endsOnce,
  ];
  return [...new Set(rules.flatMap((rule) => [...rule(night)]))];
}

/** What is over, muted or acknowledged wakes nobody. A person who takes over gets one text, or a call if that fails, which says who has it. */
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
      const isFirstWay = by === 'text' || moment.failing.includes(`${person}-text`);
      if (isFirstWay && person === onCall && briefed?.has(`${by} ${key}`) === false)
        briefed.add(`${by} ${key}`);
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
