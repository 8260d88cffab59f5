/** Chooses between the two stores of alerts. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { AlertStore } from './alert.ts';

/** Stands in for the database, and knows the outages that have no incident yet. */
export interface MemoryAlertStore extends AlertStore {
  readonly isDatabaseAway: boolean;
}

export interface AlertStores<Memory = MemoryAlertStore> {
  readonly stored: AlertStore;
  /** Null while the coordinator starts. */
  readonly memory: Memory | null;
}

/** The database decides about these alerts, unless it is away or has yet to get them. `work` may run twice. */
export async function inEitherStore<T>(
  { stored, memory }: AlertStores,
  ids: readonly string[],
  work: (store: AlertStore) => Promise<T>,
): Promise<T> {
  const known = (await memory?.find('id', ids)) ?? [];
  if (memory === null || (ids.length > 0 && known.length === 0)) return work(stored);
  if (memory.isDatabaseAway) return work(memory);
  return work(stored).catch((error: unknown) => {
    const isLacking =
      isTrustMonitorError(error, 'not_found') && known.some(({ isUnrecorded }) => isUnrecorded);
    // A database that has just become read-only still shows the alerts.
    if (isLacking || isTrustMonitorError(error, 'postgres.unavailable')) return work(memory);
    throw error;
  });
}
