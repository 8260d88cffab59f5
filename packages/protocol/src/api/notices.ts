import Type, { type Static } from 'typebox';
import { Nullable, Strict, Timestamp, Uuid7 } from '../schema.ts';

/** The failures of the monitoring itself that are notified. */
export const NOTICE_TOPICS = [
  'rounds.overdue',
  'outbox.growing',
  'outbox.given_up',
  'region.lost',
  'broker.away',
  'database.away',
  'region.quarantined',
  'quarantine.withheld',
  'fleet.held',
  'credential.ending',
  'clock.wrong',
  'log.refused',
  'timestamp.failing',
  'report.failing',
  'selfcheck.failing',
  'monitoring.gap',
  'disk.filling',
  'resource.exhausted',
  'outage.unrecorded',
  'subscribers.failing',
  'backup.failing',
  'oncall.gap',
  'paging.gap',
  'evidence.discarded',
  'evidence.failing',
  'evidence.limit',
  'chat.disconnected',
  'server.limited',
] as const;

export const NoticeTopic = Type.Enum(NOTICE_TOPICS);
export type NoticeTopic = Static<typeof NoticeTopic>;

/** A current or past failure of the monitoring itself. */
export const NoticeResource = Strict({
  id: Uuid7,
  topic: NoticeTopic,
  /** The affected region, channel or coordinator; null for a network-wide topic. */
  subject: Nullable(Type.String()),
  detail: Type.String(),
  state: Type.Enum(['open', 'ended']),
  /** Whether it was notified; false if another notification covered it. */
  told: Type.Boolean(),
  beganAt: Timestamp,
  endedAt: Nullable(Timestamp),
});
export type NoticeResource = Static<typeof NoticeResource>;
