/**
 * The link that acknowledges the alerts of one message. A person's own acts in their name, and ends with
 * their access. That of a shared channel needs a sign-in. Both end with the channel, and after two weeks.
 */
import { createHmac } from 'node:crypto';
import { hasRead } from '@trustmonitor/alerting/routing';
import { channelIdOf } from '../../platform/store/channels.ts';
import { isTransient } from '../../platform/store/faults.ts';
import { orRemembered } from '../../platform/store/or-remembered.ts';
import { channelKindOf, DAY_MS } from '@trustmonitor/protocol';
import { ACK_PURPOSE } from './personal-message.ts';
import { selectOutboxRow, type OutboxRow } from '../../recipients/channels/outbox-table.ts';
import { LocalTime } from '../../messages/local-time.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Database } from '../../platform/store/database.ts';
import { reachOf } from '../../platform/teams/index.ts';
import type { Person } from '../../recipients/on-call/people.ts';
import { claimedId, isSigned } from '../../platform/runtime/signed-id.ts';
import { LINK_DAYS } from '../../platform/retention-periods.ts';
import { findAddressee, reachToAnswer, type Addressee } from './addressee.ts';
import { loadToldAlerts } from './told-alerts.ts';
import { isOpen, isWaiting, type Alert, type AlertStore, type Answer } from '../alerts/alert.ts';
import { inEitherStore, type AlertStores, type MemoryAlertStore } from '../alerts/stores.ts';
import { acknowledge } from '../alerts/verbs.ts';

const VALID_MS = LINK_DAYS * DAY_MS;
/** A database that takes longer for one row is taken to be away. */
const DATABASE_LIMIT_MS = 8_000;

/** A message, with those of its alerts that its reader may acknowledge. */
export interface LinkedMessage {
  readonly addressee: Addressee;
  readonly atMs: number;
  readonly alerts: readonly Alert[];
}

export interface AlertsInMemory extends MemoryAlertStore {
  findMessage(id: string, visitor?: Person['token']): Promise<LinkedMessage | null>;
}

interface Deps extends AlertStores<AlertsInMemory> {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly clock: () => number;
}

export interface AckLink {
  /** Null for a shared channel. */
  readonly person: Person | null;
  readonly alerts: readonly Alert[];
  readonly channel: string;
  readonly isFromMemory: boolean;
  /** Whether a bare POST acknowledges. Never for a link that was sent as text. */
  readonly takesPost: boolean;
  /**
   * Three digits that the page shows, and that a person types in a browser that is not known. They stop link previews and
   * mail scanners, though not a program that follows the page's instruction.
   */
  readonly number: string;
  /** In the zone of the channel, as its message was. */
  readonly time: LocalTime;
}

/** Changes nothing. Null if the link is not valid. The rights of `visitor` replace those of a shared channel. */
export async function openLink(
  deps: Deps,
  secret: string,
  visitor?: Person['token'],
): Promise<AckLink | null> {
  const { secretBox, clock } = deps;
  if (!isSigned(secretBox, ACK_PURPOSE, secret)) return null;
  const { message, isFromMemory } = await findLinked(deps, claimedId(secret) ?? '', visitor);
  if (message === null || message.alerts.length === 0 || clock() - message.atMs > VALID_MS)
    return null;
  const {
    addressee: { person, stored },
    alerts,
  } = message;
  const takesPost = channelKindOf(stored.definition.type).traits.postsToAckLink;
  const time = new LocalTime(clock(), stored.definition.timezone);
  return {
    person,
    alerts,
    channel: channelIdOf(stored),
    isFromMemory,
    takesPost,
    number: numberOf(secretBox, secret),
    time,
  };
}

/** The database decides, unless it is away or lacks an outage's incident. */
export async function findLinked(
  deps: Deps,
  id: string,
  visitor?: Person['token'],
): Promise<{ message: LinkedMessage | null; isFromMemory: boolean }> {
  const { memory } = deps;
  const remembered = {
    message: (await memory?.findMessage(id, visitor)) ?? null,
    isFromMemory: true,
  };
  const { alerts = [] } = remembered.message ?? {};
  if (remembered.message !== null && memory?.isDatabaseAway === true) return remembered;
  const fallback = remembered.message === null ? undefined : 'away';
  const row = await orRemembered<OutboxRow | null | 'away'>(
    selectOutboxRow(deps.database, id),
    fallback,
    DATABASE_LIMIT_MS,
  );
  if (row === 'away') return remembered;
  // The rest has no limit on time: a storm takes seconds to read, and memory knows only this part of it.
  const message = await readLinked(deps, row, visitor).catch((error: unknown) => {
    if (fallback !== undefined && isTransient(error)) return 'away' as const;
    throw error;
  });
  if (message === 'away') return remembered;
  const outages = alerts.filter(({ isUnrecorded }) => isUnrecorded);
  const lasting = outages.filter(isOpen);
  const isLacking =
    outages.length > 0 && (message?.alerts.length ?? 0) < Math.max(1, lasting.length);
  return isLacking ? remembered : { message, isFromMemory: false };
}

async function readLinked(
  { database, stored }: Deps,
  row: OutboxRow | null,
  visitor?: Person['token'],
): Promise<LinkedMessage | null> {
  const addressee = row && (await findAddressee(database, row.channel));
  if (row === null || addressee === null) return null;
  const reach =
    addressee.person === null && visitor !== undefined
      ? reachOf(visitor, 'incidents:write')
      : await reachToAnswer(database, addressee);
  const alerts = reach === null ? [] : await loadToldAlerts({ database, stored }, row, reach);
  return { addressee, atMs: row.createdAt.getTime(), alerts };
}

/** From 200 to 899, so that it is none of the values that form fillers try first, such as 123. */
function numberOf(box: SecretBox, secret: string): string {
  const hash = createHmac('sha256', box.deriveKey('acknowledge number')).update(secret).digest();
  return String(200 + (hash.readUInt32BE() % 700));
}

/** Runs `work` on the store that the message's alerts were read from, or on memory if that is lost meanwhile. */
export function inStoreOf<T>(
  stores: AlertStores,
  { alerts, isFromMemory }: Pick<AckLink, 'alerts' | 'isFromMemory'>,
  work: (store: AlertStore) => Promise<T>,
): Promise<T> {
  if (isFromMemory && stores.memory !== null) return work(stores.memory);
  const ids = alerts.map(({ id }) => id);
  return inEitherStore(stores, ids, work);
}

/**
 * A page stands for its group, so its answer does too. `channel`: the one that it came through, unless its author saw a
 * list of the alerts. Members that this channel was not told of only inherit it.
 */
export async function acknowledgeMessage(
  store: AlertStore,
  alerts: readonly Alert[],
  by: Pick<Answer, 'actor' | 'atMs'>,
  channel?: string,
): Promise<void> {
  const waiting = alerts.filter(isWaiting);
  const untold =
    channel === undefined ? undefined : await findUntold(store, waiting, channel, by.atMs);
  await acknowledge(store, waiting, { ...by, untold, note: null, isForGroup: true });
}

/** None if it was told of none of them, because the answer was then meant for these. */
async function findUntold(
  store: AlertStore,
  alerts: readonly Alert[],
  channel: string,
  atMs: number,
): Promise<Set<string>> {
  if (alerts.length < 2) return new Set();
  const { config } = await store.readRouting([], atMs);
  const untold = alerts.filter(({ state }) => state?.member && !hasRead(state, channel, config));
  return new Set(untold.length < alerts.length ? untold.map(({ facts }) => facts.key) : []);
}
