/** The start of a person's shift. */
import { formatTimestamp, type Timestamp } from '@trustmonitor/protocol';
import type { MessageKind } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { linksTo } from '../story-facts.ts';

export interface ShiftMessage {
  readonly type: 'shift.started';
  readonly at: Timestamp;
  readonly summary: string;
  readonly rotation: { readonly id: string; readonly name: string };
  /** Null if it lasts more than five weeks. */
  readonly until: Timestamp | null;
  readonly links: { readonly onCall: string };
}

export function writeShiftStart(
  rotation: ShiftMessage['rotation'],
  { atMs, untilMs }: { readonly atMs: number; readonly untilMs: number | null },
  apiUrl: string,
): ShiftMessage {
  return {
    type: 'shift.started',
    at: formatTimestamp(atMs),
    summary: `You are on call in ${rotation.name}`,
    rotation,
    until: untilMs === null ? null : formatTimestamp(untilMs),
    links: { onCall: pagesOf(apiUrl).onCall },
  };
}

export const SHIFT: MessageKind<ShiftMessage> = {
  types: { 'shift.started': 'started' },
  describe: ({ rotation, until, links }, time) => ({
    lead: until === null ? '' : `Until ${time.show(until)}.`,
    links: linksTo({ Open: links.onCall }),
    severity: 'info',
    alert: 'pulse',
    keys: [`shift/${rotation.id}`],
  }),
};
