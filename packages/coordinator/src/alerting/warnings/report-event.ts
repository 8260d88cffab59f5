/** Stores and notifies what happened once, such as a changed value. Its warning is resolved from the start. */
import { cleanText, type Monitor, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectEverSelectable } from '../../platform/teams/index.ts';
import { insertAlertEvents } from '../../messages/alerts-table.ts';
import { warningFacts } from '../../messages/facts.ts';
import { warningMessage } from '../../messages/kinds/warning.ts';
import type { WarningEvent } from './kind.ts';
import {
  hasWarning,
  upsertSighting,
  upsertWarnings,
  type StoredWarning,
} from './warnings-table.ts';

export interface EventReport extends WarningEvent {
  /** The same when a write is repeated. */
  readonly id: Uuid7;
  readonly monitor: Monitor;
  readonly atMs: number;
}

export async function reportEvent(
  tx: Queryable,
  event: EventReport,
  apiUrl: string,
): Promise<void> {
  const { id, kind, monitor, atMs, regions = [], advice = null } = event;
  if (await hasWarning(tx, id)) return;
  const warning: StoredWarning = {
    id,
    kind,
    subject: monitor.id,
    isShared: false,
    teams: (await selectEverSelectable(tx, [monitor.id]))[0]?.teams ?? [],
    alertKey: `warning/${id}`,
    severity: 'warning',
    stage: 0,
    summary: cleanText(event.summary),
    reason: cleanText(event.reason),
    advice,
    regions,
    openedAt: new Date(atMs),
    resolvedAt: new Date(atMs),
    resolution: 'it is notified once, and needs no answer',
    acknowledged: null,
    inbound: null,
  };
  await upsertWarnings(tx, [warning]);
  await upsertSighting(tx, id, monitor.id, false);
  const isOneOff = true as const;
  const facts = { ...warningFacts(monitor, warning), isOneOff };
  const message = { ...warningMessage('opened', warning, { monitor, atMs, apiUrl }), isOneOff };
  await insertAlertEvents(tx, [{ step: 'opened', facts, message }]);
}
