/** Sends one message for each time in which an outage would not have been notified. */
import { randomUUID } from 'node:crypto';
import { uptime } from 'node:os';
import { raiseOneOff } from '../../../alerting/notices/notice-event.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import { endNotices, upsertNotices } from '../notices/notices-table.ts';
import { UNKNOWN_MONITORS } from '../notices/notices.ts';
import { hasAlertSpanning } from '../../../messages/notice-alerts-table.ts';
import {
  countWatched,
  extendLastWatched,
  lockLastWatched,
  upsertLastWatched,
  wasDatabaseLost,
  type LastWatched,
} from './self-check-table.ts';
import {
  GAP,
  RESTARTED_IN_MEMORY,
  writeGap,
  type GapEnd,
  type GapMessage,
} from '../../../messages/kinds/gap.ts';
import { together } from '../../../platform/store/ask-together.ts';
import { holdGap } from '../../../alerting/catch-up/findings-table.ts';
import type { TimeDoubts } from '../../../platform/runtime/clock.ts';

const THIS_PROCESS = randomUUID();
const PAUSED = 'the machine was paused, or its clock was set forward';

export interface Watching extends GapEnd {
  /** What this process saw fail since it last watched. */
  readonly failure: string | null;
  /** That failure was one of verdicts, while everything else worked. */
  readonly lackedOnlyVerdicts: boolean;
  readonly time: Pick<TimeDoubts, 'wasLeftBehind'>;
}

/** Stores that monitoring works now. Returns the message that it queued, if this ends a gap. */
export async function recordWatching(
  database: Database,
  now: Watching,
): Promise<GapMessage | null> {
  const { nowMs, gapMs } = now;
  const uptimeMs = uptime() * 1_000;
  const watched = { atMs: nowMs, process: THIS_PROCESS, uptimeMs };
  if (await extendLastWatched(together(database), watched, nowMs - gapMs)) return null;
  return database.transaction(async (tx) => {
    const last = await lockLastWatched(tx);
    await upsertLastWatched(tx, watched);
    if (last === null) return null;
    // Uptime includes a suspend, but not the pause of a virtual machine.
    const wasPaused = now.time.wasLeftBehind(last.atMs);
    const passedMs =
      last.process === THIS_PROCESS && !wasPaused ? uptimeMs - last.uptimeMs : Infinity;
    const sinceMs = Math.round(Math.max(last.atMs, nowMs - passedMs));
    if (nowMs - sinceMs <= gapMs || (await countWatched(tx, 1)) === 0) return null;
    const reason = wasPaused ? PAUSED : (last.reason ?? (await findReason(tx, last, now)));
    const message = writeGap(sinceMs, reason, now);
    const notice = { topic: GAP, subject: '', detail: message.summary, blinds: false } as const;
    await upsertNotices(tx, [{ ...notice, sinceMs, isNotified: true }]);
    await endNotices(tx, [notice], new Date(nowMs));
    const span = { fromMs: sinceMs, toMs: nowMs };
    const wasAnnounced = await hasAlertSpanning(tx, UNKNOWN_MONITORS, span, gapMs);
    const news = { ...message, ...(wasAnnounced && { wasAnnounced }) };
    // The end of that alert says how long it lasted.
    const isSaid = wasAnnounced && now.lackedOnlyVerdicts;
    if (!(await holdGap(tx, news)) && !isSaid) await raiseOneOff(tx, news);
    return message;
  });
}

async function findReason(
  tx: Queryable,
  { atMs, process: writer }: LastWatched,
  now: Watching,
): Promise<string | null> {
  const isLater = writer !== THIS_PROCESS && now.nowMs - performance.now() > atMs;
  if (!isLater) return now.failure;
  return (await wasDatabaseLost(tx, atMs, now.gapMs))
    ? RESTARTED_IN_MEMORY
    : 'the coordinator hung or crashed, or its machine stopped unexpectedly';
}
