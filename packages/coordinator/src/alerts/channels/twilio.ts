/** Twilio: a text message (Messages) or a call (Calls) to each number. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Deliver } from './channel.ts';
import { sendToEach } from './each.ts';
import type { Story } from './facts.ts';
import { FORM, formOf, post, under, basicAuth, type Answer, type Judgement } from './post.ts';
import { cut, oneLine, plainUrl, escapeHtml } from './text.ts';

const API = 'https://api.twilio.com';
/** 1600 characters are billed as ten SMS, so keep it short. */
const MAX = { text: 300, spoken: 500, url: 150 };

/**
 * Permanent errors: invalid number, country not enabled, unsubscribed, not a mobile number
 * (https://www.twilio.com/docs/api/errors).
 */
const UNREACHABLE: readonly number[] = [21_211, 21_214, 21_215, 21_408, 21_610, 21_614];

export const deliverTwilio: Deliver<'twilio'> = async (channel, message, signal) => {
  const { story, recipients } = message;
  const isCall = channel.by === 'call';
  if (isCall && (story.alert === 'close' || story.alert === 'acknowledge')) return { ok: true };
  const { accountSid, apiKeySid = accountSid, authToken, apiUrl = API } = channel;
  const resource = isCall ? 'Calls' : 'Messages';
  const url = under(apiUrl, `/2010-04-01/Accounts/${accountSid}/${resource}.json`);
  const headers = { ...FORM, authorization: basicAuth(apiKeySid, authToken) };
  const content = isCall ? { Twiml: spoken(story) } : { Body: written(story) };
  return sendToEach(
    channel.to.map((name) => ({ name })),
    recipients,
    ({ name: To }) =>
      post({ url, headers, judge, body: formOf({ To, ...senderOf(channel), ...content }) }, signal),
  );
};

function senderOf({ from }: OpenedChannel<'twilio'>): Record<string, string> {
  return from.startsWith('MG') ? { MessagingServiceSid: from } : { From: from };
}

function written(story: Story): string {
  const title = cut(oneLine(story.title), MAX.text);
  const [first] = story.links;
  const url = first === undefined ? '' : plainUrl(first.url);
  return url === '' || url.length > MAX.url ? title : `${title}\n${url}`;
}

/** Spoken twice: someone just woken misses the beginning. */
function spoken({ title }: Story): string {
  const words = escapeHtml(cut(oneLine(title), MAX.spoken));
  return `<Response><Say loop="2">TrustMonitor. ${words}.</Say></Response>`;
}

function judge({ text }: Answer): Judgement {
  const code = Number(/"code"\s*:\s*(\d+)/.exec(text)?.[1]);
  return UNREACHABLE.includes(code) ? { retry: 'never' } : null;
}
