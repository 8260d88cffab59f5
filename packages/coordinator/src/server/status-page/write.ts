/** Creates or replaces a page. */
import type { StatusPage } from '@trustmonitor/protocol';
import type { SecretBox } from '../../runtime/secret-box.ts';
import { digestOfState } from '../../runtime/state-digest.ts';
import { lockById } from '../../store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../store/audit.ts';
import type { Queryable } from '../../store/database.ts';
import { digestOfPassword, isPrivate } from './passwords.ts';
import { selectPageDomains, upsertStatusPage, type StoredPage } from './status-pages-table.ts';
import { deleteAllSubscribers } from './subscribers/subscribers-table.ts';
import { invalidInput, requireEmailChannel } from '../errors.ts';

/** Returns the page without its password. Throws `input.invalid`. */
export async function writePage(
  tx: Queryable,
  written: StatusPage,
  stored: StoredPage | null,
  box: SecretBox,
  actor: Actor,
): Promise<StatusPage> {
  const { password: _password, ...page } = written;
  const passwordDigest = passwordDigestOf(written, stored, box);
  await requireFreeDomain(tx, page);
  await requireEmailChannel(tx, page.updates?.channel, '/updates/channel');
  const [before, after] = [stored && digestOfState(stored.page), digestOfState(page)];
  const isSameAccess =
    passwordDigest === stored?.passwordDigest && page.access === stored.page.access;
  if (before === after && isSameAccess) return page;
  await upsertStatusPage(tx, page, passwordDigest);
  // Subscribers would otherwise keep getting updates of a page that they can no longer open.
  if (isPrivate(page) && !isSameAccess) await deleteAllSubscribers(tx, page.id);
  await insertAudit(tx, { actor, action: 'status_page.written', subject: page.id, before, after });
  return page;
}

function passwordDigestOf(
  { id, access, password }: StatusPage,
  stored: StoredPage | null,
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

async function requireFreeDomain(tx: Queryable, { id, domain, access }: StatusPage): Promise<void> {
  if (domain === undefined) return;
  if (access === 'sign-in') {
    throw invalidInput(
      '/domain',
      'a sign-in is valid only at the address of the console',
      'Remove the domain, or use access: password.',
    );
  }
  await lockById(tx, 'statusPage', domain);
  const holder = (await selectPageDomains(tx)).get(domain) ?? id;
  if (holder !== id)
    throw invalidInput(
      '/domain',
      `${domain} belongs to the page ${holder}`,
      'Remove it there first.',
    );
}
