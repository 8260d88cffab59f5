/** The monitors that an SLA's selector covers. */
import { MAX_GROUP_REPORTS, type TrustMonitorError } from '@trustmonitor/protocol';
import { tooLarge } from '../../platform/runtime/errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectOutletParts, type Part } from '../../platform/store/tenures/index.ts';
import { beginAfterInherited } from '../reports/inherited.ts';
import type { StoredNamedSla } from '../reports/sla-table.ts';

/** What its next report covers. */
export const selectMembers = async (
  db: Queryable,
  { definition, next }: StoredNamedSla,
): Promise<Part[]> =>
  beginAfterInherited(db, await selectOutletParts(db, `sla/${definition.id}`, next));

/** Null if one document can hold that many monitors. */
export function findExcess(count: number): TrustMonitorError | null {
  if (count <= MAX_GROUP_REPORTS) return null;
  const message = `the SLA selects ${count} monitors, and a report has room for ${MAX_GROUP_REPORTS}`;
  return tooLarge('/selector', message, 'Divide them among several SLAs.');
}
