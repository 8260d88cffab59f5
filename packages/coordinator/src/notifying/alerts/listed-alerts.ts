/**
 * Reads the alerts for a page of the list. That needs all of our own open alerts, and the console asks for it every few
 * seconds of an outage. So they are remembered, and only those that have changed are read again.
 */
import type { Queryable } from '../../platform/store/database.ts';
import { isOpen, withoutRepeats, type Alert, type AlertQuery } from './alert.ts';
import { selectAlertPage, selectOutdated, type StampedAlert } from './lives-table.ts';

/** A wide outage leaves megabytes here. */
const REMEMBER_MS = 60_000;

const memories = new WeakMap<Queryable, { alerts: StampedAlert[]; timer: NodeJS.Timeout }>();

export async function readListedAlerts(db: Queryable, query: AlertQuery): Promise<Alert[]> {
  if (query.state === 'resolved') return selectAlertPage(db, query);
  const remembered = memories.get(db)?.alerts ?? [];
  const outdated = new Set(await selectOutdated(db, remembered));
  const current = remembered.filter(({ facts }) => !outdated.has(facts.key));
  const keys = current.map(({ facts }) => facts.key);
  const all = withoutRepeats([...current, ...(await selectAlertPage(db, query, keys))]);
  remember(
    db,
    all.filter((one) => one.facts.source === undefined && isOpen(one)),
  );
  return all;
}

function remember(db: Queryable, alerts: StampedAlert[]): void {
  clearTimeout(memories.get(db)?.timer);
  memories.set(db, { alerts, timer: setTimeout(() => memories.delete(db), REMEMBER_MS).unref() });
}
