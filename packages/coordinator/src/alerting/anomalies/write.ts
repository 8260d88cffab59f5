/** Stores the start or end of an anomaly, with its live event and its warning. */
import { anomalyModeOf, formatTimestamp, type LiveEvent } from '@trustmonitor/protocol';
import type { LinkSettings } from '../../messages/links.ts';
import { deleteAnomaly, insertAnomaly } from '../../platform/store/anomalies.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { reportAnomaly } from '../warnings/index.ts';
import { anomalyMessageOf, type AnomalyMessage } from '../../messages/kinds/anomaly.ts';
import type { AnomalyChange } from './changes.ts';

export async function writeChanges(
  tx: Queryable,
  changes: readonly AnomalyChange[],
  { apiUrl }: Pick<LinkSettings, 'apiUrl'>,
): Promise<void> {
  const events: LiveEvent[] = [];
  for (const change of changes) {
    const sinceMs = await writeChange(tx, change);
    if (sinceMs === null) continue;
    const message = messageOf(change, sinceMs, apiUrl);
    events.push(eventOf(change, message));
    const { definition } = change.scheduled;
    if (change.end !== null || anomalyModeOf(definition, change.kind) === 'alert') {
      await reportAnomaly(tx, definition, message, apiUrl);
    }
  }
  await insertEvents(tx, events);
}

/** Returns the anomaly's start time, or null if the write changed nothing. */
async function writeChange(tx: Queryable, change: AnomalyChange): Promise<number | null> {
  const { kind, scheduled, atMs: beganAtMs, reason: summary, z, regions } = change;
  const { definition, checkDigest } = scheduled;
  if (change.end !== null) {
    return (await deleteAnomaly(tx, definition.id, kind))?.getTime() ?? null;
  }
  const row = { monitor: definition.id, kind, checkDigest, beganAtMs, summary, z, regions };
  return (await insertAnomaly(tx, row)) ? beganAtMs : null;
}

function messageOf(change: AnomalyChange, sinceMs: number, apiUrl: string): AnomalyMessage {
  const { end, kind, scheduled, atMs, reason } = change;
  const { definition } = scheduled;
  const regions = Object.keys(change.regions).toSorted();
  return anomalyMessageOf({ end, kind, definition, atMs, sinceMs, reason, regions }, apiUrl);
}

function eventOf(
  { kind, scheduled, atMs, reason }: AnomalyChange,
  { type }: AnomalyMessage,
): LiveEvent {
  const at = formatTimestamp(atMs);
  return { type, at, monitor: scheduled.definition.id, kind, summary: reason };
}
