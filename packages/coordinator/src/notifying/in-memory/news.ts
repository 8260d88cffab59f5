/** What happens while the database cannot be written. Coordinators tell each other, and may do so twice. */
import type { AckScope, AlertFacts } from '@trustmonitor/alerting';
import type { Question } from '@trustmonitor/channels';
import { formatTimestamp, type Monitor, type Uuid7 } from '@trustmonitor/protocol';
import type { Actor } from '../../platform/store/audit.ts';
import type { IncidentMessage } from '../../messages/kinds/incident.ts';
import type { Message } from '../../messages/story.ts';
import type { NewMessage } from '../../recipients/channels/outbox-table.ts';
import type { SentMessage } from '../repair/sent-pages.ts';
import type { FiringNotice } from '../self-monitoring/notices/notices.ts';
import type { StoredWarning } from '../../alerting/warnings/warnings-table.ts';
import type { AlertAck } from '../alerts/alert.ts';

/** A quorum has confirmed that an outage began, changed or ended. */
export interface Change {
  readonly type: 'change';
  readonly isOver: boolean;
  readonly facts: AlertFacts;
  readonly message: IncidentMessage;
}

/** A warning has opened, got worse or resolved. */
export interface WarningStep {
  readonly type: 'warning';
  readonly id: Uuid7;
  readonly step: 'opened' | 'updated' | 'resolved';
  /** As it is afterwards. */
  readonly warning: Omit<StoredWarning, 'openedAt' | 'resolvedAt'>;
  readonly monitor: Monitor;
  readonly openedAtMs: number;
  readonly atMs: number;
}

/** The latest answer to an alert. */
export interface Ack extends AckScope {
  readonly type: 'ack';
  /** The previous release takes these for an acknowledgement that has expired. */
  readonly act?: 'unacknowledged' | 'escalated';
  readonly id: Uuid7;
  /** Of the alert. */
  readonly key: string;
  readonly of:
    | { readonly kind: 'incident' | 'warning'; readonly id: Uuid7 }
    | { readonly kind: 'outage'; readonly monitor: string; readonly openedAtMs: number };
  readonly actor: Actor;
  readonly name: string;
  readonly note: string | null;
  readonly atMs: number;
  readonly untilMs: number | null;
}

export function toAlertAck({ actor, name, note, atMs, untilMs }: Ack): AlertAck {
  const end = untilMs !== null && { until: formatTimestamp(untilMs) };
  return { by: actor.name, name, note, at: formatTimestamp(atMs), ...end };
}

/** A message of an outbox in memory. */
export interface Page extends Pick<NewMessage, 'owed' | 'recipients'> {
  readonly type: 'page';
  readonly id: string;
  readonly channel: string;
  readonly payload: Message;
  readonly atMs: number;
  /** Of its alerts. */
  readonly keys: readonly string[];
  /** Name its notifications alike on every coordinator. */
  readonly marks: readonly string[];
  /** The unrecorded outages whose recovery it brings, or the channel then awaits. */
  readonly notices: readonly FiringNotice[];
  readonly isOver: boolean;
  readonly deliveredAtMs: number | null;
  /** For recipients who can answer through its service. */
  readonly questions?: readonly Question[];
  /** If it repeats an emergency that has expired: when the first was queued. */
  readonly firstAtMs?: number;
}

/** Told at any time, because its sender may be lost together with the database. */
interface Sent extends SentMessage {
  readonly type: 'sent';
}

export type News = Change | WarningStep | Ack | Page | Sent;
