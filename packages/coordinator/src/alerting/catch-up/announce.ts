/** Says once what the late rounds have shown. An outage that is over pages nobody. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import { readTimelines } from '../../history/timeline/timelines.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { raiseOneOff, writeOpening } from '../notices/notice-event.ts';
import { reachOfChannel } from '../../recipients/channels/channel-reach.ts';
import { insertAlertEvents } from '../../messages/alerts-table.ts';
import {
  withFindings,
  writeCutOff,
  type Coverage,
  type FoundOutage,
  type GapMessage,
} from '../../messages/kinds/gap.ts';
import { selectWaiting, selectWatchedSince, takeFindings, takeHeldGaps } from './findings-table.ts';

const LONGEST_WAIT_MS = 5 * MINUTE_MS;
/** Less than this is not worth a word, as with gaps. */
const NOTABLE_MS = MINUTE_MS;

interface Now {
  readonly nowMs: number;
  readonly apiUrl: string;
  /** Whether all late rounds are decided. */
  readonly isComplete: boolean;
}

/** The message about the server's gap carries the findings. Without one, news is an outage that nobody knows of, or knows with wrong times. */
export async function announceFindings(
  tx: Queryable,
  { nowMs, apiUrl, isComplete }: Now,
): Promise<void> {
  const waiting = await selectWaiting(tx);
  if (waiting === undefined) return;
  if ((!isComplete || waiting.mayBeInGap) && Math.abs(nowMs - waiting.sinceMs) < LONGEST_WAIT_MS)
    return;
  const [gaps, findings] = [await takeHeldGaps(tx), await takeFindings(tx)];
  const outages = findings.flatMap((one) => one.outages ?? []);
  for (const gap of gaps) {
    if (gap !== gaps.at(-1) || (findings.length === 0 && isComplete)) await raiseOneOff(tx, gap);
    else
      await send(tx, withFindings(gap, outages, isComplete, await countMeasured(tx, gap, nowMs)));
  }
  const news = outages.filter(isNews);
  if (gaps.length > 0 || news.length === 0) return;
  const span = {
    fromMs: findings[0]?.fromMs ?? nowMs,
    toMs: findings.reduce((ms, one) => Math.max(ms, one.toMs), 0),
  };
  await send(tx, withFindings(writeCutOff(span, nowMs, apiUrl, news), outages, isComplete), news);
}

function isNews(outage: FoundOutage): boolean {
  const { isAlerted, isCorrection, isPlanned, isConfirmed, since, until } = outage;
  if (isPlanned) return false;
  if (isAlerted) return isCorrection === true;
  return isConfirmed || Date.parse(until ?? since) - Date.parse(since) >= NOTABLE_MS;
}

async function countMeasured(
  db: Queryable,
  { since, at }: GapMessage,
  nowMs: number,
): Promise<Coverage> {
  const span = { fromMs: Date.parse(since), toMs: Date.parse(at) };
  const monitors = await selectWatchedSince(db, span.fromMs);
  const { measure } = await readTimelines(db, monitors, span, nowMs);
  return {
    monitors: monitors.length,
    measured: monitors.filter((id) => measure(id).unmeasuredMs < NOTABLE_MS / 2).length,
  };
}

/** With `news`, only to the channels that may know of any of it. */
async function send(
  tx: Queryable,
  message: GapMessage,
  news?: readonly FoundOutage[],
): Promise<void> {
  const { facts, ...opening } = await writeOpening(tx, message);
  const channels: string[] = [];
  for (const channel of facts.notice.channels) {
    const among = await (await reachOfChannel(tx, channel)).ids(tx);
    const sees = (monitor: string): boolean => among?.includes(monitor) ?? true;
    if (news?.some(({ monitor }) => sees(monitor)) ?? true) channels.push(channel);
  }
  await insertAlertEvents(tx, [{ ...opening, facts: { ...facts, notice: { channels } } }]);
}
