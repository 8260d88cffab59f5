/** Emits one event for a lost permanent agent, from whichever coordinator notices first. */
import { formatTimestamp, isEphemeral } from '@trustmonitor/protocol';
import { LOST_IN_DATABASE_AFTER_MS } from '../../core/agents/lost.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { hasAgentsToMarkLost, markAgentsLost } from '../../platform/store/agents.ts';
import type { Database } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';

export async function emitLostAgents(database: Database, clock: Clock): Promise<void> {
  const now = clock();
  const before = new Date(now - LOST_IN_DATABASE_AFTER_MS);
  if (!(await hasAgentsToMarkLost(database, before))) return;
  await database.transaction(async (tx) => {
    const lost = await markAgentsLost(tx, before);
    await insertEvents(
      tx,
      lost
        .filter((agent) => !isEphemeral(agent))
        .map(({ agent, region, lastSeenAt }) => ({
          type: 'agent.lost',
          at: formatTimestamp(now),
          agent,
          region,
          lastSeenAt: lastSeenAt.toISOString(),
        })),
    );
  });
}
