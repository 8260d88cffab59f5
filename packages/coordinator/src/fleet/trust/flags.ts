/** Records that agents were flagged or cleared. */
import { formatTimestamp, type LiveEvent } from '@trustmonitor/protocol';
import { SYSTEM, insertAudit } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { doubtfulMonitors, unknownScore } from './score.ts';
import { lockTrust, upsertTrust, type StoredTrust } from './trust-table.ts';

export const isFlagged = ({ score }: StoredTrust): boolean => score.flaggedAtMs !== null;

/** For agents whose flag has just changed. Returns the events to publish. */
export async function auditFlags(
  tx: Queryable,
  changed: readonly StoredTrust[],
  nowMs: number,
): Promise<LiveEvent[]> {
  const events: LiveEvent[] = [];
  for (const trust of changed) {
    const { agent, score } = trust;
    const type = isFlagged(trust) ? 'agent.flagged' : 'agent.cleared';
    const monitors = isFlagged(trust) ? doubtfulMonitors(score) : [];
    await insertAudit(tx, { actor: SYSTEM, action: type, subject: agent, detail: { monitors } });
    events.push({ type, at: formatTimestamp(nowMs), agent, monitors });
  }
  return events;
}

/** Resets the scores of agents that have passed probation. Returns the events to publish. */
export async function resetTrust(
  tx: Queryable,
  agents: readonly string[],
  nowMs: number,
): Promise<LiveEvent[]> {
  const known = await lockTrust(tx);
  const trusts = [...new Set(agents)].flatMap((agent) => known.get(agent) ?? []);
  const reset = (trust: StoredTrust): StoredTrust => ({
    ...trust,
    score: { ...unknownScore(nowMs), totals: trust.score.totals },
  });
  await upsertTrust(tx, trusts.map(reset));
  return auditFlags(tx, trusts.filter(isFlagged).map(reset), nowMs);
}
