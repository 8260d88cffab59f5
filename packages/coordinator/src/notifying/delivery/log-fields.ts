/** How the log names a message of the outbox. */
import type { OutboxRow } from '../../recipients/channels/outbox-table.ts';
import type { Message as Payload } from '../../messages/story.ts';

/** Log fields for a message, with the trace ids of its rounds. */
export function namesOf({ id, channel, payload }: OutboxRow): object {
  const [traceId, ...others] = traceIdsOf(payload as Payload);
  if (traceId === undefined) return { channel, message: id };
  if (others.length === 0) return { channel, message: id, traceId };
  return { channel, message: id, traceIds: [traceId, ...others] };
}

/** Deduplicated; for a group, the trace ids of its alerts. */
function traceIdsOf(payload: Payload): string[] {
  const all = payload.type === 'alerts.grouped' ? payload.alerts : [payload];
  return [...new Set(all.flatMap((one) => ('trace' in one ? (one.trace?.id ?? []) : [])))];
}
