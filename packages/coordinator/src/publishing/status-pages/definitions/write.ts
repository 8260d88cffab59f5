/** Creates, replaces and deletes a page. */
import { randomBytes } from 'node:crypto';
import {
  NO_MONITOR,
  STATUS_PAGE_KIND,
  isOpenByLink,
  type StatusPage,
  type Claim,
} from '@trustmonitor/protocol';
import { auditedFields, type View } from '../../../platform/resources/index.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import { lockById } from '../../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import { changeOutlet } from '../../../platform/store/tenures/index.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { digestOfPassword, isPrivate } from './passwords.ts';
import {
  deleteStatusPage,
  selectPageDomains,
  upsertStatusPage,
  type StoredPage,
} from '../tables/status-pages-table.ts';
import { deleteAllSubscribers, skipUnsent } from '../tables/subscribers-table.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { requireEmailChannel } from '../../../platform/store/channels.ts';
import { updateClaim } from '../../../platform/teams/index.ts';

const LINK_KEY_BYTES = 12;

type Held = Pick<StoredPage, 'page' | 'passwordDigest'>;

/** Returns the page without its password. Throws `input.invalid`. */
export async function writePage(
  tx: Queryable,
  { written, claim }: { readonly written: StatusPage; readonly claim: Claim },
  stored: Held | null,
  box: SecretBox,
  actor: Actor,
): Promise<StatusPage> {
  const held = protect(withLinkKey(written, stored), stored, box);
  const { page, passwordDigest } = held;
  await requireFreeDomain(tx, page);
  await requireEmailChannel(tx, page.updates?.channel, '/updates/channel');
  const [before, after] = [stored && digestOfState(stored.page), digestOfState(page)];
  if (before === after && isSameAccess(held, stored)) return page;
  await changeOutlet(tx, `status_page/${page.id}`, async () => {
    await upsertStatusPage(tx, page, passwordDigest);
    await updateClaim(tx, 'status_page', page.id, claim);
  });
  if (endsSubscriptions(held, stored)) await deleteAllSubscribers(tx, page.id);
  // What happened while it was a draft is no news.
  if (stored?.page.draft === true && page.draft !== true) await skipUnsent(tx, page.id);
  const detail = auditedFields(STATUS_PAGE_KIND, stored && viewOf(stored), viewOf(held));
  const entry = { actor, action: 'status_page.written', subject: page.id };
  await insertAudit(tx, { ...entry, detail, before, after });
  return page;
}

/** A page that an earlier release has stored unlisted has none, and keeps the address that its readers know. */
function withLinkKey(page: StatusPage, stored: Held | null): StatusPage {
  const isKnown = stored !== null && (isOpenByLink(stored.page) || 'linkKey' in stored.page);
  if (isKnown || !isOpenByLink(page)) return page;
  return { linkKey: randomBytes(LINK_KEY_BYTES).toString('hex'), ...page };
}

const isSameAccess = ({ page, passwordDigest }: Held, stored: Held | null): boolean =>
  passwordDigest === stored?.passwordDigest && page.access === stored.page.access;

/** Subscribers would otherwise keep getting updates of a page that they can no longer open. */
export const endsSubscriptions = (held: Held, stored: Held | null): boolean =>
  isPrivate(held.page) && !isSameAccess(held, stored);

/** `stored` must be locked. */
export async function removePage(tx: Queryable, stored: Held, actor: Actor): Promise<void> {
  const { id } = stored.page;
  await changeOutlet(tx, `status_page/${id}`, () => deleteStatusPage(tx, id));
  const detail = auditedFields(STATUS_PAGE_KIND, viewOf(stored), null);
  const before = digestOfState(stored.page);
  await insertAudit(tx, { actor, action: 'status_page.deleted', subject: id, detail, before });
}

export const viewOf = ({ page, passwordDigest }: Held): View<StatusPage> => ({
  definition: page,
  hidden: passwordDigest === null ? {} : { password: passwordDigest },
});

/** The page as it would be stored. Throws `input.invalid` if its access cannot work. */
export function protect(written: StatusPage, stored: Held | null, box: SecretBox): Held {
  const { password: _password, ...fields } = written;
  // Released command lines and coordinators need a selector in every group.
  const groups = fields.groups.map((group) => ({ ...group, select: group.select ?? NO_MONITOR }));
  const linkKey = fields.linkKey ?? stored?.page.linkKey;
  const page = { ...fields, groups, ...(linkKey !== undefined && { linkKey }) };
  const passwordDigest = passwordDigestOf(written, stored, box);
  if (page.domain !== undefined && page.access === 'sign-in') {
    throw invalidInput(
      '/domain',
      'a sign-in is valid only at the address of the console',
      'Remove the domain, or use access: password.',
    );
  }
  if (isPrivate(page) && (page.embedOrigins ?? []).length > 0) {
    throw invalidInput(
      '/embedOrigins',
      'a private page cannot be embedded',
      'Remove the sites, or make the page public.',
    );
  }
  return { page, passwordDigest };
}

/** A custom domain hides the console and the API on that host. */
export function requireOtherHost(domain: string, hostnames: readonly string[]): void {
  if (!hostnames.includes(domain)) return;
  const hint = 'Use another name, such as status.example.com.';
  throw invalidInput('/domain', `${domain} is the address of the console`, hint);
}

function passwordDigestOf(
  { id, access, password }: StatusPage,
  stored: Held | null,
  box: SecretBox,
): string | null {
  if (access !== 'password') {
    if (password === undefined) return null;
    throw invalidInput('/password', 'the password would protect nothing', 'Add access: password.');
  }
  const digest =
    password === undefined ? stored?.passwordDigest : digestOfPassword(box, id, password);
  if (typeof digest === 'string') return digest;
  throw invalidInput(
    '/password',
    'the page has no password yet',
    'Set one of at least 8 characters.',
  );
}

async function requireFreeDomain(tx: Queryable, { id, domain }: StatusPage): Promise<void> {
  if (domain === undefined) return;
  await lockById(tx, 'statusPage', domain);
  const holder = (await selectPageDomains(tx)).find((one) => one.domain === domain)?.id ?? id;
  if (holder !== id)
    throw invalidInput(
      '/domain',
      `${domain} belongs to the page ${holder}`,
      'Remove it there first.',
    );
}
