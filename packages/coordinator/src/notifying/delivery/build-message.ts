/** Builds what a channel is sent: the part of a message that its reader may see now, and the ways to answer it. */
import { confineChannel, channelKindOf } from '@trustmonitor/protocol';
import { isUnrecordedPage } from '../../messages/kinds/notice.ts';
import { asksForAnswer, isAcknowledgeable } from '../../messages/message.ts';
import type { Message as Payload } from '../../messages/story.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import { Reach, reachOf } from '../../platform/teams/index.ts';
import type { ClaimedRow } from '../../recipients/channels/outbox-table.ts';
import type { Message } from '../../recipients/channels/registry.ts';
import type { Addressee } from './addressee.ts';
import { writeAnswerWays } from './answer-ways.ts';
import { draftChatMessage, type ChatDraft } from './chat-thread.ts';
import type { Directory } from './directory.ts';
import { listOwedAlerts } from './enqueue.ts';
import { markOvertaken } from './late-message.ts';
import { limitedMessage } from './limited-message.ts';
import type { OutboxStore } from './outbox-store.ts';
import { personalMessage, writeAckUrl } from './personal-message.ts';
import { spareAcknowledger } from './spare-acknowledger.ts';
import { alertsAsSeen, teamMessage } from './team-message.ts';

export interface BuilderDeps {
  readonly store: OutboxStore;
  readonly directory: Directory;
  readonly secretBox: SecretBox;
  readonly clock: Clock;
  readonly apiUrl: string;
}

export interface Built {
  readonly stored: StoredChannel;
  readonly message: Message;
  readonly chat: ChatDraft | undefined;
}

/** `news`: what is still owed of the row. Null if its reader may see nothing of that. */
export async function buildMessage(
  deps: BuilderDeps,
  row: ClaimedRow,
  addressee: Addressee,
  news: Payload,
): Promise<Built | null> {
  const { store, directory, clock } = deps;
  const { stored, person } = addressee;
  const { id, createdAt, hasClosed } = row;
  const marked = await markOvertaken(store, { ...row, payload: news }, clock());
  const seen = await fitToReader(deps, row.channel, addressee, marked);
  if (seen === null) return null;
  const isAsking = await mayAnswer(directory, addressee, seen);
  const url = writeAckUrl(deps, id);
  const payload = isAsking ? addLinks(seen, row, addressee, url) : seen;
  const recipients = row.recipients ?? spareAcknowledger(addressee, payload);
  const answers = isAsking && (await writeAnswerWays(deps, row, stored.definition));
  const chat = await draftChatMessage(deps, row, addressee, payload);
  const isConsoleAway = directory.isConsoleAway || isUnrecordedPage(seen);
  const message = {
    id,
    createdAt,
    payload,
    picture: await findPicture(directory, payload, row.attempts),
    hasClosed,
    ...(recipients !== null && { recipients }),
    ...chat?.fields,
    ...(answers && { answers }),
    ...(isAsking && person === null && { ackPageUrl: url, isConsoleAway }),
  };
  return { stored, chat, message };
}

async function fitToReader(
  { directory, apiUrl }: BuilderDeps,
  channel: string,
  { stored, person }: Addressee,
  payload: Payload,
): Promise<Payload | null> {
  if (person !== null) return personalMessage(directory, payload, person, apiUrl);
  const [only, reach] = [confineChannel(stored.definition), await directory.findReach(channel)];
  return only
    ? limitedMessage(directory, payload, only, reach)
    : teamMessage(directory, payload, reach, apiUrl);
}

/** Whether the message, as its reader sees it, asks them for an answer that they may give. */
async function mayAnswer(
  directory: Directory,
  { stored, person }: Addressee,
  seen: Payload,
): Promise<boolean> {
  const reach = person === null ? Reach.ALL : reachOf(person.token, 'incidents:write');
  if (reach === null || stored.definition.only !== undefined) return false;
  if (!isUnrecordedPage(seen)) {
    const alerts = await alertsAsSeen(directory, seen, reach);
    return alerts.some(({ alert, isOwn }) => isOwn && isAcknowledgeable(alert));
  }
  const among = reach.isLimited ? await directory.listMonitors(reach) : seen.subjects;
  return asksForAnswer(seen) && seen.subjects.some((id) => among.includes(id));
}

/** A person gets their own link. An unrecorded outage has no incident by which a program could acknowledge it. */
function addLinks(
  seen: Payload,
  { owed }: ClaimedRow,
  { stored, person }: Addressee,
  url: string,
): Payload {
  const own = { ...seen, ...(person && { acknowledgeUrl: url }) };
  if (!isUnrecordedPage(seen)) return own;
  const outages = listOwedAlerts(owed, seen).map(({ key }, i) => ({
    id: key,
    monitor: seen.subjects[i],
  }));
  // For other channels, the wording reads `outages` as they were queued.
  const isNamed = owed !== null && channelKindOf(stored.definition.type).traits.isProgram;
  const fields: object = {
    ...(isNamed && { outages }),
    links: { ...seen.links, acknowledge: url },
  };
  return { ...own, ...fields };
}

/** Only at the first attempt: a receiver that refuses the picture must still get the alert. */
function findPicture(directory: Directory, payload: Payload, attempts: number) {
  const isFirstNews = payload.type === 'incident.opened' || payload.type === 'incident.escalated';
  return isFirstNews && attempts === 1 ? directory.loadPicture(payload.incident) : undefined;
}
