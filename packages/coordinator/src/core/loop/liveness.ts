/** Whether this coordinator is making progress, not merely running. */
import type { Bus } from '@trustmonitor/bus';
import { within } from '@trustmonitor/timeouts';
import type { DecisionLoop } from './decision-loop.ts';
import type { Database } from '../../platform/store/database.ts';

/** Beyond this lag the loop is stuck or far behind. */
const MAX_LAG_MS = 30_000;
const DATABASE_LIMIT_MS = 5_000;

export interface DecidingDeps {
  readonly loop: Pick<DecisionLoop, 'isFresh' | 'ownedShards' | 'isDatabaseUnavailable' | 'lagMs'>;
  readonly bus: Pick<Bus, 'connected'>;
  readonly database: Pick<Database, 'query'>;
}

/** The first reason why the coordinator is not deciding, or null if it is. */
export async function whyIdle({ loop, bus, database }: DecidingDeps): Promise<string | null> {
  if (!loop.isFresh) return 'its leases may have expired';
  if (!bus.connected) return 'the broker is unavailable';
  if (loop.ownedShards.length === 0) return 'other coordinators have all monitors';
  if (loop.isDatabaseUnavailable) return 'decisions cannot be written';
  if (loop.lagMs > MAX_LAG_MS) return `rounds are ${Math.round(loop.lagMs / 1_000)} s overdue`;
  return databaseAnswers(database);
}

function databaseAnswers(database: Pick<Database, 'query'>): Promise<string | null> {
  const answer = database.query('select 1').then(
    () => null,
    () => 'the database is unavailable',
  );
  return within(DATABASE_LIMIT_MS, answer, () => 'the database does not answer');
}
