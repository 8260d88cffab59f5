/**
 * Adds to resolved alerts what their incidents say: a correction, and the length. An alert resolves when the recovery is
 * confirmed, so its own times would make an outage longer.
 */
import { measureOutage, type AlertResource } from '@trustmonitor/protocol';
import { addOutages } from '../../../history/timeline/outages.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectIncidents } from '../../../platform/store/incidents.ts';

export async function withOutages<Page extends { readonly data: AlertResource[] }>(
  db: Queryable,
  page: Page,
  nowMs: number,
): Promise<Page> {
  const ids = page.data.flatMap(({ id, record }) => (record === 'incident' ? id : []));
  const outages = await addOutages(db, await selectIncidents(db, ids), nowMs);
  const byId = new Map(outages.map((one) => [one.id, one]));
  const data = page.data.map((alert) => {
    const outage = byId.get(alert.id);
    if (outage === undefined) return alert;
    const markedAs = outage.corrections?.at(-1)?.kind;
    return { ...alert, outageMs: measureOutage(outage, nowMs), ...(markedAs && { markedAs }) };
  });
  return { ...page, data };
}
