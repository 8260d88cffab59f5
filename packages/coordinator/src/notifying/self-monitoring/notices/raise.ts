/**
 * Keeps the router's alerts in line with the notices.
 *
 *     to be notified ---------------------------> its alert opens, or is updated
 *     the same while the router is stuck -------> queued past it; its alert opens as sent
 *     its text has changed ---------------------> its alert is reworded without a message
 *     ended ------------------------------------> its alert is resolved
 *     replaced ---------------------------------> its alert is resolved without a message
 */
import type { Voter } from '@trustmonitor/evidence';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectRegionTeams } from '../../../platform/store/private-regions.ts';
import { enqueue } from '../../delivery/enqueue.ts';
import {
  insertAlertEvents,
  rewordAlerts,
  type NewAlertEvent,
} from '../../../messages/alerts-table.ts';
import { selectNoticeAlerts, type NoticeAlert } from '../../../messages/notice-alerts-table.ts';
import { groupMessages } from '../../../messages/message.ts';
import type { AlertMessage } from '../../../messages/story.ts';
import { writeOpening } from '../../../alerting/notices/notice-event.ts';
import { writeEnd, writeStart, type Situation } from './message.ts';
import {
  keyOf,
  UNKNOWN_MONITORS,
  type Evaluation,
  type FiringNotice,
  type Notice,
} from './notices.ts';
import { sendOwedRecoveries } from './owed-recoveries.ts';

interface Scene extends Situation {
  readonly voters: readonly Voter[];
  readonly isRouterStuck: boolean;
}

/** Call under the lock of the notices. Returns the messages that are news. */
export async function raiseAlerts(
  tx: Queryable,
  { notify, ended, failing }: Evaluation,
  scene: Scene,
): Promise<AlertMessage[]> {
  const teams = await selectRegionTeams(tx);
  const findTeam = (notice: Notice) => teams.get(findRegion(notice, scene.voters));
  const open = new Map((await selectNoticeAlerts(tx)).map((one) => [one.facts.key, one]));
  const events: NewAlertEvent[] = [];
  const direct: DirectNotice[] = [];
  for (const notice of notify) {
    const { facts, message } = await writeOpening(tx, writeStart(notice, scene), findTeam(notice));
    const known = open.get(facts.key);
    const sent = { ...facts.notice, isSent: scene.isRouterStuck && !known };
    if (sent.isSent) direct.push({ ...notice, channels: sent.channels });
    events.push({
      step: known ? 'updated' : 'opened',
      facts: { ...known?.facts, ...facts, notice: sent },
      message: { ...message, ...(known && { notice: known.message.notice }) },
    });
  }
  await enqueuePastRouter(tx, direct, scene);
  const replaced = new Set(failing.flatMap(({ replaces = [] }) => replaces));
  for (const notice of ended) {
    const known = open.get(keyOf(notice));
    if (known === undefined) continue;
    const message = {
      ...writeEnd(notice, scene, Math.min(notice.sinceMs, Date.parse(known.message.since))),
      notice: known.message.notice,
      ...(replaced.has(notice.subject) && SILENT),
    };
    events.push({ step: 'resolved', facts: known.facts, message });
  }
  await insertAlertEvents(tx, events);
  await rewordAlerts(
    tx,
    failing.flatMap((one) => findNewWords(one, open.get(keyOf(one)), findTeam(one))),
  );
  return [
    ...events.flatMap(({ message }) => ('isSilent' in message ? [] : message)),
    ...(await sendOwedRecoveries(
      tx,
      ended.filter((one) => !open.has(keyOf(one))),
      scene,
    )),
  ];
}

function findNewWords({ topic, detail }: Notice, alert: NoticeAlert | undefined, team = '') {
  if (alert === undefined || topic === UNKNOWN_MONITORS || alert.message.summary === detail)
    return [];
  // A team's alert must not come to name the machines of others.
  const isForSameReaders = (alert.facts.monitor?.teams ?? []).every((one) => one === team);
  return isForSameReaders ? [{ alertKey: alert.facts.key, summary: detail }] : [];
}

type DirectNotice = FiringNotice & { readonly channels: readonly string[] };

/** The subjects of a topic share a message, as they do in the router. */
async function enqueuePastRouter(tx: Queryable, all: readonly DirectNotice[], scene: Scene) {
  const alike = Map.groupBy(all, (one) => [one.topic, one.subject === '', ...one.channels].join());
  for (const some of alike.values()) {
    const messages = some.map((one) => writeStart(one, scene));
    await enqueue(tx, some[0]?.channels ?? [], groupMessages(messages, scene.nowMs));
  }
}

/** See `joinNoticeDrafts`. */
export const SILENT = { isSilent: true };

/** Empty if it is not about one region. */
export function findRegion({ topic, subject, isShared }: Notice, voters: readonly Voter[]): string {
  if (topic.startsWith('region.')) return subject;
  if (isShared === true) return '';
  const [machine] = subject.split(', ');
  return voters.find(({ agent }) => machine === `agent ${agent}`)?.region ?? '';
}
