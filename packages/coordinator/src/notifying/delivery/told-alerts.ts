/** The alerts that one message stands for, as they are now. */
import { receiversOf } from '@trustmonitor/alerting/routing';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import {
  isOpen,
  isWaiting,
  withoutRepeats,
  withPeers,
  type Alert,
  type AlertStore,
} from '../alerts/alert.ts';
import { findAlertId } from '../alerts/kinds.ts';
import { selectAlertsAt } from '../alerts/lives-table.ts';
import { keepWithin } from '../alerts/rights.ts';
import type { OutboxRow } from '../../recipients/channels/outbox-table.ts';
import { selectRoutedAlerts } from '../../messages/alerts-table.ts';
import { selectContinuations } from '../../messages/carried-table.ts';
import { isUnrecordedPage } from '../../messages/kinds/notice.ts';
import { isAcknowledgeable } from '../../messages/message.ts';
import { buildStory, type Message } from '../../messages/story.ts';
import { reachToAnswer, type Addressee } from './addressee.ts';
import { selectStormKeys } from './storm-table.ts';
import { alertsIn } from './team-message.ts';

export interface ToldDeps {
  readonly database: Queryable;
  readonly stored: AlertStore;
}

/** Those within `reach` that can be answered. An outage stands for its group, and a part of a storm for all of it. */
export async function loadToldAlerts(
  deps: ToldDeps,
  { channel, payload }: Pick<OutboxRow, 'channel' | 'payload'>,
  reach: Reach,
): Promise<Alert[]> {
  const { database, stored } = deps;
  const listFlapping = (monitors: readonly string[]) => selectFlapping(database, monitors);
  const named = await followFlapping(
    stored,
    await loadNamed(deps, payload as Message),
    listFlapping,
  );
  const keys = named.map(({ facts }) => facts.key);
  const storm = keys.length < 2 ? [] : await selectStormKeys(database, channel, keys);
  const all = withoutRepeats([...named, ...(await stored.find('key', storm))]);
  return keepWithin(stored, await withRoutedPeers(stored, all, channel), reach);
}

/** Those of the message that its reader may answer. */
export async function loadAnswerable(
  deps: ToldDeps,
  row: Pick<OutboxRow, 'channel' | 'payload'>,
  addressee: Addressee,
): Promise<Alert[]> {
  const reach = await reachToAnswer(deps.database, addressee);
  return reach === null ? [] : loadToldAlerts(deps, row, reach);
}

/** Adds the members of their groups that are routed to the channel. */
export async function withRoutedPeers(store: AlertStore, named: readonly Alert[], channel: string) {
  return (await withPeers(store, named)).filter(
    ({ state }, i) => i < named.length || receiversOf(state).some((one) => one.channel === channel),
  );
}

/** Whether a message that names `keys` is still owed an answer. A member that has outlasted their fault has a page of its own. */
export function isAnswerOwed(told: readonly Alert[], keys: readonly string[]): boolean {
  const own = new Set(keys);
  const named = told.flatMap(({ facts, state }) => (own.has(facts.key) && state?.member) || []);
  return told.filter(isWaiting).some(({ state }) => {
    const ofGroup = named.filter(({ group }) => group === state?.member?.group);
    return ofGroup.length === 0 || ofGroup.some(({ wave }) => wave === state?.member?.wave);
  });
}

export async function selectFlapping(
  db: Queryable,
  monitors: readonly string[],
): Promise<string[]> {
  const keys = monitors.map((id) => `flapping/${id}`);
  const alerts = (await selectRoutedAlerts(db, keys)).values();
  return [...alerts].flatMap(({ facts, over }) => (over === null && facts.monitor?.id) || []);
}

/** While a monitor flaps, its outages are one episode, so the present one replaces an earlier one. */
export async function followFlapping(
  store: AlertStore,
  alerts: readonly Alert[],
  listFlapping: (monitors: readonly string[]) => Promise<string[]>,
): Promise<Alert[]> {
  const findEnded = (one: Alert) =>
    !isOpen(one) && one.facts.kind === 'incident' ? one.facts.monitor?.id : undefined;
  const ended = alerts.flatMap((one) => findEnded(one) ?? []);
  const present = await store.find('monitor', await listFlapping(ended));
  const byMonitor = new Map(present.map((one) => [one.facts.monitor?.id ?? '', one]));
  return alerts.map((one) => byMonitor.get(findEnded(one) ?? '') ?? one);
}

async function loadNamed({ database, stored }: ToldDeps, payload: Message): Promise<Alert[]> {
  // The page of an unrecorded outage stands for the incident that continues it.
  if (isUnrecordedPage(payload))
    return stored.find(
      'id',
      await selectContinuations(database, payload.subjects, Date.parse(payload.at)),
    );
  const asking = alertsIn(payload).filter(isAcknowledgeable);
  // One message can merge several notices, and then has only their keys.
  const keys = asking.flatMap((one) => ('monitor' in one ? [] : buildStory(one).keys));
  const ids = asking.flatMap((one) => findAlertId(one) ?? []);
  const notices = keys.length === 0 ? [] : await selectAlertsAt(database, keys, payload.at);
  return [...(await stored.find('id', ids)), ...notices];
}
