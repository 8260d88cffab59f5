/** The names and the logo that a proof page shows beside the evidence. Nothing of it is signed. */
import { isInGroup, type StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitor, withTeams } from '../../platform/store/monitors.ts';
import { isPrivate } from './definitions/passwords.ts';
import { selectPageRules, selectStatusPage } from './tables/status-pages-table.ts';
import type { PageView } from './view/view.ts';

interface About {
  readonly owner?: string;
  readonly logo?: string;
  readonly names: Readonly<Record<string, string>>;
}

export const aboutOnPage = ({ page, incidents }: PageView): About => ({
  ...brandOf(page),
  names: Object.fromEntries(incidents.map(({ component: { id, name } }) => [id, name])),
});

/** For a shared link: the brand of the first public page that shows the monitor. Other pages may be a customer's. */
export async function aboutMonitor(db: Queryable, id: string): Promise<About> {
  const stored = await selectMonitor(db, id);
  if (stored === null) return { names: {} };
  const monitor = withTeams(stored);
  const showing = (await selectPageRules(db)).find(
    (one) =>
      !isPrivate(one) &&
      one.draft !== true &&
      one.listed !== false &&
      one.groups.some((group) => isInGroup(monitor, group)),
  );
  const page = showing && (await selectStatusPage(db, showing.id))?.page;
  return { ...(page && brandOf(page)), names: { [id]: page?.names?.[id] ?? monitor.name } };
}

const brandOf = ({ title, logo }: StatusPage) => ({
  owner: title,
  ...(logo !== undefined && { logo }),
});
