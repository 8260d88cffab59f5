/** Each subject of a notice is an alert, but those of one topic and step are sent as one message. */
import type { Draft, Notification } from '../delivery/enqueue.ts';

export function joinNoticeDrafts(drafts: readonly Draft[]): Draft[] {
  const latest = new Map<string, Notification[]>();
  return drafts.flatMap((draft): Draft[] => {
    const [first] = draft.alerts;
    if (first === undefined || 'isSilent' in first.message) return [];
    if (!('topic' in first.message) || first.message.subjects.length === 0) return [draft];
    const key = `${draft.channel} ${first.message.topic}`;
    const earlier = latest.get(key);
    if (earlier?.[0]?.item.step === first.item.step) {
      earlier.push(first);
      return [];
    }
    const alerts = [first];
    latest.set(key, alerts);
    return [{ ...draft, alerts }];
  });
}
