/** What the sender reads while PostgreSQL cannot be written: the last copy of the settings, and the alerts in memory. */
import { isIncident } from '../../messages/kinds/incident.ts';
import { buildStory, type AlertMessage, type Message } from '../../messages/story.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { findChannelReach } from '../../recipients/channels/channel-reach.ts';
import { isWithin } from '../alerts/rights.ts';
import type { AlertsInMemory } from '../delivery/ack-link.ts';
import { listedChannels, type Directory } from '../delivery/directory.ts';
import { listOwedAlerts } from '../delivery/enqueue.ts';
import { followFlapping, withRoutedPeers } from '../delivery/told-alerts.ts';
import type { MemoryStore } from './memory-store.ts';
import { recallAddressee } from './rights.ts';
import type { Snapshot } from './snapshot.ts';

interface Deps {
  readonly snapshot: () => Snapshot;
  readonly alerts: AlertsInMemory;
  readonly store: Pick<MemoryStore, 'findAlert' | 'configAt'>;
  readonly clock: () => number;
}

export function memoryDirectory({ snapshot, alerts, store, clock }: Deps): Directory {
  const findState = (key: string) => store.findAlert(key) ?? snapshot().ended.get(key);
  const listFlapping = (monitors: readonly string[]) =>
    Promise.resolve(monitors.filter((id) => store.findAlert(`flapping/${id}`)?.over === null));
  const isOwn = (alert: AlertMessage, reach: Reach, among: readonly string[]): boolean => {
    if (isIncident(alert)) return among.includes(alert.monitor.id);
    const all = buildStory(alert).keys.flatMap((key) => findState(key) ?? []);
    return all.some(({ facts }) => isWithin(reach, facts, snapshot().memberships));
  };
  return {
    ...listedChannels(() => snapshot().routing.channels),
    findAddressee: (channel) => Promise.resolve(recallAddressee(snapshot(), channel)),
    findReach: (channel) => Promise.resolve(findChannelReach(snapshot().routing.teams, channel)),
    findFromName: ({ definition }) => Promise.resolve(definition.only && snapshot().operatorName),
    listMonitors: (reach) =>
      Promise.resolve(
        [...snapshot().memberships].flatMap(([id, teams]) => (reach.has({ teams }) ? id : [])),
      ),
    areOwn: (all, reach, among) => Promise.resolve(all.map((one) => isOwn(one, reach, among))),
    listMoves: (key) => Promise.resolve(findState(key)?.movedFrom ?? []),
    readMonitors(ids) {
      const { subjects } = store.configAt(clock());
      return Promise.resolve({ monitors: ids.flatMap((id) => subjects.get(id)?.monitor ?? []) });
    },
    async loadAlerts({ channel, payload, owed }) {
      const keys = listOwedAlerts(owed, payload as Message).map(({ key }) => key);
      const named = await followFlapping(alerts, await alerts.find('key', keys), listFlapping);
      return withRoutedPeers(alerts, named, channel);
    },
    findAlerts: (keys) => alerts.find('key', keys),
    loadAnswerable: async ({ id }) => (await alerts.findMessage(id))?.alerts ?? [],
    listFlapping,
    readConfig: (_, atMs) => Promise.resolve(store.configAt(atMs)),
  };
}
