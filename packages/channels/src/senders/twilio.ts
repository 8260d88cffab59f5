/** Twilio: a text message (Messages) or a call (Calls) to each number. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Arrival, Attempt, Deliver, Receipt } from '../channel.ts';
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
import { cut, oneLine, plainUrl, escapeHtml } from '../text.ts';

const API = 'https://api.twilio.com';
/** 1600 characters are billed as ten SMS, so keep it short. */
const MAX = { title: 300, titles: 600, url: 150 };

/**
 * Permanent errors: invalid number, unreachable, unsubscribed, not a mobile number
 * (https://www.twilio.com/docs/api/errors). A country that the account has not enabled can be fixed.
 */
const UNREACHABLE: readonly number[] = [21_211, 21_214, 21_610, 21_614];
const MAX_ANSWER_BYTES = 16_384;

/** The statuses of messages and calls; all others are on the way. */
const STATES: Readonly<Record<string, Arrival['state']>> = {
  delivered: 'arrived',
  read: 'arrived',
  'in-progress': 'arrived',
  completed: 'arrived',
  // Final if the carrier sends no receipts.
  sent: 'unknown',
  undelivered: 'lost',
  failed: 'lost',
  canceled: 'lost',
  busy: 'lost',
  'no-answer': 'lost',
};

export const deliverTwilio: Deliver<'twilio'> = async (channel, message, attempt) => {
  const { story, recipients } = message;
  const isCall = channel.by === 'call';
  if (isCall && (story.alert === 'close' || story.alert === 'acknowledge')) return { ok: true };
  const { base, authorization } = resourceOf(channel);
  const content = isCall ? { Twiml: spoken(story) } : { Body: written(story) };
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
  const numbers = channel.to.map((name) => ({ name }));
  const delivery = await sendToEach(numbers, recipients, send);
  return receipts.length === 0 ? delivery : { ...delivery, receipts };
};

/** Throws if Twilio does not answer. */
export async function askTwilio(
  channel: OpenedChannel<'twilio'>,
  { reference }: Receipt,
  { client, signal }: Pick<Attempt, 'client' | 'signal'>,
): Promise<Arrival> {
  const { base, authorization } = resourceOf(channel);
  const headers = { authorization };
  const reply = await client.request(`${base}/${reference}.json`, { headers, signal });
  const { status, error_code: code } = parseObject(String(await reply.start(MAX_ANSWER_BYTES)));
  if (!reply.ok || typeof status !== 'string') throw new Error(`HTTP ${reply.status}`);
  const why = typeof code === 'number' ? `, see https://www.twilio.com/docs/errors/${code}` : '';
  const unconfirmed = status === 'sent' ? ', but the carrier does not confirm it' : '';
  return { state: STATES[status] ?? 'queued', detail: `Twilio says ${status}${unconfirmed}${why}` };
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
  return from.startsWith('MG') ? { MessagingServiceSid: from } : { From: from };
}

/** A group names each alert that fits, and counts the rest. */
function listTitles({ title, otherTitles = [] }: Story): string[] {
  const lines = [cut(oneLine(title), MAX.title)];
  for (const [listed, other] of otherTitles.entries()) {
    if (lines.join().length + other.length > MAX.titles)
      return [...lines, `and ${otherTitles.length - listed} more`];
    lines.push(oneLine(other));
  }
  return lines;
}

function written(story: Story): string {
  const title = listTitles(story).join('\n');
  const [first] = story.links;
  const url = first === undefined ? '' : plainUrl(first.url);
  return url === '' || url.length > MAX.url ? title : `${title}\n${url}`;
}

/** Spoken twice: someone just woken misses the beginning. */
function spoken(story: Story): string {
  const words = escapeHtml(listTitles(story).join('. '));
  return `<Response><Say loop="2">TrustMonitor. ${words}.</Say></Response>`;
}

function judge({ text }: Answer): Judgement {
  const code = Number(/"code"\s*:\s*(\d+)/.exec(text)?.[1]);
  return UNREACHABLE.includes(code) ? { retry: 'never' } : null;
}
