/** Pushover: https://pushover.net/api. */
import { createHash } from 'node:crypto';
import { isWorse } from '@trustmonitor/alerting';
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Answer, Attempt, Deliver, Outgoing, Question } from '../channel.ts';
import type { Story } from '../story.ts';
import { PICTURE } from '../picture.ts';
import { FORM, formOf, parseObject, postAll, under, type Post } from '../post.ts';
import { cut, linesOf, oneLine, plainUrl } from '../text.ts';

const API = 'https://api.pushover.net';
const MAX = { title: 250, message: 1_024, url: 512 };
/** An emergency repeats every minute until it is confirmed, for at most three hours. */
const EMERGENCY = { priority: '2', retry: '60', expire: '10800' };

const MAX_ANSWER_BYTES = 16_384;

export const deliverPushover: Deliver<'pushover'> = async (channel, message, attempt) => {
  const api = channel.apiUrl ?? API;
  const questions: Question[] = [];
  const request: Post = {
    url: under(api, '/1/messages.json'),
    body: bodyOf(message, channel),
    headers: FORM,
    judge({ text }) {
      // Only an emergency has a receipt, and a button.
      const { receipt } = parseObject(text);
      if (message.answers !== undefined && typeof receipt === 'string' && /^\w{30}$/.test(receipt))
        questions.push({ recipient: 'Pushover', reference: receipt });
      return null;
    },
  };
  const delivery = await postAll([...silencersOf(message.story, channel, api), request], attempt);
  return questions.length === 0 ? delivery : { ...delivery, questions };
};

/** https://pushover.net/api/receipts. Throws if Pushover does not answer. */
export async function askPushover(
  { apiUrl = API, token }: OpenedChannel<'pushover'>,
  { reference }: Question,
  { client, signal }: Pick<Attempt, 'client' | 'signal'>,
): Promise<Answer> {
  const url = under(apiUrl, `/1/receipts/${reference}.json?${formOf({ token })}`);
  const reply = await client.request(url, { signal });
  const { acknowledged, expired } = parseObject(String(await reply.start(MAX_ANSWER_BYTES)));
  // Pushover blocks an address that keeps sending what it refuses.
  if (reply.status >= 400 && reply.status < 500 && reply.status !== 429) return 'over';
  if (!reply.ok) throw new Error(`HTTP ${reply.status}`);
  if (acknowledged === 1) return 'acknowledge';
  return expired === 1 ? 'over' : 'none yet';
}

/** Cancels emergency repeats once the alert is resolved or acknowledged. */
function silencersOf(story: Story, channel: OpenedChannel<'pushover'>, api: string): Post[] {
  const isQuiet = story.alert === 'close' || story.alert === 'acknowledge';
  if (channel.critical !== 'emergency' || !isQuiet) return [];
  return story.keys.map((key) => ({
    url: under(api, `/1/receipts/cancel_by_tag/${tagOf(key)}.json`),
    body: formOf({ token: channel.token }),
    headers: FORM,
    isIdempotent: true,
  }));
}

function bodyOf({ story, picture, answers }: Outgoing, channel: OpenedChannel<'pushover'>): string {
  // Pushover rejects longer URLs. The link is also in the text.
  const link = story.links.find(({ url }) => plainUrl(url).length <= MAX.url);
  return formOf({
    token: channel.token,
    user: channel.user,
    title: cut(oneLine(story.title), MAX.title),
    message: cut(linesOf(story).join('\n') || oneLine(story.title), MAX.message),
    timestamp: String(Math.floor(Date.parse(story.at) / 1_000)),
    ...(link === undefined ? {} : { url: plainUrl(link.url), url_title: link.label }),
    ...(channel.device === undefined ? {} : { device: channel.device }),
    ...priorityOf(story, channel, answers?.url ?? null),
    ...(picture && {
      attachment_base64: picture.toString('base64'),
      attachment_type: PICTURE.type,
    }),
  });
}

function priorityOf(
  { alert, severity, keys }: Story,
  { critical = 'high' }: OpenedChannel<'pushover'>,
  callback: string | null,
): Readonly<Record<string, string>> {
  if (alert !== 'open' || isWorse('error', severity)) return { priority: '0' };
  // An `error` pages too, so it passes the phone's quiet hours.
  if (severity === 'error' || critical === 'high') return { priority: '1' };
  return { ...EMERGENCY, tags: keys.map(tagOf).join(','), ...(callback !== null && { callback }) };
}

/** Hashed because a key may contain characters that a tag cannot. */
function tagOf(key: string): string {
  return createHash('sha256').update(key).digest('hex').slice(0, 20);
}
