/** Chooses the messages that an evaluation of the notices sends. */
import {
  failingMessages,
  recoveredMessages,
  type NoticeMessage,
} from '../../messages/kinds/notice.ts';
import {
  monitoringMessageOf,
  type MonitoringMessage,
  type Unknowns,
} from '../../messages/kinds/unknown.ts';
import { isCutOff } from './lost-notices.ts';
import { UNKNOWN_MONITORS, type Evaluation, type FiringNotice } from './notices.ts';
import type { EnrolledRegion } from '@trustmonitor/protocol';

/** For all channels: one message for each topic that started to fail, and one for each that recovered. */
export function messagesOf(
  { notify, ended, failing, pending }: Evaluation,
  unknown: Omit<Unknowns, 'members'> & { readonly members?: readonly EnrolledRegion[] },
  nowMs: number,
  apiUrl: string,
): (NoticeMessage | MonitoringMessage)[] {
  const replaced = new Set(failing.flatMap(({ replaces = [] }) => replaces));
  const recovered = ended.filter(
    ({ isNotified, subject, channels }) => isNotified && !channels && !replaced.has(subject),
  );
  // Clocks that are off alike share a notice, which is named after one of them.
  const agree = !pending.some(({ topic }) => topic === 'clock.wrong');
  const isAboutMonitors = [...notify, ...recovered].some(({ topic }) => topic === UNKNOWN_MONITORS);
  // Private regions have notices of their own, and may be one team's.
  const members = unknown.members?.filter((one) => one.private !== true) ?? [];
  const silentRegions = unknown.silentRegions.filter(
    (region) => !unknown.members?.some((one) => one.private === true && one.region === region),
  );
  return [
    ...failingMessages(notify, nowMs, apiUrl),
    ...writeRecoveries(recovered, unknown.members, nowMs, apiUrl).map((one) =>
      agree && one.topic === 'clock.wrong' ? { ...one, summary: 'All clocks agree again' } : one,
    ),
    ...(isAboutMonitors
      ? [
          monitoringMessageOf(
            { ...unknown, members, silentRegions, isCutOff: pending.some(isCutOff) },
            nowMs,
            apiUrl,
          ),
        ]
      : []),
  ];
}

/** The notice of a lost region also ends when the region is removed. */
export function writeRecoveries(
  ended: readonly FiringNotice[],
  members: readonly EnrolledRegion[] | undefined,
  nowMs: number,
  apiUrl: string,
): NoticeMessage[] {
  const removed = ended.filter(
    ({ topic, subject }) =>
      topic.startsWith('region.') &&
      subject !== '' &&
      members?.every(({ region }) => region !== subject),
  );
  const recovered = ended.filter((one) => !removed.includes(one));
  return [
    ...recoveredMessages(recovered, nowMs, apiUrl),
    ...recoveredMessages(removed, nowMs, apiUrl).map((one) => ({
      ...one,
      summary: `No longer a region of this network: ${one.subjects.join(', ')}`,
    })),
  ];
}
