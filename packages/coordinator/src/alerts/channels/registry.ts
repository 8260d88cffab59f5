/** Channel types. To add one, add a file to this folder and a line here. */
import { TrustMonitorError, type ChannelType, type OpenedChannel } from '@trustmonitor/protocol';
import { deliverAlertmanager } from './alertmanager.ts';
import { deliverApprise } from './apprise.ts';
import type { Deliver, Delivery, Message } from './channel.ts';
import { deliverDiscord } from './discord.ts';
import { deliverEmail } from './email.ts';
import { deliverGoogleChat } from './google-chat.ts';
import { deliverGotify } from './gotify.ts';
import { deliverMatrix } from './matrix.ts';
import { deliverNtfy } from './ntfy.ts';
import { deliverOpsgenie } from './opsgenie.ts';
import { deliverPagerduty } from './pagerduty.ts';
import { deliverPushover } from './pushover.ts';
import { withoutSecrets } from './redact.ts';
import { deliverSlack } from './slack.ts';
import { deliverTeams } from './teams.ts';
import { deliverTelegram } from './telegram.ts';
import { deliverTemplate } from './template.ts';
import { cut } from './text.ts';
import { deliverTwilio } from './twilio.ts';
import type { VapidKeys } from './vapid.ts';
import { deliverWebPush } from './web-push.ts';
import { deliverWebhook } from './webhook.ts';
import { storyOf } from './story.ts';

const MAX_ERROR = 400;

const DELIVER: { readonly [T in ChannelType]: Deliver<T> } = {
  webhook: deliverWebhook,
  slack: deliverSlack,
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

/** Delivers one message before `signal` aborts. Errors are redacted. Throws `internal` for bugs. */
export async function deliver(
  channel: OpenedChannel,
  message: Message,
  signal: AbortSignal,
  vapid: VapidKeys,
): Promise<Delivery> {
  const send = DELIVER[channel.type] as Deliver<ChannelType>;
  const outgoing = {
    ...message,
    // Lazy: webhooks pass on any payload, including those of other releases.
    get story() {
      return storyOf(message.payload);
    },
  };
  try {
    const delivery = await send(channel, outgoing, signal, vapid);
    if (delivery.ok) return delivery;
    // Truncate after redacting: a partial secret would not be recognised.
    return { ...delivery, error: cut(withoutSecrets(delivery.error, channel), MAX_ERROR) };
  } catch (error) {
    // Runtime errors may carry secrets in their properties, so only their text is logged.
    const words = error instanceof Error ? (error.stack ?? error.message) : String(error);
    throw new TrustMonitorError('internal', withoutSecrets(words, channel));
  }
}
