/** Acknowledges a warning, which stops its reminders and escalation until it reaches a higher stage. */
import { formatTimestamp, type Uuid7 } from '@trustmonitor/protocol';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { endAlertAck } from '../messages/alerts-table.ts';
import { warningFacts } from '../messages/facts.ts';
import { findAckEnd } from '../on-call/ack-end.ts';
import { step } from './report.ts';
import { selectWarningPage, upsertWarning, type ListedWarning } from './warnings-table.ts';

interface Acknowledgement {
  readonly id: Uuid7;
  readonly note: string | null;
  readonly actor: Actor;
  readonly atMs: number;
  readonly forMs?: number | undefined;
}

/** Only one with `forMs` replaces another, and a resolved warning takes none. Null if there is no such warning. */
export function acknowledgeWarning(
  database: Database,
  { id, note, actor, atMs, forMs }: Acknowledgement,
  apiUrl: string,
): Promise<ListedWarning | null> {
  return database.transaction(async (tx) => {
    await lock(tx, 'warnings');
    const [known] = await selectWarningPage(tx, { id }, 1);
    if (known === undefined) return null;
    if ((known.acknowledged !== null && forMs === undefined) || known.resolvedAt !== null)
      return known;
    const monitor = (await selectMonitor(tx, known.monitors[0] ?? ''))?.definition;
    // Its monitor was just deleted, which resolves it.
    if (monitor === undefined) return known;
    const end = await findAckEnd(tx, warningFacts(monitor, known), { atMs, forMs });
    const until = end && { until: end.toISOString() };
    const warning = {
      ...known,
      acknowledged: { by: actor.name, at: formatTimestamp(atMs), note, ...until },
    };
    await step(tx, 'acknowledged', warning, { monitor, atMs, apiUrl });
    const after = digestOfState({ note });
    await insertAudit(tx, { actor, action: 'warning.acknowledged', subject: id, after });
    return warning;
  });
}

/** Does nothing unless it is open and acknowledged. Throws `not_found`. */
export function unacknowledgeWarning(database: Database, id: Uuid7, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    await lock(tx, 'warnings');
    const known = found((await selectWarningPage(tx, { id }, 1))[0], `warning ${id}`);
    if (known.acknowledged === null || known.resolvedAt !== null) return;
    await upsertWarning(tx, { ...known, acknowledged: null });
    await endAlertAck(tx, known.alertKey);
    await insertAudit(tx, { actor, action: 'warning.unacknowledged', subject: id });
  });
}
