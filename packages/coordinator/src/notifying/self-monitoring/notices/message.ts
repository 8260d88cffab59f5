/** Words the start and the end of one notice. */
import type { EnrolledRegion } from '@trustmonitor/protocol';
import {
  failingMessages,
  recoveredMessages,
  type AnyNotice,
} from '../../../messages/kinds/notice.ts';
import { monitoringMessageOf, type Unknowns } from '../../../messages/kinds/unknown.ts';
import { isCutOff } from './lost-notices.ts';
import type { FiringNotice, Pending } from './notices.ts';
import { isLostUplink } from './own-faults.ts';

export interface Situation {
  readonly unknown: Unknowns;
  readonly members: readonly EnrolledRegion[];
  /** All problems that the check found. */
  readonly pending: readonly Pending[];
  readonly nowMs: number;
  readonly apiUrl: string;
}

export const writeStart = (notice: FiringNotice, now: Situation): AnyNotice =>
  failingMessages([notice], now.nowMs, now.apiUrl)[0] ??
  writeUnknown(now, now.unknown.count || (notice.size ?? 1));

/** `sinceMs`: the start that its alert has named. */
export function writeEnd(
  notice: FiringNotice,
  now: Situation,
  sinceMs = notice.sinceMs,
): AnyNotice {
  const { topic, subject } = notice;
  const [message] = recoveredMessages([notice], now.nowMs, now.apiUrl);
  if (message === undefined)
    return writeUnknown({ ...now, unknown: { ...now.unknown, sinceMs } }, 0);
  // Clocks that are off alike share a notice, which is named after one of them.
  if (topic === 'clock.wrong' && !now.pending.some((one) => one.topic === topic))
    return { ...message, summary: 'All clocks agree again' };
  const isRemoved =
    topic.startsWith('region.') &&
    subject !== '' &&
    now.members.every(({ region }) => region !== subject);
  return isRemoved
    ? { ...message, summary: `No longer a region of this network: ${subject}` }
    : message;
}

/** Private regions have notices of their own, and may be one team's. */
function writeUnknown({ unknown, members: all, pending, nowMs, apiUrl }: Situation, count: number) {
  const members = all.filter((one) => one.private !== true);
  const silentRegions = unknown.silentRegions.filter(
    (region) => !all.some((one) => one.private === true && one.region === region),
  );
  const facts = {
    ...unknown,
    count,
    members,
    silentRegions,
    isCutOff: pending.some(isCutOff),
    isOffline: pending.some(isLostUplink),
  };
  return monitoringMessageOf(facts, nowMs, apiUrl);
}
