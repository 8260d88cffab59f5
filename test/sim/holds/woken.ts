/** How often each person and the pager were woken in a night, as their inboxes show it. */
import type { Send } from '@trustmonitor/alerting';
import { isWaking, type Message } from './night.ts';
import { CHANNELS, readInbox } from './people.ts';

const rings = (one: Message): boolean => isWaking(one) && !one.isSummary && !one.saysWhoHasIt;

/** By person, or `pager`. `sends`: all of the night, in their order. */
export function countWoken(sends: readonly Send[]): Record<string, number> {
  const counts: Record<string, number> = {};
  const onPager = new Set<string>();
  /** Texts and calls whose counterpart has not come. */
  let single: { person: string; by: string; keys: string[] }[] = [];
  for (const send of sends.filter(({ channel }) => CHANNELS.has(channel))) {
    const messages = readInbox(send);
    const { by, person = 'pager' } = messages[0]!;
    let wakes = false;
    if (by === 'pager') {
      for (const one of messages) {
        const key = one.pagerKey;
        if (one.says === 'up' || one.says === 'other') onPager.delete(key);
        if (!rings(one)) continue;
        wakes ||= one.reopens || !onPager.has(key);
        onPager.add(key);
      }
    } else if (messages.some(rings)) {
      const keys = messages.filter(rings).map(({ key }) => key);
      const same = single.filter(
        (one) => one.person === person && one.keys.some((key) => keys.includes(key)),
      );
      const first = same.find((one) => one.by !== by);
      wakes = first === undefined;
      // A later message takes the place of an earlier one, for the alerts that both are about.
      for (const one of same) one.keys = one.keys.filter((key) => !keys.includes(key));
      single = wakes ? [...single, { person, by, keys }] : single.filter((one) => one !== first);
    }
    if (wakes) counts[person] = (counts[person] ?? 0) + 1;
  }
  return counts;
}
