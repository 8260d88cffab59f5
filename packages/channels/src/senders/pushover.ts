/**
 * Pushover: https://pushover.net/api.
 *
 * An emergency rings until its receipt is cancelled, which the coordinator does when none of its alerts needs an answer.
 * That needs the database. So an emergency of a single alert is also tagged, and that alert's end cancels it.
 */
import { hash } from 'node:crypto';
import { isWorse } from '@trustmonitor/alerting';
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Answer, Attempt, Deliver, Outgoing, Question } from '../channel.ts';
import type { Story } from '../story.ts';
import { PICTURE } from '../picture.ts';
import { FORM, formOf, parseObject, postAll, under, type Post } from '../post.ts';
import { cut, linesOf, oneLine, plainUrl } from '../text.ts';
import { inTurn } from './pushover-turns.ts';

const API = 'https://api.pushover.net';
const MAX = { title: 250, message: 1_024, url: 512 };
const MIN_OWN_TEXT = 300;
/** An emergency repeats every minute until it is confirmed. Pushover ends it after 50 repeats. */
const EMERGENCY = { priority: '2', retry: '60', expire: '3000' };

const NO_DEVICE =
  'the Pushover account has no active device. Sign in to its app, or enable a device at pushover.net';

const MAX_ANSWER_BYTES = 16_384;

type Asking = Pick<Attempt, 'client' | 'signal'>;

export const deliverPushover: Deliver<'pushover'> = async (channel, message, attempt) => {
  const api = channel.apiUrl ?? API;
  const questions: Question[] = [];
  const request: Post = {
    url: under(api, '/1/messages.json'),
    body: bodyOf(message, channel),
    headers: FORM,
    judge({ text }) {
      const { receipt, info } = parseObject(text);
      // Its status is 200 all the same.
      if (typeof info === 'string' && /no active devices/i.test(info))
        return { retry: 'slowly', error: NO_DEVICE };
      // Only an emergency has a receipt, and a button.
      if (typeof receipt === 'string' && /^\w{30}$/.test(receipt))
        questions.push({ recipient: 'Pushover', reference: receipt });
      return null;
    },
  };
  const posts = [...silencersOf(message.story, channel, api), request];
  const turn = { api, isPoll: false, signal: attempt.signal };
  const delivery = await inTurn(turn, () => postAll(posts, attempt));
  return questions.length === 0 ? delivery : { ...delivery, questions };
};

/** https://pushover.net/api/receipts. Throws if Pushover does not answer. */
export async function askPushover(
  { apiUrl = API, token }: OpenedChannel<'pushover'>,
  { reference }: Question,
  asking: Asking,
): Promise<Answer> {
  const found = await callReceipts(apiUrl, `${reference}.json?${formOf({ token })}`, asking);
  if (found === null) return 'over';
  if (found['acknowledged'] === 1) return 'acknowledge';
  return found['expired'] === 1 ? 'expired' : 'none yet';
}

/** Throws if Pushover does not answer. */
export async function cancelPushover(
  { apiUrl = API, token }: OpenedChannel<'pushover'>,
  { reference }: Question,
  asking: Asking,
): Promise<void> {
  await callReceipts(apiUrl, `${reference}/cancel.json`, asking, formOf({ token }));
}

/** Null for a refusal, which must not be repeated: Pushover blocks an address that keeps sending what it refuses. */
function callReceipts(api: string, path: string, { client, signal }: Asking, body?: string) {
  return inTurn({ api, isPoll: true, signal }, async () => {
    const form = body !== undefined && ({ method: 'POST', headers: FORM, body } as const);
    const reply = await client.request(under(api, `/1/receipts/${path}`), { signal, ...form });
    const found = parseObject(String(await reply.start(MAX_ANSWER_BYTES)));
    if (reply.status >= 400 && reply.status < 500 && reply.status !== 429) return null;
    if (!reply.ok) throw new Error(`HTTP ${reply.status}`);
    return found;
  });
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

function bodyOf(
  { story, stories, picture, answers }: Outgoing,
  channel: OpenedChannel<'pushover'>,
): string {
  // Pushover rejects longer URLs.
  const link = story.links.find(({ url }) => plainUrl(url).length <= MAX.url);
  return formOf({
    token: channel.token,
    user: channel.user,
    title: cut(oneLine(story.title), MAX.title),
    message: fitLines(linesOf(leaveRoom(story))) || cut(oneLine(story.title), MAX.message),
    timestamp: String(Math.floor(Date.parse(story.at) / 1_000)),
    ...(link === undefined ? {} : { url: plainUrl(link.url), url_title: link.label }),
    ...(channel.device === undefined ? {} : { device: channel.device }),
    ...priorityOf(story.alert === 'open' ? stories : [], channel, answers?.url ?? null),
    ...(picture && {
      attachment_base64: picture.toString('base64'),
      attachment_type: PICTURE.type,
    }),
  });
}

/** An own text gives way to the lines after it, down to a few sentences. */
function leaveRoom(story: Story): Story {
  if (story.ownText === undefined) return story;
  const room = MAX.message - linesOf({ ...story, ownText: '' }).join('\n').length;
  return { ...story, ownText: cut(story.ownText, Math.max(room, MIN_OWN_TEXT)) };
}

/** Half a link leads nowhere, so a line with one is kept whole or left out. */
function fitLines(lines: readonly string[]): string {
  let text = '';
  for (const line of lines) {
    const longer = text === '' ? line : `${text}\n${line}`;
    if (longer.length <= MAX.message) text = longer;
    else if (!line.includes('://')) return cut(longer, MAX.message);
  }
  return text;
}

function priorityOf(
  stories: readonly Story[],
  { critical = 'high' }: OpenedChannel<'pushover'>,
  callback: string | null,
): Readonly<Record<string, string>> {
  // Each alert counts by its last word, so that an acknowledged outage beside a warning rings nobody.
  const latest = new Map(stories.map((story) => [story.keys.join(), story]));
  const urgent = [...latest.values()].filter(
    ({ alert, severity, isQuiet }) => alert === 'open' && !isQuiet && !isWorse('error', severity),
  );
  if (urgent.length === 0) return { priority: '0' };
  // An `error` pages too, so it passes the phone's quiet hours.
  if (critical === 'high' || urgent.every(({ severity }) => severity === 'error'))
    return { priority: '1' };
  const [key, ...others] = urgent.flatMap(({ keys }) => keys);
  return {
    ...EMERGENCY,
    ...(key !== undefined && others.length === 0 && { tags: tagOf(key) }),
    ...(callback !== null && { callback }),
  };
}

/** Hashed because a key may contain characters that a tag cannot. */
function tagOf(key: string): string {
  return hash('sha256', key).slice(0, 20);
}
