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
import { UNKNOWN_MONITORS, type Evaluation } from './notices.ts';

/** For all channels: one message for each topic that started to fail, and one for each that recovered. */
export function messagesOf(
  { notify, ended, failing, pending }: Evaluation,
  unknown: Unknowns,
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
  return [
    ...failingMessages(notify, nowMs, apiUrl),
    ...recoveredMessages(recovered, nowMs, apiUrl).map((one) =>
      agree && one.topic === 'clock.wrong' ? { ...one, summary: 'All clocks agree again' } : one,
    ),
    ...(isAboutMonitors
      ? [monitoringMessageOf({ ...unknown, isCutOff: pending.some(isCutOff) }, nowMs, apiUrl)]
      : []),
  ];
}
