/** Regions without agents: a notice for each, or one for the server if they all vanish together. */
import { OWN_REGION, isPush, type EnrolledRegion } from '@trustmonitor/protocol';
import { CUT_OFF } from '../../../messages/kinds/unknown.ts';
import { HOLD_MS, type FiringNotice, type Notice } from './notices.ts';

interface Absent {
  readonly lost: readonly string[];
  readonly drained: ReadonlyMap<string, unknown>;
}

const topic = 'region.lost';

export const isCutOff = (notice: Pick<Notice, 'topic' | 'subject'>): boolean =>
  notice.topic === topic && notice.subject === '';

export function lostRegionNotices(
  members: readonly EnrolledRegion[],
  { lost, drained }: Absent,
  open: readonly FiringNotice[],
): Notice[] {
  const regions = members
    .filter((one) => !isPush(one) && one.private !== true)
    .map(({ region }) => region);
  const voting = regions.filter((region) => !drained.has(region));
  const blinds = voting.every((region) => lost.includes(region));
  const each = lost
    .filter((region) => regions.includes(region))
    .map((subject): Notice => {
      const detail =
        regions.length === 1
          ? 'No agent is connected, so outages go unnoticed'
          : `No agent in ${subject} is connected, so the region has no vote`;
      return { topic, subject, detail, blinds };
    });
  for (const { region: subject, private: isPrivate } of members) {
    if (isPrivate !== true || !lost.includes(subject)) continue;
    const detail = `The site ${subject} is offline: no agent is connected, so nothing is checked from there`;
    each.push({ topic, subject, detail, blinds: false });
  }
  // The server's own agent needs no network to stay connected.
  const remote = voting.filter((region) => region !== OWN_REGION);
  const wasLost = (region: string): boolean =>
    open.some((one) => one.topic === topic && one.subject === region);
  const isTogether = open.some(isCutOff) || remote.filter((one) => !wasLost(one)).length > 1;
  if (!isTogether || remote.length === 0 || !remote.every((one) => lost.includes(one))) return each;
  return [
    { topic, subject: '', detail: CUT_OFF, blinds: true },
    ...each.filter(({ subject }) => wasLost(subject)),
  ];
}

/** Agents reconnect one by one. The server's notice waits for them, so that the slower ones raise no alerts. */
export class Reconnection {
  #cutOffAtMs = -Infinity;

  /** The open notice, if it is no longer among the problems but must stay. */
  hold(problems: readonly Notice[], open: readonly FiringNotice[], nowMs: number): Notice[] {
    if (problems.some(isCutOff)) {
      this.#cutOffAtMs = nowMs;
      return [];
    }
    const isAwaited = problems.some((one) => one.topic === topic);
    return isAwaited && nowMs - this.#cutOffAtMs <= HOLD_MS ? open.filter(isCutOff) : [];
  }
}
