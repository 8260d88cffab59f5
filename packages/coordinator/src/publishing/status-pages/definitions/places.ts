/** Where a monitor is public, or would be once it is saved. */
import {
  isInGroup,
  type BulkResult,
  type PublicPlace,
  type Selectable,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectPageRules } from '../tables/status-pages-table.ts';
import { kindsOf } from './subscriber-kinds.ts';

export async function readPlaces(db: Queryable, monitor: Selectable): Promise<PublicPlace[]> {
  return (await selectPageRules(db)).flatMap((page) => {
    const group = page.groups.find((one) => isInGroup(monitor, one));
    if (group === undefined) return [];
    const { id, title, access = 'public', draft = false, evidence = false } = page;
    const notifies = !draft && kindsOf(page).length > 0;
    return [{ page: id, title, group: group.name, access, draft, evidence, notifies }];
  });
}

/** The pages that would begin to show monitors after these edits. Drafts show nothing. */
export async function newlyPublished(
  db: Queryable,
  edits: readonly { readonly before: Selectable; readonly after: Selectable }[],
): Promise<NonNullable<BulkResult['published']>> {
  return (await selectPageRules(db)).flatMap(({ id: page, title, draft, groups }) => {
    const shows = (monitor: Selectable): boolean => groups.some((one) => isInGroup(monitor, one));
    const added = edits.filter(({ before, after }) => shows(after) && !shows(before));
    if (draft === true || added.length === 0) return [];
    return [{ page, title, monitors: added.map(({ after }) => after.id) }];
  });
}
