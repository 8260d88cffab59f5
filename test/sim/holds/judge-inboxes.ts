/** The judge's rules on each inbox that a route names, and not only on the people who are woken. */
import { isSpare, listLinked } from './known.ts';
import {
  AT_ONCE_MS,
  find,
  RecentOutages,
  SETTLE_MS,
  Timers,
  type Moment,
  type Night,
  type Target,
} from './night.ts';

const isOwed = (one: Target, { targets }: Moment): boolean =>
  one.down !== undefined &&
  !one.ack &&
  !one.isMuted &&
  !one.isUnobserved &&
  !one.isFlapping &&
  !isSpare(one, targets);

/**
 * An outage that nothing else can explain reaches each inbox of its route at the time of its step. When its acknowledgement
 * has ended, it does so again.
 */
export function* reachesEachInbox({ moments, batchMs }: Night) {
  const [told, recent] = [new Set<string>(), new RecentOutages()];
  const [answered, sinceMs] = [new Set<string>(), new Map<string, number>()];
  for (const moment of moments) {
    const { atMs, backAtMs, targets, messages, changes } = moment;
    recent.note(moment);
    for (const { down, ack } of targets.filter((one) => one.down)) {
      if (ack === 'binding') answered.add(down!.episode);
      else if (answered.delete(down!.episode) && ack === undefined)
        for (const name of told) if (name.endsWith(` ${down!.episode}`)) told.delete(name);
    }
    for (const one of targets) {
      const isAlone = () => recent.isAlone(one, listLinked(moment, one.id));
      // A change may start the steps again.
      const isChanged = changes.some(({ id }) => id === null || id === one.id);
      if (!isOwed(one, moment) || isChanged || !isAlone()) sinceMs.delete(one.id);
      else if (!sinceMs.has(one.id)) sinceMs.set(one.id, atMs);
      const waitedMs =
        atMs - Math.max(sinceMs.get(one.id) ?? atMs, backAtMs, one.down?.sinceMs ?? 0);
      for (const [inbox, afterMs] of one.inboxes ?? [])
        if (waitedMs > afterMs + AT_ONCE_MS + batchMs && !told.has(`${inbox} ${one.down!.episode}`))
          yield `not reached: ${inbox} for ${one.id}`;
    }
    for (const { inbox, says, names } of [...messages, ...moment.toWebhook])
      for (const id of says === 'down' ? names : [])
        told.add(`${inbox} ${find(moment, id)?.down?.episode}`);
  }
}

/** A webhook gets each outage of a fault by itself, and the end of each at once. */
export function* tellsTheWebhook({ moments, batchMs }: Night) {
  const open = new Map<string, string>();
  const [openings, ends] = [SETTLE_MS, AT_ONCE_MS].map((ms) => new Timers(ms + batchMs));
  for (const moment of moments) {
    const { targets, toWebhook } = moment;
    for (const { key, step, names, isOfSeveral } of toWebhook) {
      if (key.startsWith('flapping/')) continue;
      if (isOfSeveral) yield `grouped: webhook for ${key}`;
      if (step === 'opened' && open.has(key)) yield `opened twice: webhook of ${key}`;
      if (step !== 'opened' && !open.has(key)) yield `not opened: webhook for ${key}`;
      if (step === 'resolved') open.delete(key);
      else open.set(key, names[0]!);
    }
    const untold = targets.filter((one) => {
      if (!isOwed(one, moment) || !one.inboxes?.has('webhook') || open.has(one.down!.key))
        return false;
      if (one.symptomOf !== undefined || one.needs.length > 0) return false;
      return !listLinked(moment, one.id).some(({ ack, members }) => ack ?? members.length > 0);
    });
    const over = [...open].filter(([key, id]) => {
      const { down, holdsRecovery } = find(moment, id)!;
      return down?.key !== key && !holdsRecovery;
    });
    for (const id of openings!.listOverdue(
      moment,
      untold.map((one) => one.id),
    ))
      yield `not reached: webhook for ${id}`;
    for (const key of ends!.listOverdue(
      moment,
      over.map(([one]) => one),
    ))
      yield `late end: webhook of ${key}`;
  }
  for (const key of open.keys()) yield `no end: webhook of ${key}`;
}
