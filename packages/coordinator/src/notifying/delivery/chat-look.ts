/** What a chat message shows: the latest news of its alerts, corrected by their present state. Pure. */
import { pagesIn, type Act, type Story } from '@trustmonitor/channels';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { isOpen, type Alert } from '../alerts/alert.ts';
import type { Part, StoredPost } from '../../recipients/channels/chat-posts-table.ts';
import { splitBySubject } from '../../messages/kinds/notice.ts';
import { groupMessages } from '../../messages/message.ts';
import { fact } from '../../messages/story-facts.ts';
import { buildStory, type Message } from '../../messages/story.ts';

type Shown = Pick<StoredPost, 'keys' | 'parts'>;

export interface Look {
  readonly payload: Message;
  /** How many alerts the payload shows as open. */
  readonly open: number;
  /** How many of those have ended. A route can leave out the recovery, or hold it. */
  readonly resolved: number;
  readonly acts: readonly Act[];
}

const isEnd = (part: Part): boolean => buildStory(part).alert === 'close';

/** The last word on each key. A person's link is a secret, and is left out. */
export function splitParts(message: Message): Shown['parts'] {
  const { acknowledgeUrl: _url, ...rest } = message as Message & { acknowledgeUrl?: string };
  const all = (rest.type === 'alerts.grouped' ? rest.alerts : [rest as Part]).flatMap(
    (one): Part[] =>
      one.type === 'monitoring.failing' && 'summaries' in one ? splitBySubject(one) : [one],
  );
  return Object.fromEntries(
    all.flatMap((part) => {
      const { alert, keys } = buildStory(part);
      // An acknowledgement can end without a message, so it is read from the alert.
      return alert === 'open' || alert === 'close' ? keys.map((key) => [key, part] as const) : [];
    }),
  );
}

export const listEndedKeys = (parts: Shown['parts']): string[] =>
  Object.entries(parts).flatMap(([key, part]) => (isEnd(part) ? key : []));

/** Without `alerts`, it is the message as it was sent. */
export function findLook(
  { keys, parts }: Shown,
  alerts: readonly Alert[],
  acts: Look['acts'],
): Look {
  const byKey = new Map(alerts.map((alert) => [alert.facts.key, alert]));
  const distinct = new Map(keys.map((key) => [JSON.stringify(parts[key]), key]));
  const lines = [...distinct.values()].flatMap((key) => {
    const part = parts[key];
    return part === undefined ? [] : { part, isOver: isEnd(part), alert: byKey.get(key) };
  });
  const open = lines.filter(({ isOver }) => !isOver);
  // Notices are joined into one sentence, which cannot say both that they last and that they are over.
  const shown = open.length > 0 && lines.every(({ part }) => 'topic' in part) ? open : lines;
  const news = shown.map(({ part, isOver, alert }) =>
    isOver || alert === undefined ? part : withAck(part, alert),
  );
  const atMs = news.reduce((ms, { at }) => Math.max(ms, Date.parse(at)), 0);
  return {
    payload: groupMessages(news, atMs),
    open: open.length,
    resolved: open.filter(({ alert }) => alert !== undefined && !isOpen(alert)).length,
    acts,
  };
}

function withAck(part: Part, { ack }: Alert): Part {
  const { acknowledged: _former, ...rest } = part as Part & { acknowledged?: unknown };
  return (ack === null ? rest : { ...rest, acknowledged: ack }) as Part;
}

export const digestLook = ({ payload, resolved, acts }: Look): string =>
  digestOfState([JSON.stringify(buildStory(payload)), resolved, acts]);

/** Says what has ended without a message. Only a recovery knows whether the monitor is up, so this is never green. */
export function markResolved(story: Story, { open, resolved }: Look): Story {
  if (resolved === 0) return story;
  if (resolved < open)
    return { ...story, facts: [fact('Resolved', `${resolved} of these alerts`), ...story.facts] };
  return {
    ...story,
    title: `Resolved: ${story.title}`,
    alert: 'close',
    isStillFailing: true,
    severity: 'info',
    links: pagesIn(story.links),
  };
}
