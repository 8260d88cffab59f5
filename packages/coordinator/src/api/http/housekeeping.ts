/** Deletes the API's expired data. Idempotent, so every replica runs it. */
import { ALERT_DAYS } from '../../platform/retention-periods.ts';
import type { FastifyInstance } from 'fastify';
import { pruneWarnings } from '../../alerting/warnings/warnings-table.ts';
import { pruneCarried } from '../../messages/carried-table.ts';
import { pruneAlerts } from '../../messages/alerts-table.ts';
import { pruneTrafficBans } from '../../alerting/traffic/bans/bans-table.ts';
import { pruneBans } from '../../manage/bans/bans-table.ts';
import { pruneEvents } from '../../platform/store/events.ts';
import { pruneIdempotency } from './idempotency-table.ts';
import { pruneNotices } from '../../notifying/self-monitoring/notices/notices-table.ts';
import { pruneSessions, pruneSignInCodes } from '../../manage/sign-in/sessions-table.ts';
import type { ApiContext } from './context.ts';
import { emitLostAgents } from '../../publishing/events/agent-watch.ts';
import { pruneCredentials } from '../../platform/accounts/credentials-table.ts';
import { backgroundJob, type PlainJob } from '../../platform/runtime/background-job.ts';
import { runWhileOpen } from './run-while-open.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { pruneFormers } from '../../recipients/channels/former-table.ts';
import { LONG_REST_MS, ONLY_SETTINGS } from '../../platform/runtime/calm.ts';

const EVENT_HOURS = 1;
const EVENT_ROWS = 100_000;
/** For bans, notices and warnings. */
const RETENTION_DAYS = 90;

const PRUNING = {
  name: 'prune-api-data',
  everyMs: LONG_REST_MS,
  retryMs: 60_000,
  firstInMs: 60_000,
};
/** Only these can grow quickly. */
const PRUNING_EVENTS = {
  name: 'prune-live-events',
  everyMs: 60_000,
  firstInMs: 60_000,
};
const WATCHING = {
  name: 'announce-lost-agents',
  everyMs: 2_000,
  /** Gives agents time to reconnect after this coordinator starts. */
  firstInMs: 30_000,
  mayOverlap: true,
};

export function startHousekeeping(
  app: FastifyInstance,
  { backgroundDatabase: database, calm, clock, log }: ApiContext,
): void {
  const attempt = (work: Promise<void>): Promise<void> =>
    work.catch((error: unknown) => pruning.fail(error));
  // One after the other: together they would open every connection of the pool.
  const pruning: PlainJob = backgroundJob(log, PRUNING, async () => {
    await attempt(pruneIdempotency(database));
    await attempt(pruneBans(database, RETENTION_DAYS));
    await attempt(pruneTrafficBans(database, RETENTION_DAYS));
    await attempt(pruneNotices(database, RETENTION_DAYS));
    await attempt(pruneCarried(database, RETENTION_DAYS));
    await attempt(pruneFormers(database));
    await attempt(pruneAlerts(database, ALERT_DAYS));
    await attempt(pruneWarnings(database, RETENTION_DAYS));
    await attempt(pruneSessions(database));
    await attempt(pruneSignInCodes(database));
    await attempt(pruneCredentials(database));
  });
  const events = backgroundJob(
    log,
    { ...PRUNING_EVENTS, rest: calm.rest(LONG_REST_MS, ['verdicts', 'alerts']) },
    () => pruneEvents(database, EVENT_HOURS, EVENT_ROWS),
  );
  const watching = backgroundJob(
    log,
    { ...WATCHING, rest: calm.rest(BEAT_MS, ONLY_SETTINGS) },
    () => emitLostAgents(database, clock),
  );
  for (const job of [pruning, events, watching]) runWhileOpen(app, job);
}
