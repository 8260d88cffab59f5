/** The sender of each channel type. The package's README.md has the steps for a new type. */
import type { OutboundClient } from '@trustmonitor/outbound';
import { TrustMonitorError, type ChannelType, type OpenedChannel } from '@trustmonitor/protocol';
import { deliverAlertmanager } from './senders/alertmanager.ts';
import { deliverApprise } from './senders/apprise.ts';
import type {
  Answer,
  Arrival,
  Attempt,
  Deliver,
  Delivery,
  Outgoing,
  Question,
  Receipt,
} from './channel.ts';
import { deliverDiscord } from './senders/discord.ts';
import { deliverEmail } from './senders/email.ts';
import { deliverGoogleChat } from './senders/google-chat.ts';
import { deliverGotify } from './senders/gotify.ts';
import { deliverMatrix } from './senders/matrix.ts';
import { deliverNtfy } from './senders/ntfy.ts';
import { deliverOpsgenie } from './senders/opsgenie.ts';
import { deliverPagerduty } from './senders/pagerduty.ts';
import { askPushover, cancelPushover, deliverPushover } from './senders/pushover.ts';
import { withoutSecrets } from './redact.ts';
import { deliverSlack } from './senders/slack.ts';
import { deliverSlackApp } from './senders/slack-app.ts';
import { deliverTeams } from './senders/teams.ts';
import { deliverTelegram } from './senders/telegram.ts';
import { deliverTemplate } from './senders/template.ts';
import { errorText, cut, oneLine } from './text.ts';
import { askTwilio, askTwilioForReply, deliverTwilio, textBack } from './senders/twilio.ts';
import { deliverWebPush } from './senders/web-push.ts';
import { deliverWebhook } from './senders/webhook.ts';

const MAX_ERROR = 400;

const DELIVER: { readonly [T in ChannelType]: Deliver<T> } = {
  webhook: deliverWebhook,
  slack: deliverSlack,
  slackapp: deliverSlackApp,
  pagerduty: deliverPagerduty,
  email: deliverEmail,
  telegram: deliverTelegram,
  discord: deliverDiscord,
  teams: deliverTeams,
  ntfy: deliverNtfy,
  opsgenie: deliverOpsgenie,
  alertmanager: deliverAlertmanager,
  apprise: deliverApprise,
  googlechat: deliverGoogleChat,
  gotify: deliverGotify,
  jsm: deliverOpsgenie,
  matrix: deliverMatrix,
  pushover: deliverPushover,
  template: deliverTemplate,
  twilio: deliverTwilio,
  webpush: deliverWebPush,
};

/** Delivers one message. Errors are redacted. Throws `internal` for bugs. */
export async function deliver(
  channel: OpenedChannel,
  message: Outgoing,
  attempt: Attempt,
): Promise<Delivery> {
  const send = DELIVER[channel.type] as Deliver<ChannelType>;
  try {
    const delivery = await send(channel, message, attempt);
    if (delivery.ok) return delivery;
    // Truncate after redacting: a partial secret would not be recognised.
    return { ...delivery, error: cut(withoutSecrets(delivery.error, channel), MAX_ERROR) };
  } catch (error) {
    // Runtime errors may carry secrets in their properties, so only their text is logged.
    const words = error instanceof Error ? (error.stack ?? error.message) : String(error);
    throw new TrustMonitorError('internal', withoutSecrets(words, channel));
  }
}

/** What became of a message that the service had only queued. Errors are redacted. */
export async function askArrival(
  channel: OpenedChannel,
  receipt: Receipt,
  attempt: Pick<Attempt, 'client' | 'signal'>,
): Promise<Arrival> {
  if (channel.type !== 'twilio') return { state: 'unknown', detail: 'the channel was replaced' };
  const { state, detail } = await askTwilio(channel, receipt, attempt).catch(
    (error: unknown): Arrival => ({
      state: 'unknown',
      detail: `its state cannot be read: ${errorText(error)}`,
    }),
  );
  return { state, detail: cut(oneLine(withoutSecrets(detail, channel)), MAX_ERROR) };
}

/** The answer to a message that was sent at `sinceMs`. Throws a redacted error if the service does not say. */
export async function askAnswer(
  channel: OpenedChannel,
  question: Question & { readonly sinceMs: number },
  attempt: Pick<Attempt, 'client' | 'signal'>,
): Promise<Answer> {
  try {
    if (channel.type === 'twilio') return await askTwilioForReply(channel, question, attempt);
    return channel.type === 'pushover' ? await askPushover(channel, question, attempt) : 'over';
  } catch (error) {
    throw new TrustMonitorError('internal', withoutSecrets(errorText(error), channel));
  }
}

/** Stops a phone that rings for an answer. Throws a redacted error if the service does not confirm that. */
export async function withdrawQuestion(
  channel: OpenedChannel,
  question: Question,
  attempt: Pick<Attempt, 'client' | 'signal'>,
): Promise<void> {
  try {
    if (channel.type === 'pushover') await cancelPushover(channel, question, attempt);
  } catch (error) {
    throw new TrustMonitorError('internal', withoutSecrets(errorText(error), channel));
  }
}

/** Tells the sender of an SMS what their reply did. Returns a redacted error, or null. */
export async function confirmAnswer(
  channel: OpenedChannel,
  { recipient }: Question,
  text: string,
  attempt: Attempt,
): Promise<string | null> {
  if (channel.type !== 'twilio') return null;
  const delivery = await textBack(channel, recipient, text, attempt);
  return delivery.ok ? null : withoutSecrets(delivery.error, channel);
}

/**
 * Why the receiver of this message cannot be reached; null if it can. It runs the delivery with a
 * client that connects and then sends nothing.
 */
export async function whyUnreachable(
  channel: OpenedChannel,
  message: Outgoing,
  attempt: Attempt & { readonly client: OutboundClient },
): Promise<string | null> {
  const seen = { isReached: false };
  const stopAfter = async (connecting: Promise<unknown>): Promise<never> => {
    await connecting;
    seen.isReached = true;
    throw new Error('nothing is sent');
  };
  const client: Attempt['client'] = {
    request: (url) => stopAfter(attempt.client.reach(url)),
    connect: (host, port) =>
      stopAfter(attempt.client.connect(host, port).then((socket) => socket.destroy())),
  };
  const delivery = await deliver(channel, message, { ...attempt, client });
  return seen.isReached || delivery.ok ? null : delivery.error;
}
