/** Web Push: encrypted for one browser (RFC 8291), and shown by the console's service worker. */
import { hash } from 'node:crypto';
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Deliver, Outgoing } from '../channel.ts';
import { markOf, pagesIn, type Story } from '../story.ts';
import { post, type Judgement, type Answer } from '../post.ts';
import { cutBytes, linesOf, oneLine, plainUrl } from '../text.ts';

/** A push service takes 4096 bytes, encrypted (RFC 8030 section 7.2). */
const MAX_BYTES = { title: 400, body: 1_800, url: 1_000 };
/** A device that is offline for longer misses the notification. */
const KEPT_SECONDS = 86_400;

export const deliverWebPush: Deliver<'webpush'> = async (channel, message, attempt) => {
  const { vapid } = attempt;
  if (vapid === undefined) throw new Error('Web Push needs the VAPID keys');
  const { url: endpoint, p256dh, auth } = channel;
  const { story } = message;
  const { generateRequestDetails } = await import('web-push');
  const request = generateRequestDetails(
    { endpoint, keys: { p256dh, auth } },
    JSON.stringify(notificationOf(message)),
    {
      vapidDetails: { subject: contactOf(channel), ...vapid },
      contentEncoding: 'aes128gcm',
      TTL: KEPT_SECONDS,
      urgency: story.alert === 'open' || story.alert === 'pulse' ? 'high' : 'normal',
      // An offline device gets only the latest message of an alert.
      topic: tagOf(story),
    },
  );
  // In lower case, so that its content type replaces the default instead of joining it.
  const headers = Object.fromEntries(
    Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), value]),
  );
  return post({ url: endpoint, body: request.body, headers, judge }, attempt);
};

/** What the service worker reads: `packages/console/src/push-worker.ts`. */
function notificationOf({ story, payload }: Outgoing): object {
  const action = story.links.find(({ isAction }) => isAction);
  const url = pagesIn(story.links)
    .map((link) => plainUrl(link.url))
    .find(isShort);
  return {
    type: payload.type,
    title: cutBytes(`${markOf(story)} ${oneLine(story.title)}`, MAX_BYTES.title),
    body: cutBytes(linesOf({ ...story, links: [] }).join('\n'), MAX_BYTES.body),
    tag: tagOf(story),
    ...(story.isQuiet === true && { silent: true }),
    url: url ?? '/',
    ...(action && { acknowledge: plainUrl(action.url) }),
  };
}

const isShort = (url: string): boolean => url.length <= MAX_BYTES.url;

/** At most 32 characters of base64url (RFC 8030 section 5.4). */
function tagOf({ keys }: Story): string {
  return hash('sha256', keys.join('\n'), 'base64url').slice(0, 32);
}

/** Addresses, names without a dot, and private or reserved domains. */
const NOT_PUBLIC =
  /^[^.]*$|\.(\d+|local|localhost|localdomain|internal|lan|home|corp|arpa|test|example|invalid)$/;
/** Reserved (RFC 2606): it resolves, and belongs to nobody who could be bothered. */
const NO_CONTACT = 'mailto:trustmonitor@example.com';

/** The contact for the push service (RFC 8292 section 2.1). Apple refuses one that is not public. */
function contactOf({ site, contact }: OpenedChannel<'webpush'>): string {
  const { hostname } = new URL(site);
  return contact ?? (NOT_PUBLIC.test(hostname) ? NO_CONTACT : `https://${hostname}`);
}

/** Some services answer 404 where others answer 410: the subscription has ended (RFC 8030 section 7.3). */
function judge({ status, text }: Answer): Judgement {
  if (status === 403 && text.includes('BadJwtToken')) {
    const advice = 'set contact to mailto: and your address, and check the server’s clock';
    return { error: `the push service refuses the signature (BadJwtToken): ${advice}` };
  }
  const error = 'the browser has ended its subscription: subscribe in the console again';
  return status === 404 || status === 410 ? { retry: 'never', error } : null;
}
