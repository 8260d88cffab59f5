/** An alert resolves when the recovery is confirmed, so its own times make an outage longer than its incident says. */
import { measureOutage, type AlertResource } from '@trustmonitor/protocol';
import { addOutages } from '../../../history/timeline/outages.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectIncidents } from '../../../platform/store/incidents.ts';

export async function withOutageLengths<Page extends { readonly data: AlertResource[] }>(
  db: Queryable,
  page: Page,
  nowMs: number,
): Promise<Page> {
  const ids = page.data.flatMap(({ id, record }) => (record === 'incident' ? id : []));
  const outages = await addOutages(db, await selectIncidents(db, ids), nowMs);
  const lengths = new Map(outages.map((one) => [one.id, measureOutage(one, nowMs)]));
  const data = page.data.map((alert) => {
    const outageMs = lengths.get(alert.id);
    return outageMs === undefined ? alert : { ...alert, outageMs };
  });
  return { ...page, data };
}
