/** Judges what the clients' inboxes got in a night, by the truth alone. */
import { CLIENTS } from './clients.ts';
import { tellsTheEnd } from './judge-ends.ts';
import { closesThePager } from './judge-pager.ts';
import { keepsSilences } from './judge.ts';
import { PATIENCE_MS, type Night, type Target } from './night.ts';
import { readInbox } from './people.ts';

export function judgeClients(night: Night): string[] {
  const moments = night.moments.map((one) => ({
    ...one,
    messages: one.toClients.flatMap((send) => readInbox(send, CLIENTS)),
  }));
  const theirs = { ...night, moments };
  return [
    ...new Set([
      ...namesOnlyTheirs(night),
      ...tellsEachOutage(theirs),
      ...keepsSilences(theirs),
      ...tellsTheEnd(theirs),
      ...closesThePager(theirs),
    ]),
  ];
}

/** A client hears of the outages of their own sites, and not of how they are handled. */
function* namesOnlyTheirs({ moments }: Night) {
  for (const { targets, toClients } of moments) {
    for (const { channel, items } of toClients) {
      // The id of an incident group is that of its first incident. Coordinators leave it out.
      const words = JSON.stringify(items.map(({ group: _group, ...item }) => item)).split(/\W+/);
      for (const { id, client } of targets)
        if (client !== channel && words.includes(id)) yield `named: ${id} to ${channel}`;
      for (const { id, isWarning } of targets)
        if (isWarning && words.includes(id)) yield `warned: ${channel} of ${id}`;
      for (const { step, ack, reopens } of items)
        if (!['opened', 'updated', 'resolved'].includes(step) || ack !== undefined || reopens)
          yield `paged: ${channel} with ${step}`;
    }
  }
}

/** Whatever else is down or acknowledged. Only a composite of their own stands for its members. */
function* tellsEachOutage({ moments }: Night) {
  const [told, excusedAtMs] = [new Set<string | undefined>(), new Map<string, number>()];
  for (const { atMs, backAtMs, targets, messages, toClients } of moments) {
    const find = (id: string): Target | undefined => targets.find((one) => one.id === id);
    for (const { says, names } of messages)
      for (const id of says === 'down' ? names : []) told.add(find(id)?.down?.key);
    // A headline says "is down, as is its dependency", so the list of the others leaves that one out.
    for (const { dependency } of toClients.flatMap(({ items }) => items))
      if (dependency) told.add(find(dependency.id)?.down?.key);
    for (const { id, client, down, isMuted, isDrained, isUnobserved, isWarning } of targets) {
      const isPart = targets.some((one) => one.client === client && one.members.includes(id));
      if (!down || !client || isWarning || isMuted || isDrained || isUnobserved || isPart)
        excusedAtMs.set(id, atMs);
      else if (
        atMs - Math.max(excusedAtMs.get(id) ?? 0, down.sinceMs, backAtMs) > PATIENCE_MS &&
        !told.has(down.key)
      )
        yield `not told: ${client} of ${id}`;
    }
  }
}
