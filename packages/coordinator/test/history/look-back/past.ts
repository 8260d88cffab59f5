/** An invented past of single checks, written and packed by the product's own code. */
import { DAY_MS, type ResultV1 } from '@trustmonitor/protocol';
import { packDue } from '../../../src/history/rollups/pack-rounds.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import type { Database } from '../../../src/platform/store/database.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { appendToJournal, type WholeRound } from '../../../src/platform/store/rounds/index.ts';
import { newId, resultOf, roundRow } from '../../support/rows.ts';

const REGIONS = ['ap', 'eu', 'us'];
const MODEL = resultOf();

export const takes = (processingUs: number): Partial<ResultV1> => ({
  phases: { ...MODEL.phases, processingUs, totalUs: processingUs + 1_000 },
});

export function inventRound(monitor: string, atMs: number, turn: number, changes: object) {
  const [id, region] = [newId(atMs), REGIONS[turn % REGIONS.length]!];
  const voter = { region, agent: `${region}-1` };
  const result = {
    ...MODEL,
    ...takes(50_000 + (atMs % 977)),
    ...voter,
    monitor,
    round: id,
    ...changes,
  };
  const votes = [{ ...voter, vote: result.outcome, slow: false }];
  const times = { openedAtMs: atMs, closedAtMs: atMs + 60 };
  const stored = { round: id, batch: '00'.repeat(32), index: 0, counted: true };
  return {
    round: roundRow({ id, monitor, ...times, verdict: 'up', votes }),
    results: [{ ...stored, leaf: JSON.stringify(result), receivedAtMs: atMs + 60 }],
  } satisfies WholeRound;
}

interface Past {
  readonly fromMs: number;
  readonly toMs: number;
  readonly intervalMs: number;
  readonly change: (atMs: number) => Partial<ResultV1>;
}

/** The last hours stay in the journal, as in a running network. */
export async function writePast(database: Database, monitor: string, past: Past): Promise<void> {
  const { fromMs, toMs, intervalMs, change } = past;
  await ensurePartitionsBetween(database, Math.floor(fromMs / DAY_MS), Math.floor(toMs / DAY_MS));
  await database.query('update monitor set created_at = $2 where id = $1', [
    monitor,
    new Date(fromMs),
  ]);
  const rounds = Array.from({ length: Math.floor((toMs - fromMs) / intervalMs) }, (_, i) =>
    inventRound(monitor, fromMs + i * intervalMs, i, change(fromMs + i * intervalMs)),
  );
  while (rounds.length > 0) await appendToJournal(database, rounds.splice(0, 1_000));
  await rollUp(database, { rawDays: 15, minuteDays: 15 }, Date.now());
  await packDue(database, Date.now());
}
