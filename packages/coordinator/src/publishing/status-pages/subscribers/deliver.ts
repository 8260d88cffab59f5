/** Sends one message to one subscriber, by email, Slack or webhook. */
import { escapeTags, renderText, type Letter } from '@trustmonitor/channels';
import type { StatusPage } from '@trustmonitor/protocol';
import { postToSubscriber } from '../../../platform/runtime/outside.ts';
import { RecipientRefused, sendMail } from '../../../alerting/channels/send-mail.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import type { Database } from '../../../platform/store/database.ts';
import { openUrl } from '../definitions/subscriber-kinds.ts';
import type { Destination } from '../tables/subscribers-table.ts';

const TIMEOUT_MS = 8_000;
/** Slack answers 404 for a deleted hook; other servers do so during a deployment, too. */
const GONE = { slack: [404, 410], other: [410] };

export interface Message {
  readonly letter: Letter;
  /** The same as JSON, for webhooks. */
  readonly event: object;
}

export interface DeliveryDeps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  /** Private networks that webhooks may be in. */
  readonly subscriberNetworks: readonly string[];
}

/** Throws if the message was not accepted: `RecipientRefused` if the receiver said so. */
export async function deliver(
  { letter, event }: Message,
  { kind, address, sealedUrl }: Destination,
  page: StatusPage,
  deps: DeliveryDeps,
): Promise<void> {
  if (sealedUrl === null)
    return sendMail(deps, page.updates?.channel ?? '', { to: address, letter });
  const status = await postToSubscriber(
    new URL(openUrl(sealedUrl, page, deps.secretBox)),
    kind === 'slack' ? renderSlack(letter) : event,
    deps.subscriberNetworks,
    AbortSignal.timeout(TIMEOUT_MS),
  );
  if (status < 300) return;
  const isGone = (kind === 'slack' ? GONE.slack : GONE.other).includes(status);
  throw new RecipientRefused(`HTTP ${status}`, isGone ? 'gone' : 'busy');
}

/** Escaped, so that no update can mention anyone. */
function renderSlack(letter: Letter): object {
  const text = renderText({ ...letter, title: letter.subject ?? letter.title });
  return { text: escapeTags(text), mrkdwn: false, unfurl_links: false };
}
