/** Sends one message to one subscriber, by email, Slack or webhook. */
import type { StatusPage } from '@trustmonitor/protocol';
import { postToSubscriber } from '../../../platform/runtime/outside.ts';
import { RecipientRefused, sendMail } from '../../../alerting/channels/send-mail.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import type { Database } from '../../../platform/store/database.ts';
import { wordsOf } from '../languages/index.ts';
import { openUrl } from '../definitions/subscriber-kinds.ts';
import type { Destination } from '../tables/subscribers-table.ts';

const TIMEOUT_MS = 8_000;
/** Slack answers 404 for a deleted hook; other servers do so during a deployment, too. */
const GONE = { slack: [404, 410], other: [410] };

export interface Message {
  readonly subject: string;
  readonly text: string;
  readonly html?: string;
  /** The same as JSON, for webhooks. */
  readonly event: object;
  readonly unsubscribeUrl?: string;
}

export interface DeliveryDeps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  /** Private networks that webhooks may be in. */
  readonly subscriberNetworks: readonly string[];
}

/** Throws if the message was not accepted: `RecipientRefused` if the receiver said so. */
export async function deliver(
  message: Message,
  { kind, address, sealedUrl }: Destination,
  page: StatusPage,
  deps: DeliveryDeps,
): Promise<void> {
  const { subject, text, html, unsubscribeUrl } = message;
  if (sealedUrl === null) {
    // RFC 8058
    const headers =
      unsubscribeUrl === undefined
        ? {}
        : {
            'list-unsubscribe': `<${unsubscribeUrl}>`,
            'list-unsubscribe-post': 'List-Unsubscribe=One-Click',
          };
    return sendMail(deps, page.updates?.channel ?? '', {
      senderName: page.title,
      to: address,
      subject,
      text,
      ...(html !== undefined && { html }),
      headers: { ...headers, 'content-language': wordsOf(page).tag },
    });
  }
  const status = await postToSubscriber(
    new URL(openUrl(sealedUrl, page, deps.secretBox)),
    kind === 'slack' ? slackMessage(message) : message.event,
    deps.subscriberNetworks,
    AbortSignal.timeout(TIMEOUT_MS),
  );
  if (status < 300) return;
  const isGone = (kind === 'slack' ? GONE.slack : GONE.other).includes(status);
  throw new RecipientRefused(`HTTP ${status}`, isGone ? 'gone' : 'busy');
}

/** Escaped, so that no update can mention anyone. */
function slackMessage({ subject, text }: Message): object {
  const escaped = `${subject}\n\n${text}`
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
  return { text: escaped, mrkdwn: false, unfurl_links: false };
}
