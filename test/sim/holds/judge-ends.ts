/** The judge's rules on recoveries, for the inboxes that are no pagers. */
import { listLinked } from './known.ts';
import { AT_ONCE_MS, find, STABLE_MS, Timers, type Message, type Night } from './night.ts';

/** Each inbox that heard "down" hears the end, and not before it. Only quiet hours and the rest of its fault may put that off. */
export function* tellsTheEnd({ moments, batchMs }: Night) {
  const awaited = new Map<string, Message>();
  /** The inboxes whose last word on a flapping monitor is "down". */
  const misled = new Map<string, Message>();
  const [ends, states] = [0, STABLE_MS].map((ms) => new Timers(ms + AT_ONCE_MS + batchMs));
  for (const moment of moments) {
    const isDown = (key: string) => moment.targets.some(({ down }) => down?.key === key);
    for (const message of moment.messages) {
      const { inbox, by, says, key, names, isOfSeveral } = message;
      if (says === 'up' && isDown(key)) yield `early end: ${inbox} of ${key}`;
      if (by === 'pager') continue;
      if (says === 'down') awaited.set(`${inbox} of ${key}`, message);
      // Nobody is called with good news.
      if (says === 'down' && key.startsWith('flapping/') && by !== 'call')
        misled.set(`${inbox} of ${key}`, message);
      if (says === 'up' || says === 'other') misled.delete(`${inbox} of flapping/${names[0]}`);
      if (says !== 'up') continue;
      for (const [name, one] of awaited) {
        const isOfGroup = isOfSeveral && !isDown(one.key) && !one.key.startsWith('flapping/');
        if (one.inbox === inbox && (one.key === key || isOfGroup)) awaited.delete(name);
      }
    }
    const over = [...awaited].flatMap(
      ([
        name,
        {
          key,
          names: [id = ''],
        },
      ]) => {
        if (key.startsWith('flapping/') || isDown(key)) return [];
        const linked = listLinked(moment, id);
        const mayWait = linked.some((one) => one.holdsRecovery || (one.down && linked.length > 1));
        return mayWait ? [] : name;
      },
    );
    const up = [...misled.values()].flatMap(({ inbox, key, names: [id] }) => {
      const { down, holdsRecovery, lastOutage, inboxes, members } = find(moment, id)!;
      // A step that a composite takes from a member's route has the quiet hours of that route.
      const isOfQuietMember =
        !inboxes?.has(inbox) && members.some((one) => find(moment, one)?.holdsRecovery);
      return down || holdsRecovery || isOfQuietMember
        ? []
        : `${inbox} of ${key} after ${lastOutage}`;
    });
    for (const name of [...ends!.listOverdue(moment, over), ...states!.listOverdue(moment, up)])
      yield `late end: ${name}`;
  }
  for (const name of awaited.keys()) yield `no end: ${name}`;
}
