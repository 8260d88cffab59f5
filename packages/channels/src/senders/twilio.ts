/** Twilio: a text message (Messages) or a call (Calls) to each number. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import {
  failedDelivery,
  type Act,
  type AnswerWays,
  type Arrival,
  type Attempt,
  type Deliver,
  type Delivery,
  type Question,
  type Receipt,
} from '../channel.ts';
import { sendToEach } from '../each-recipient.ts';
import type { Story } from '../story.ts';
import {
  FORM,
  formOf,
  parseObject,
  post,
  under,
  basicAuth,
  type Answer,
  type Judgement,
} from '../post.ts';
import { cut, oneLine, plainUrl } from '../text.ts';
import {
  readReply,
  writeKeyPrompt,
  writeLastWords,
  writeReplyPrompt,
  writeTestPrompt,
} from './twilio-answers.ts';

const API = 'https://api.twilio.com';
const MESSAGING_SERVICE = /^MG[0-9a-f]{32}$/;
/** 1600 characters are billed as ten SMS, so keep it short. */
const MAX = { title: 300, titles: 600, url: 150 };

/**
 * Permanent errors: invalid number, unreachable, unsubscribed, not a mobile number
 * (https://www.twilio.com/docs/api/errors). A country that the account has not enabled can be fixed.
 */
const UNREACHABLE: readonly number[] = [21_211, 21_214, 21_610, 21_614];
const MAX_ANSWER_BYTES = 262_144;
/** Allows for the difference between Twilio's clock and ours. */
const SKEW_MS = 60_000;

const ONLY_CARRIES =
  'it has no number in `to`, and only carries personal SMS and calls; test one of those instead';

/** The statuses of messages and calls; all others are on the way. */
const STATES: Readonly<Record<string, Arrival['state']>> = {
  delivered: 'arrived',
  read: 'arrived',
  completed: 'arrived',
  // Final if the carrier sends no receipts.
  sent: 'unknown',
  undelivered: 'lost',
  failed: 'lost',
  canceled: 'lost',
  busy: 'unanswered',
  'no-answer': 'unanswered',
};

export const deliverTwilio: Deliver<'twilio'> = async (channel, message, attempt) => {
  const { story, recipients, answers } = message;
  const { to = [] } = channel;
  if (to.length === 0) return failedDelivery('never', ONLY_CARRIES);
  const isCall = channel.by === 'call';
  if (isCall && (story.alert === 'close' || story.alert === 'acknowledge')) return { ok: true };
  const { base, authorization } = resourceOf(channel);
  // Nobody can reply to a sender name.
  const code =
    !isCall && (channel.from.startsWith('+') || MESSAGING_SERVICE.test(channel.from))
      ? answers?.code
      : undefined;
  const content = isCall
    ? { Twiml: spoken(story, answers, attempt.fromName), MachineDetection: 'Enable' }
    : { Body: written(story, code) };
  const receipts: Receipt[] = [];
  const send = ({ name: recipient }: { name: string }) => {
    const body = formOf({ To: recipient, ...senderOf(channel), ...content });
    const keepReceipt = (answer: Answer): Judgement => {
      const { sid } = parseObject(answer.text);
      if (typeof sid === 'string' && /^\w{34}$/.test(sid))
        receipts.push({ recipient, reference: sid });
      return judge(answer);
    };
    const headers = { ...FORM, authorization };
    return post({ url: `${base}.json`, headers, judge: keepReceipt, body }, attempt);
  };
  const numbers = to.map((name) => ({ name }));
  const delivery = await sendToEach(numbers, recipients, send);
  if (receipts.length === 0) return delivery;
  if (code === undefined) return { ...delivery, receipts };
  const questions = receipts.map(({ recipient }) => ({ recipient, reference: code }));
  return { ...delivery, receipts, questions };
};

type Asking = Pick<Attempt, 'client' | 'signal'>;

/** `path` follows that of the channel's calls or messages. Throws unless Twilio answers. */
async function read(channel: OpenedChannel<'twilio'>, path: string, { client, signal }: Asking) {
  const { base, authorization } = resourceOf(channel);
  const reply = await client.request(base + path, { headers: { authorization }, signal });
  const found = parseObject(String(await reply.start(MAX_ANSWER_BYTES)));
  if (!reply.ok) throw new Error(`HTTP ${reply.status}`);
  return found;
}

