/** A status page belongs to the teams whose monitors are all that it can show, and so do its declared incidents. */
import { selectsMonitors, type StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { requireOwnChannel, takenId, type Reach } from '../../../platform/teams/index.ts';
import { selectPageRules } from '../tables/status-pages-table.ts';

/** A page without any monitor belongs to no team. */
export async function owningPages(
  db: Queryable,
  reach: Reach,
): Promise<(page: StatusPage) => boolean> {
  if (!reach.isLimited) return () => true;
  const contains = await reach.containing(db);
  return ({ groups }) => {
    const selectors = groups.map(({ select }) => select).filter(selectsMonitors);
    return selectors.length > 0 && selectors.every(contains);
  };
}

/** Null without a limit. */
export async function pagesWithin(db: Queryable, reach: Reach): Promise<string[] | null> {
  if (!reach.isLimited) return null;
  const owns = await owningPages(db, reach);
  return (await selectPageRules(db)).filter(owns).map(({ id }) => id);
}

export async function hasPage(
  db: Queryable,
  reach: Reach,
  id: string | undefined,
): Promise<boolean> {
  return (await pagesWithin(db, reach))?.some((own) => own === id) ?? true;
}

/** Throws `auth.forbidden`. */
export async function requireOwnPage(
  db: Queryable,
  reach: Reach,
  page: StatusPage,
  stored: StatusPage | null,
) {
  const owns = await owningPages(db, reach);
  if (stored !== null && !owns(stored)) throw takenId(page.id);
  if (!owns(page))
    throw reach.refusal('the page must show monitors of your teams, and no others', '/groups');
  const mail = page.updates?.channel;
  if (mail === undefined || mail === stored?.updates?.channel) return;
  requireOwnChannel(reach, mail, '/updates/channel');
}
