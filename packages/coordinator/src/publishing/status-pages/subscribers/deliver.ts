/** Sends one message to one subscriber in Slack or at a webhook. */
import { escapeTags, exchange, NoAnswer, renderText, type Letter } from '@trustmonitor/channels';
import type { StatusPage } from '@trustmonitor/protocol';
import { postToSubscriber } from '../../../platform/runtime/outside.ts';
import { NotConfirmed, NotSent } from '../../../recipients/channels/send-mail.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import type { Database } from '../../../platform/store/database.ts';
import { openUrl } from '../definitions/subscriber-kinds.ts';
import type { Destination } from '../tables/subscribers-table.ts';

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

/** Throws if the message was not accepted: `NotSent` if the receiver said so, or `NotConfirmed`. */
export async function postMessage(
  { letter, event }: Message,
  { kind, sealedUrl }: Destination,
  page: StatusPage,
  deps: DeliveryDeps,
  signal: AbortSignal = new AbortController().signal,
): Promise<void> {
  const url = openUrl(sealedUrl ?? '', page, deps.secretBox);
  const body = kind === 'slack' ? renderSlack(letter) : event;
  const status = await exchange(url, { signal }, (watch) =>
    postToSubscriber(new URL(url), body, deps.subscriberNetworks, watch),
  ).catch((error: unknown) => {
    const isUnconfirmed = error instanceof NoAnswer && error.isUnconfirmed;
    throw isUnconfirmed ? new NotConfirmed(error.message) : error;
  });
  if (status < 300) return;
  const isGone = (kind === 'slack' ? GONE.slack : GONE.other).includes(status);
  throw new NotSent(`HTTP ${status}`, isGone ? 'gone' : 'refused');
}

/** Escaped, so that no update can mention anyone. */
function renderSlack(letter: Letter): object {
  const text = renderText({ ...letter, title: letter.subject ?? letter.title });
  return { text: escapeTags(text), mrkdwn: false, unfurl_links: false };
}
