/** Deletes the demo's monitors, and changes those of the user that would fail without the demo. */
import { route } from '@trustmonitor/client';
import {
  BulkResult,
  matchRegions,
  MonitorResource,
  type EnrolledRegion,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { DemoDescription } from '@trustmonitor/cli-base/data-folder/stack-file';
import { DEMO_OWNER } from '../demo.ts';

interface Remains {
  readonly regions: readonly EnrolledRegion[];
  /** The regions that go. */
  readonly removed: readonly EnrolledRegion[];
  readonly deleted: readonly string[];
  readonly shop: DemoDescription | null;
}

/** Returns a sentence for each changed monitor. */
export async function detachFromDemo(
  api: ApiClient,
  demoAgents: readonly string[],
  shop: DemoDescription | null,
): Promise<string[]> {
  const [monitors, agents, regions] = [
    await api.monitors(),
    await api.agents(),
    await api.regions(),
  ];
  const goes = ({ region }: EnrolledRegion): boolean => {
    const own = agents.filter((one) => one.region === region);
    return own.length > 0 && own.every(({ agent }) => demoAgents.includes(agent));
  };
  const remains: Remains = {
    regions: regions.filter((one) => !goes(one)),
    removed: regions.filter(goes),
    deleted: monitors.flatMap(({ id, owner }) => (owner === DEMO_OWNER && shop !== null ? id : [])),
    shop,
  };
  const notes: string[] = [];
  for (const monitor of monitors.filter(({ id }) => !remains.deleted.includes(id))) {
    const changes = listChanges(monitor, remains);
    if (changes.length === 0) continue;
    const patch = changes.reduce((all, one) => ({ ...all, ...one.patch }), {});
    const path = route('/v1/monitors/{id}', { id: monitor.id });
    await api.described({ method: 'PATCH', path, body: patch, ifMatch: '*' }, MonitorResource);
    const file = monitor.owner === null ? '' : ' Change its file to match.';
    notes.push(`${monitor.name} ${changes.map(({ words }) => words).join(', and ')}.${file}`);
  }
  if (remains.deleted.length > 0)
    await api.post('/v1/bulk', BulkResult, {
      action: 'delete',
      ids: [...remains.deleted],
      includeOwned: true,
    });
  return notes;
}

interface Change {
  readonly patch: object;
  readonly words: string;
}

function listChanges(monitor: MonitorResource, remains: Remains): Change[] {
  const { shop, deleted } = remains;
  const changes = monitor.pingUrl === null ? listRegionChanges(monitor, remains) : [];
  const port = shop === null ? null : new URL(shop.url).port;
  const onShop = new RegExp(`(127\\.0\\.0\\.1|localhost)(:|","port":)${port}\\b`);
  if (port !== null && monitor.enabled && onShop.test(JSON.stringify(monitor.spec)))
    changes.push({ patch: { enabled: false }, words: 'is paused, because it checked the shop' });
  const { dependsOn = [] } = monitor;
  const kept = dependsOn.filter((one) => typeof one !== 'string' || !deleted.includes(one));
  if (kept.length < dependsOn.length)
    changes.push({ patch: { dependsOn: kept }, words: 'no longer depends on the shop' });
  return changes;
}

function listRegionChanges(
  { regions: named, policy }: MonitorResource,
  { regions, removed }: Remains,
): Change[] {
  if (matchRegions(named, removed).length === 0 && !named.some((one) => one.startsWith('!')))
    return [];
  const isUseless = (pattern: string): boolean => {
    const positive = [pattern.replace(/^!/, '')];
    return (
      matchRegions(positive, removed).length > 0 && matchRegions(positive, regions).length === 0
    );
  };
  const left = named.filter((pattern) => !isUseless(pattern));
  const patterns = matchRegions(left, regions).length === 0 ? ['*'] : left;
  const members = matchRegions(patterns, regions);
  const changes: Change[] = [];
  if (patterns.join() !== named.join()) {
    const words = `is now checked from ${members.map(({ region }) => region).join(', ')}`;
    changes.push({ patch: { regions: patterns }, words });
  }
  // Only a plain number can exceed the voting groups.
  if (Number(policy.quorum) > new Set(members.map(({ group }) => group)).size) {
    const words = `has the default quorum, because too few regions are left for ${policy.quorum}`;
    changes.push({ patch: { quorum: null }, words });
  }
  return changes;
}
