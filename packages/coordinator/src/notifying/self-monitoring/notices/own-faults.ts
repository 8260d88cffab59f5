/** What it means for the network that agents have lost their line, their resolver or an address family. Pure. */
import { isPush } from '@trustmonitor/protocol';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import { countGroups } from '../../../fleet/drains/rule.ts';
import type { RegionRecord } from '../../../fleet/quarantine/plan.ts';
import type { Notice } from './notices.ts';

interface Fleet {
  readonly keyRings: Pick<KeyRings, 'members' | 'voters'>;
  readonly quarantine: ReadonlyMap<string, RegionRecord>;
  readonly drained: Pick<ReadonlySet<string>, 'has'>;
}

export const isLostUplink = ({ topic, subject }: Pick<Notice, 'topic' | 'subject'>): boolean =>
  topic === 'selfcheck.failing' && subject.endsWith(', uplink');

/**
 * Takes the notices of all machines. If the regions without such a fault are no majority, the agents' notices explain
 * the monitors that have no verdict, which then share one alert. A region's quarantine stands for the notices of its agents.
 */
export function weighOwnFaults(
  notices: readonly Notice[],
  { keyRings, quarantine, drained }: Fleet,
): Notice[] {
  const findRegion = ({ topic, subject }: Notice): string | undefined =>
    topic === 'selfcheck.failing'
      ? keyRings.voters.find(({ agent }) => subject.startsWith(`agent ${agent}, `))?.region
      : undefined;
  const faulty = new Set(notices.map(findRegion));
  const members = keyRings.members.filter((one) => !isPush(one) && one.private !== true);
  const rest = members.filter(({ region }) => !faulty.has(region) && !drained.has(region));
  const isBlind = countGroups(rest) * 2 <= countGroups(members);
  return notices.map((notice) => {
    const region = findRegion(notice);
    if (region === undefined) return notice;
    const record = quarantine.get(region);
    const isQuiet = record?.reason === 'canaries' && record.sinceMs !== null;
    const blinds = isBlind && !isQuiet && members.some((one) => one.region === region);
    return { ...notice, blinds, ...(isQuiet && { isQuiet }) };
  });
}
