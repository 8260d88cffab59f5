/** The names and the logo that a proof page shows beside the evidence. Nothing of it is signed. */
import { isInGroup, type StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitor, withTeams } from '../../platform/store/monitors.ts';
import { selectOperator, type StoredOperator } from '../../platform/store/operator.ts';
import { isPrivate } from './definitions/passwords.ts';
import { selectPageRules, selectStatusPage } from './tables/status-pages-table.ts';
import type { PageView } from './view/view.ts';
import type { StoredIncident } from '../../platform/store/incidents.ts';
import { Tenures } from '../../platform/store/tenures/index.ts';
import { offersEvidence } from './view/incidents.ts';

interface About {
  readonly owner?: string;
  readonly logo?: string;
  readonly names: Readonly<Record<string, string>>;
}

export const aboutOnPage = ({ page, incidents, operator }: PageView): About => ({
  ...brandOf(operator, page),
  names: Object.fromEntries(
    incidents
      .filter((one) => offersEvidence(page, one))
      .map(({ component: { id, name } }) => [id, name]),
  ),
});

/** For a shared link. Its page is the first public one that shows the monitor. Other pages may be a customer's. */
export async function aboutIncident(
  db: Queryable,
  { monitor: id, openedAtMs }: Pick<StoredIncident, 'monitor' | 'openedAtMs'>,
): Promise<About> {
  const [stored, operator] = [await selectMonitor(db, id), await selectOperator(db)];
  if (stored === null) return { ...brandOf(operator), names: {} };
  const tenure = (await Tenures.readMoved(db, [id])).at(id, openedAtMs);
  // Its present name and page are another client's.
  if (tenure !== undefined && tenure.toMs < Infinity)
    return { ...brandOf(operator), names: { [id]: tenure.name } };
  const monitor = withTeams(stored);
  const showing = (await selectPageRules(db)).find(
    (one) =>
      !isPrivate(one) &&
      one.draft !== true &&
      one.listed !== false &&
      one.groups.some((group) => isInGroup(monitor, group)),
  );
  const page = showing && (await selectStatusPage(db, showing.id))?.page;
  return { ...brandOf(operator, page), names: { [id]: page?.names?.[id] ?? monitor.name } };
}

/** Evidence is the operator's. Without their name, it has that of its page. */
function brandOf(
  operator: StoredOperator | null | undefined,
  page?: StatusPage,
): Omit<About, 'names'> {
  const { name, logo } = operator ?? { name: page?.title, logo: page?.logo };
  return { ...(name && { owner: name }), ...(logo && { logo }) };
}
