/** Where a monitor is public, or would be once it is saved. */
import { isInGroup, type BulkResult, type PublicPlace } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { foreseeRevisions } from '../../../platform/store/tenures/index.ts';
import { selectPageRules } from '../tables/status-pages-table.ts';
import { kindsOf } from './subscriber-kinds.ts';
import type { TeamMonitor } from '../../../platform/store/selectable-table.ts';

export async function readPlaces(db: Queryable, monitor: TeamMonitor): Promise<PublicPlace[]> {
  return (await selectPageRules(db)).flatMap((page) => {
    const group = page.groups.find((one) => isInGroup(monitor, one));
    if (group === undefined) return [];
    const { id, title, access = 'public', draft = false, evidence = false } = page;
    const notifies = !draft && kindsOf(page).length > 0;
    return [{ page: id, title, group: group.name, access, draft, evidence, notifies }];
  });
}

/** The pages that would begin to show monitors after an edit. Drafts show nothing. */
export async function newlyPublished(
  db: Queryable,
  before: readonly TeamMonitor[],
  after: readonly TeamMonitor[],
): Promise<NonNullable<BulkResult['published']>> {
  const published = (await selectPageRules(db)).flatMap(({ id: page, title, draft, groups }) => {
    const shows = (monitor: TeamMonitor): boolean => groups.some((one) => isInGroup(monitor, one));
    const shown = new Set(before.filter(shows).map(({ id }) => id));
    const added = after.filter((monitor) => shows(monitor) && !shown.has(monitor.id));
    if (draft === true || added.length === 0) return [];
    return [{ page, title, monitors: added.map(({ id }) => id) }];
  });
  if (published.length === 0) return [];
  const tenures = await foreseeRevisions(db, after);
  return published.map((one) => {
    const withoutPast = one.monitors.filter((id) => !tenures.isAllFor({ page: one.page }, id));
    return { ...one, ...(withoutPast.length > 0 && { withoutPast }) };
  });
}
