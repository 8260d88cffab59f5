/** A region's own health, apart from that of the targets, and what the regions add up to. */
import {
  isForecast,
  type AgentResource,
  type RegionHour,
  type RegionResource,
  type Verdict,
} from '@trustmonitor/protocol';
import { gridOf, type Cell } from '../model/bars.ts';
import { capitalised, plural } from '../model/words.ts';
import { countDownEverywhere, findRegionalFailures, type ComparedMonitor } from './differences.ts';

export interface Health {
  readonly tone: Verdict | 'paused' | 'pending';
  readonly words: string;
}

const QUARANTINES = {
  canaries: 'Quarantined: its uplink failed',
  flagged: 'Quarantined: it forged results',
  lost: 'Reconnecting',
};

const SHORTAGES = new Map([
  ['uplink', 'Its uplink fails'],
  ['resolver', 'Its resolver fails'],
  ['ipv4', 'Its IPv4 fails'],
  ['ipv6', 'Its IPv6 fails'],
  ['proxy', 'A proxy fails'],
  ['tls-hello', 'Its network refuses large TLS hellos'],
  ['cpu', 'Too busy to measure: add an agent'],
]);

export function judgeRegion(region: RegionResource, agents: readonly AgentResource[]): Health {
  const { drain, alive, quarantine, flagged } = region;
  if (region.empty === true)
    return { tone: 'pending', words: drain === null ? 'No agents' : 'Drained, no agents' };
  if (drain !== null) return { tone: 'paused', words: 'Drained' };
  if (alive === 0) return { tone: 'unknown', words: 'No agent online' };
  if (quarantine !== null) return { tone: 'unknown', words: QUARANTINES[quarantine.reason] };
  const own = agents.filter((one) => one.region === region.region);
  const working = own.filter((one) => one.drain === null);
  if (own.length > 0 && working.length === 0)
    return { tone: 'paused', words: 'Its agents are drained' };
  const online = working.filter(({ state }) => state === 'alive');
  const shortage = online.flatMap(({ shortages }) => shortages).find((one) => !isForecast(one));
  if (shortage !== undefined)
    return {
      tone: 'degraded',
      words: SHORTAGES.get(shortage.kind) ?? capitalised(shortage.detail),
    };
  if (flagged > 0) return { tone: 'degraded', words: `${plural(flagged, 'agent')} unreliable` };
  const offline = working.length - online.length;
  if (offline > 0) return { tone: 'degraded', words: `${plural(offline, 'agent')} offline` };
  return { tone: 'up', words: 'Healthy' };
}

const LIST = new Intl.ListFormat('en-GB');
export const nameRegions = (names: readonly string[]): string =>
  names.length > 3 ? plural(names.length, 'region') : LIST.format(names);

/** Is it the targets or the regions, and where? */
export function judgeAll(
  all: readonly RegionResource[],
  agents: readonly AgentResource[],
  monitors: readonly ComparedMonitor[],
): Health {
  const regions = all.filter(({ empty }) => empty !== true);
  if (regions.length === 0)
    return { tone: 'pending', words: all.length === 0 ? 'No regions yet' : 'No agents' };
  const failing = new Set(findRegionalFailures(monitors).flatMap((one) => one.regions));
  const down = countDownEverywhere(monitors);
  const listRegions = (has: (tone: Health['tone']) => boolean): string[] =>
    regions.filter((one) => has(judgeRegion(one, agents).tone)).map(({ region }) => region);
  const drained = listRegions((tone) => tone === 'paused');
  if (drained.length === regions.length)
    return { tone: 'unknown', words: 'All regions are drained' };
  const unwell = listRegions((tone) => tone !== 'up' && tone !== 'paused');
  const problems: Health[] = [];
  if (down > 0) {
    const where = failing.size > 0 ? ' everywhere' : ', and no region disagrees';
    problems.push({ tone: 'down', words: `${plural(down, 'monitor')} down${where}` });
  }
  if (failing.size > 0)
    problems.push({ tone: 'partial', words: `Down from ${nameRegions([...failing])}` });
  if (unwell.length > 0)
    problems.push({ tone: 'degraded', words: `Agent problems in ${nameRegions(unwell)}` });
  const [worst] = problems;
  if (worst !== undefined)
    return { tone: worst.tone, words: problems.map(({ words }) => words).join(' · ') };
  const vacant = all.flatMap(({ region, empty }) => (empty === true ? region : []));
  const idle = [
    ...(drained.length > 0 ? [`Drained: ${nameRegions(drained)}`] : []),
    ...(vacant.length > 0 ? [`No agents in ${nameRegions(vacant)}`] : []),
  ];
  if (idle.length === 0) return { tone: 'up', words: 'All regions are healthy' };
  return { tone: 'up', words: [...idle, 'All others are healthy'].join(' · ') };
}

/** For a monitor that names no regions and no quorum. Regions at one provider have one vote. */
export function describeQuorum(regions: readonly RegionResource[]): string {
  const countVotes = (some: readonly RegionResource[]) =>
    new Set(some.map(({ group }) => group)).size;
  const shared = regions.filter((one) => one.private !== true);
  const votes = countVotes(shared);
  const providers = votes < shared.length ? ` in ${plural(votes, 'voting group')}` : '';
  const subject = plural(shared.length, 'public region') + providers;
  if (votes < 2) return subject;
  const needed = Math.floor(votes / 2) + 1;
  const spare =
    countVotes(
      shared.filter((one) => one.alive > 0 && one.drain === null && one.quarantine === null),
    ) - needed;
  return `${subject}, ${needed} must agree · ${spare < 0 ? 'too few can vote' : `you can lose ${spare || 'none'}`}`;
}

/** Below this share, failures are the internet's usual noise. */
const NOTABLE_SHARE = 0.01;

/** One monitor that is down everywhere must not colour every region's day. */
export function drawDay(region: string, hours: readonly RegionHour[], nowMs: number): Cell[] {
  const { fromMs, stepMs, cells } = gridOf('24h', nowMs);
  const own = new Map(
    hours.filter((one) => one.region === region).map((one) => [Date.parse(one.at), one]),
  );
  return Array.from({ length: cells }, (_, i): Cell => {
    const atMs = fromMs + i * stepMs;
    const hour = own.get(atMs);
    if (hour === undefined) return { atMs, state: null, words: 'no checks' };
    const { up, down, differing, abstain } = hour;
    const words = `${up} up, ${down} down (${differing} while up elsewhere), ${plural(abstain, 'abstention')}`;
    if (abstain >= up + down) return { atMs, state: 'unknown', words };
    if (down > up) return { atMs, state: 'down', words };
    return { atMs, state: differing >= (up + down) * NOTABLE_SHARE ? 'partial' : 'up', words };
  });
}
