/** Gives a chat message its thread and its buttons, and keeps what later edits need. */
import { isInteractive, type Act, type SentPost } from '@trustmonitor/channels';
import type { Channel } from '@trustmonitor/protocol';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  insertPost,
  mergeParts,
  type ChatPlace,
} from '../../recipients/channels/chat-posts-table.ts';
import { readChannelId } from '../../recipients/channels/former-table.ts';
import type { OutboxRow } from '../../recipients/channels/outbox-table.ts';
import type { Message as Sendable } from '../../recipients/channels/registry.ts';
import type { GroupFields } from '../../messages/group-words.ts';
import { tellEach, type Message } from '../../messages/story.ts';
import type { Addressee } from './addressee.ts';
import { listActs, writeButtons } from './chat-buttons.ts';
import { digestLook, findLook, listEndedKeys, splitParts } from './chat-look.ts';
import type { Directory } from './directory.ts';

interface Deps {
  readonly directory: Directory;
  readonly secretBox: SecretBox;
  readonly clock: () => number;
}

export interface ChatDraft {
  readonly fields: Pick<Sendable, 'buttons' | 'thread'>;
  readonly at: ChatPlace;
  readonly payload: Message;
  readonly acts: readonly Act[];
  readonly watched: readonly string[];
}

export function namePlace(channel: Channel): string {
  if (channel.type === 'telegram') return `${channel.chatId} ${channel.threadId ?? ''}`;
  return channel.type === 'slackapp' ? channel.channelId : '';
}

/** `payload`: as the channel gets it. Undefined for a channel without threads. */
export async function draftChatMessage(
  deps: Deps,
  row: OutboxRow,
  addressee: Addressee,
  payload: Message,
): Promise<ChatDraft | undefined> {
  const { definition } = addressee.stored;
  if (!isInteractive(definition)) return undefined;
  const at = { channel: readChannelId(row.channel), place: namePlace(definition) };
  const first = await findFirstPost(deps.directory, at, payload);
  const alerts = await deps.directory.loadAnswerable(row, addressee);
  const acts = listActs(definition, alerts, deps.clock());
  const buttons = writeButtons(deps.secretBox, row.id, acts);
  const fields = { buttons, ...(first && { thread: first.reference }) };
  return { fields, at, payload, acts, watched: alerts.map(({ facts }) => facts.key) };
}

/** The message that told of all of these alerts, or of their group. News for several threads goes to the channel. */
async function findFirstPost(directory: Directory, at: ChatPlace, payload: Message) {
  const news = tellEach(payload).map(({ message, story: { keys, alert } }) => ({
    keys,
    alert,
    // A group has the id of its first incident.
    group: (message as GroupFields).group?.id ?? '',
  }));
  const names = news.flatMap(({ keys, group }) => [...keys, group]);
  return (await directory.listFirstPosts(at, names)).find((post) =>
    news.every(
      ({ keys, alert, group }) =>
        post.keys.includes(group) ||
        ((alert === 'close' || !post.isSettled) &&
          keys.every((key) => post.openKeys.includes(key))),
    ),
  );
}

/** Can be repeated. One that is no reply begins a thread; the former first message is edited until the service refuses. */
export async function recordChatMessage(
  db: Queryable,
  message: string,
  { at, payload, acts, watched }: ChatDraft,
  { isReply, ...reference }: SentPost,
): Promise<void> {
  const parts = splitParts(payload);
  const [keys, ended] = [Object.keys(parts), listEndedKeys(parts)];
  if (keys.length > 0) await mergeParts(db, at, parts, ended);
  const open = keys.filter((key) => !ended.includes(key));
  if (open.length === 0 || (isReply && acts.length === 0)) return;
  const look = digestLook(findLook({ keys, parts }, [], acts));
  const post = { ...at, message, reference, keys, parts, look, isFirst: !isReply };
  await insertPost(db, { ...post, watched: [...new Set([...keys, ...watched])] }, open);
}
