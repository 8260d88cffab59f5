/** Parses a subscriber's destination from a form into its stored format. */
import { createHmac } from 'node:crypto';
import type { StatusPage } from '@trustmonitor/protocol';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { selectChannel } from '../../../platform/store/channels.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Destination, SubscriberKind } from '../tables/subscribers-table.ts';

/** Dots only between other characters (RFC 5322 section 3.2.3), and a domain of at least two labels. */
const ATOM = String.raw`[^\s\p{C}<>@,;:"()[\]\\.]+`;
const LABEL = String.raw`(?!-)[\p{L}\p{M}\p{N}-]{1,63}(?<!-)`;
const EMAIL = new RegExp(
  String.raw`^(?=[^@]{1,64}@[^@]{1,189}$)${ATOM}(?:\.${ATOM})*@${LABEL}(?:\.${LABEL})+$`,
  'u',
);
const SECRET_NAME = 'status page subscriber';

export function kindsOf({ updates }: StatusPage): SubscriberKind[] {
  return [
    ...(updates?.channel === undefined ? [] : (['email'] as const)),
    ...(updates?.webhooks === true ? (['slack', 'webhook'] as const) : []),
  ];
}

/** The page as its visitors may subscribe to it. It goes on naming a mail channel that is deleted, or of another type now. */
export async function asOffered(db: Queryable, page: StatusPage): Promise<StatusPage> {
  const { channel, ...updates } = page.updates ?? {};
  if (channel === undefined) return page;
  const sender = await selectChannel(db, channel);
  return sender?.definition.type === 'email' ? page : { ...page, updates };
}

/** As it is stored; null if it is no address. */
export const readEmail = (text: string): string | null =>
  EMAIL.test(text) ? text.toLowerCase() : null;

export function readDestination(
  form: URLSearchParams,
  page: StatusPage,
  box: SecretBox,
): Destination | { readonly fault: 'chooseOne' | 'badEmail' | 'badUrl' } {
  const kind = kindsOf(page).find((one) => form.has(one));
  if (kind === undefined) return { fault: 'chooseOne' };
  const text = (form.get(kind) ?? '').trim();
  if (kind === 'email') {
    const address = readEmail(text);
    return address === null ? { fault: 'badEmail' } : { kind, address, sealedUrl: null };
  }
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !/^https?:$/.test(url.protocol) || url.username + url.password !== '') {
    return { fault: 'badUrl' };
  }
  url.hash = '';
  const digest = createHmac('sha256', box.deriveKey(SECRET_NAME))
    .update(`${kind} ${url.href}`)
    .digest('base64url');
  return {
    kind,
    address: `${url.host.slice(0, 260)} ${digest}`,
    sealedUrl: box.seal(page.id, SECRET_NAME, url.href),
  };
}

export const openUrl = (sealedUrl: string, page: StatusPage, box: SecretBox): string =>
  box.open(page.id, SECRET_NAME, sealedUrl);
