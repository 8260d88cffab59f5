/** A Slack app: Block Kit, sent by the Web API with a bot token. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Attempt, Button, Deliver, Delivery, Outgoing } from '../channel.ts';
import { pick, pickText } from '../pick.ts';
import { listMentions } from '../mentions.ts';
import { parseObject, post, under, type Answer, type Judgement } from '../post.ts';
import { isWholeChannel, writeSlackMessage } from './slack.ts';

export const SLACK_API = 'https://slack.com/api';
/** The response repeats the message. */
const MAX_ANSWER_BYTES = 1_048_576;

/** The errors of https://docs.slack.dev/reference/methods/chat.postMessage and `chat.update`. */
const TEMPORARY =
  /^(?:rate_?limited|(?:internal|fatal)_error|service_unavailable|request_timeout)$/;
const NOT_EDITABLE = /^(?:message_not_found|cant_update_message|edit_window_closed)$/;
const NO_THREAD = /thread|^cannot_reply_to_message$/;
const ADVICE = new Map([
  ['not_in_channel', 'invite the app to the channel'],
  ['channel_not_found', 'check channelId, and invite the app to a private channel'],
  ['missing_scope', 'give the app the scope chat:write, and install it again'],
  ['invalid_auth', 'check botToken'],
]);

export const deliverSlackApp: Deliver<'slackapp'> = async (channel, message, attempt) => {
  const { story, replaces } = message;
  if (replaces !== undefined) {
    // Unlike a new message, an edit would have its text parsed as if a person had typed it.
    const edit = { channel: replaces.chat, ts: replaces.id, parse: 'none' };
    const fields = { ...edit, ...writeContent(message, []) };
    return (await callSlack(channel, 'chat.update', fields, attempt)).delivery;
  }
  const mentions = listMentions(channel, message);
  const content = writeContent(message, mentions);
  // In a thread, Slack notifies nobody of a mention of the whole channel.
  const thread = mentions.some(isWholeChannel) ? undefined : message.thread;
  const send = (place: object) => {
    const fields = { channel: channel.channelId, unfurl_links: false, unfurl_media: false };
    return callSlack(channel, 'chat.postMessage', { ...fields, ...content, ...place }, attempt);
  };
  // Only its followers see a thread, so what makes a sound elsewhere is shown in the channel too.
  const isLoud = story.isQuiet !== true && story.alert !== 'acknowledge';
  let sent = await send(thread ? { thread_ts: thread.id, reply_broadcast: isLoud } : {});
  const isRefused = thread !== undefined && NO_THREAD.test(pickText(sent.response, 'error'));
  if (isRefused) sent = await send({});
  const { delivery, response } = sent;
  const [chat, id] = [pickText(response, 'channel'), pickText(response, 'ts')];
  if (!delivery.ok || id === '') return delivery;
  // If the first message was deleted, Slack posts to the channel without a word. Only the repeated message shows it.
  const isOutside =
    pick(response, 'message') !== undefined && !pick(response, 'message', 'thread_ts');
  const isReply = thread !== undefined && !isRefused && !isOutside;
  return { ...delivery, post: { chat, id, isReply } };
};

function writeContent({ story, buttons = [] }: Outgoing, mentions: readonly string[]): object {
  const { text, blocks } = writeSlackMessage(story, mentions);
  const actions = { type: 'actions', elements: buttons.map(writeButton) };
  return { text, blocks: buttons.length === 0 ? blocks : [...blocks, actions] };
}

const writeButton = ({ label, value }: Button): object => ({
  type: 'button',
  action_id: label,
  text: { type: 'plain_text', text: label, emoji: false },
  value,
});

/** Slack reports most errors with status 200. */
async function callSlack(
  { apiUrl = SLACK_API, botToken }: OpenedChannel<'slackapp'>,
  method: string,
  body: object,
  attempt: Attempt,
): Promise<{ delivery: Delivery; response: unknown }> {
  let response: unknown;
  const judge = ({ status, text }: Answer): Judgement => {
    response = parseObject(text);
    if (status >= 300 || pick(response, 'ok') === true) return null;
    const code = pickText(response, 'error') || 'no response of its API; check apiUrl';
    const advice = ADVICE.get(code);
    return {
      retry: TEMPORARY.test(code) ? 'soon' : NOT_EDITABLE.test(code) ? 'never' : 'slowly',
      error: `Slack refused ${method}: ${code}${advice === undefined ? '' : `; ${advice}`}`,
    };
  };
  const headers = {
    authorization: `Bearer ${botToken}`,
    'content-type': 'application/json; charset=utf-8',
  };
  const url = under(apiUrl, `/${method}`);
  const request = { url, headers, body, judge, maxAnswerBytes: MAX_ANSWER_BYTES };
  const delivery = await post(request, attempt);
  return { delivery, response };
}
