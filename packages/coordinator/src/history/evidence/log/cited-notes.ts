/**
 * Votes name the checkpoint that their agent had seen, and their evidence needs that very note. A failover can lose
 * its cosignatures and keep its leaves. The witnesses then go on, and no gap excuses the note. So every coordinator
 * remembers the newest notes, and stores those that it misses when it reloads.
 */
import { onSeenCopy, type Bus } from '@trustmonitor/bus';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { insertRecoveredNotes } from '../../../platform/store/checkpoints.ts';

/** Two minutes at the fastest pace. A standby that is further behind lacks leaves too, which is a gap. */
const REMEMBERED = 120;

interface Deps extends Pick<TaskDeps, 'database' | 'log'> {
  readonly bus: Bus;
}

/** `notes` outlasts a reload. Returns a function that stops listening. Throws `postgres.unavailable`. */
export async function keepCitedNotes(
  { database, bus, log }: Deps,
  notes: string[],
): Promise<() => void> {
  try {
    if (notes.length > 0) await insertRecoveredNotes(database, notes);
  } catch (error) {
    if (isTrustMonitorError(error, 'postgres.unavailable')) throw error;
    // Pages must not wait for evidence.
    log.error({ err: error }, 'cannot store lost checkpoints; some evidence may be unavailable');
  }
  const subscription = onSeenCopy(
    bus,
    ({ note }) => {
      if (notes.push(note) > REMEMBERED) notes.shift();
    },
    (subject, err) => log.warn({ subject, err }, 'malformed checkpoint from a coordinator'),
  );
  return () => subscription.unsubscribe();
}
