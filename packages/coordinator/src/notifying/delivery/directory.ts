/**
 * All that the sender reads beside its outbox: who is behind a channel, what they may see, and how the alerts stand. It is read at
 * each attempt, from PostgreSQL (`stored-directory.ts`), or from the last copy while that cannot be written.
 */
import type { RoutingConfig } from '@trustmonitor/alerting';
import type { Selectable, Uuid7 } from '@trustmonitor/protocol';
import type { AlertMessage } from '../../messages/story.ts';
import type { Tenures } from '../../platform/store/tenures/index.ts';
import { channelIdOf, type StoredChannel } from '../../platform/store/channels.ts';
import { Reach } from '../../platform/teams/index.ts';
import type { ChatPlace, selectFirstPosts } from '../../recipients/channels/chat-posts-table.ts';
import type { ClaimedRow, OutboxRow } from '../../recipients/channels/outbox-table.ts';
import type { Alert } from '../alerts/alert.ts';
import type { Addressee } from './addressee.ts';

export interface PresentMonitor extends Selectable {
  readonly target?: string | undefined;
}

/** What decides how much of a message its reader gets. */
export interface Views {
  /** The ids of the monitors within a limited reach. */
  listMonitors(reach: Reach): Promise<readonly string[]>;
  /** For each alert: whether it is about nothing but these teams, whose monitors are `among`. */
  areOwn(
    alerts: readonly AlertMessage[],
    reach: Reach,
    among: readonly string[],
  ): Promise<boolean[]>;
  /** The alert's monitor as it was before each move to other teams or clients. */
  listMoves(key: string): Promise<readonly Selectable[]>;
  /** As they are now. Only the database knows their `tenures`. */
  readMonitors(
    ids: readonly string[],
  ): Promise<{ monitors: readonly PresentMonitor[]; tenures?: Tenures }>;
}

export interface Directory extends Views {
  /** The console needs the database, so a shared channel's link then leads to the page that stands alone. */
  readonly isConsoleAway: boolean;
  /** With the wording that the channel inherits. Null if it is gone. */
  findAddressee(channel: string): Promise<Addressee | null>;
  /** The teams of a shared channel. */
  findReach(channel: string): Promise<Reach>;
  /** Mail to clients is from the operator. */
  findFromName(channel: StoredChannel): Promise<string | undefined>;
  /** Those that the message names, and the members of their groups that are routed to its channel. */
  loadAlerts(message: Pick<ClaimedRow, 'channel' | 'payload' | 'owed'>): Promise<readonly Alert[]>;
  findAlerts(keys: readonly string[]): Promise<readonly Alert[]>;
  /** Those of the message that its reader may answer. */
  loadAnswerable(row: OutboxRow, addressee: Addressee): Promise<readonly Alert[]>;
  /** Those of the monitors that are flapping. */
  listFlapping(monitors: readonly string[]): Promise<string[]>;
  /** For the holds of these alerts. Null if it is not known, so that nothing is held. */
  readConfig(alerts: readonly Alert[], atMs: number): Promise<RoutingConfig | null>;
  listFirstPosts(at: ChatPlace, keys: readonly string[]): ReturnType<typeof selectFirstPosts>;
  loadPicture(incident: Uuid7): Promise<Buffer | undefined>;
}

const none = () => Promise.resolve([]);

/** Knows nothing but these channels, which is enough for a message about the monitoring itself. */
export function listedChannels(list: () => readonly StoredChannel[]): Directory {
  return {
    isConsoleAway: true,
    findAddressee(channel) {
      const stored = list().find((one) => channelIdOf(one) === channel);
      return Promise.resolve(stored === undefined ? null : { stored, person: null });
    },
    findReach: () => Promise.resolve(Reach.ALL),
    findFromName: () => Promise.resolve(undefined),
    listMonitors: none,
    areOwn: none,
    listMoves: none,
    readMonitors: () => Promise.resolve({ monitors: [] }),
    loadAlerts: none,
    findAlerts: none,
    loadAnswerable: none,
    listFlapping: none,
    readConfig: () => Promise.resolve(null),
    listFirstPosts: none,
    loadPicture: () => Promise.resolve(undefined),
  };
}