/** Throws if Twilio does not answer. */
export async function askTwilio(
  channel: OpenedChannel<'twilio'>,
  { reference }: Receipt,
  asking: Asking,
): Promise<Arrival> {
  const {
    status,
    error_code: code,
    answered_by: by,
  } = await read(channel, `/${reference}.json`, asking);
  if (typeof status !== 'string') throw new Error('the response has no status');
  if (status === 'completed' && /^(?:machine|fax)/.test(String(by))) {
    return { state: 'unanswered', detail: `a mailbox took the call (Twilio says ${String(by)})` };
  }
  const why = typeof code === 'number' ? `, see https://www.twilio.com/docs/errors/${code}` : '';
  const unconfirmed = status === 'sent' ? ', but the carrier does not confirm it' : '';
  return { state: STATES[status] ?? 'queued', detail: `Twilio says ${status}${unconfirmed}${why}` };
}

/** Reads the account's log, so the number needs no webhook, and this server no public address. */
export async function askTwilioForReply(
  channel: OpenedChannel<'twilio'>,
  { recipient, reference: code, sinceMs }: Question & { readonly sinceMs: number },
  asking: Asking,
): Promise<Act | 'none yet'> {
  const query = formOf({ From: recipient, PageSize: '50' });
  const { messages } = await read({ ...channel, by: 'sms' }, `.json?${query}`, asking);
  if (!Array.isArray(messages)) throw new Error('the response lists no messages');
  // The newest comes first.
  const acts = (messages as Readonly<Record<string, unknown>>[])
    .filter(({ direction, from }) => direction === 'inbound' && from === recipient)
    .filter(({ date_created: at }) => Date.parse(String(at)) >= sinceMs - SKEW_MS)
    .map(({ body }) => readReply(String(body), code));
  return acts.find((act) => act !== null) ?? 'none yet';
}

export function textBack(
  channel: OpenedChannel<'twilio'>,
  to: string,
  text: string,
  attempt: Attempt,
): Promise<Delivery> {
  const { base, authorization } = resourceOf({ ...channel, by: 'sms' });
  const body = formOf({ To: to, ...senderOf(channel), Body: text });
  return post({ url: `${base}.json`, headers: { ...FORM, authorization }, body }, attempt);
}

function resourceOf(channel: OpenedChannel<'twilio'>) {
  const { accountSid, apiKeySid = accountSid, authToken, apiUrl = API } = channel;
  const resource = channel.by === 'call' ? 'Calls' : 'Messages';
  return {
    base: under(apiUrl, `/2010-04-01/Accounts/${accountSid}/${resource}`),
    authorization: basicAuth(apiKeySid, authToken),
  };
}

function senderOf({ from }: OpenedChannel<'twilio'>): Record<string, string> {
  return MESSAGING_SERVICE.test(from) ? { MessagingServiceSid: from } : { From: from };
}

/** A group names each alert that fits, and counts the rest. */
function listTitles(title: string, otherTitles: readonly string[] = []): string[] {
  const lines = [cut(oneLine(title), MAX.title)];
  for (const [listed, other] of otherTitles.entries()) {
    if (lines.join().length + other.length > MAX.titles)
      return [...lines, `and ${otherTitles.length - listed} more`];
    lines.push(oneLine(other));
  }
  return lines;
}

function written(story: Story, code: string | undefined): string {
  const prompt =
    code === undefined
      ? []
      : [(story.alert === 'pulse' ? writeTestPrompt : writeReplyPrompt)(code)];
  const title = [...listTitles(story.title, story.otherTitles), ...prompt].join('\n');
  const [first] = story.links;
  const url = first === undefined ? '' : plainUrl(first.url);
  return url === '' || url.length > MAX.url ? title : `${title}\n${url}`;
}

function spoken(story: Story, answers: AnswerWays | undefined, sender = 'TrustMonitor'): string {
  const words = `${sender}. ${listTitles(story.title, story.waitingTitles).join('. ')}.`;
  if (answers === undefined) return writeLastWords(words, 2);
  if (answers.url !== null) return writeKeyPrompt(words, answers.url);
  return writeLastWords(`${words} This server cannot take keys. Acknowledge in the console.`, 2);
}

function judge({ text }: Answer): Judgement {
  const code = Number(/"code"\s*:\s*(\d+)/.exec(text)?.[1]);
  return UNREACHABLE.includes(code) ? { retry: 'never' } : null;
}
