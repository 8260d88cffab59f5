/** The teams of a status page, which also own its declared incidents. */
import { selectsMonitors, type Claim, type StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  decideClaim,
  isOwn,
  listOwn,
  requireOwnChannel,
  type Reach,
} from '../../../platform/teams/index.ts';

/** Null without a limit. */
export const pagesWithin = (db: Queryable, reach: Reach) => listOwn(db, reach, 'status_page');

export const hasPage = (db: Queryable, reach: Reach, id: string | undefined) =>
  isOwn(db, reach, 'status_page', id);

export function claimPage(db: Queryable, reach: Reach, { id, groups }: StatusPage): Promise<Claim> {
  const selectors = groups.map(({ select }) => select).filter(selectsMonitors);
  return decideClaim(db, reach, { kind: 'status_page', id, selectors, where: '/groups' });
}

/** Throws `auth.forbidden`. */
export async function requireOwnPage(
  db: Queryable,
  reach: Reach,
  page: StatusPage,
  stored: StatusPage | null,
): Promise<Claim> {
  const claim = await claimPage(db, reach, page);
  const mail = page.updates?.channel;
  if (mail !== undefined && mail !== stored?.updates?.channel)
    requireOwnChannel(reach, mail, '/updates/channel');
  return claim;
}
