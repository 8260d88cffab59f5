/** What a check learns of a server besides the answer to its request. */
import { isStrictAbout } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Run } from '../run.ts';
import { refusal } from './frame.ts';

const ASIDE_MS = 3_000;

/** For a request that no application makes: its time is no latency, and if it fails or is late, the result is null. */
export async function askAside<T>(run: Run, ask: () => Promise<T>): Promise<T | null> {
  const startedAt = performance.now();
  const answer = ask().catch(() => null);
  const isInTime = await finishesWithin(
    Math.max(0, Math.min(ASIDE_MS, run.remainingMs() / 2)),
    answer,
  );
  run.exclude(startedAt);
  return isInTime ? answer : null;
}

export interface Impairment {
  readonly words: string;
  readonly refusesReads?: boolean;
}

/** Throws for a server that refuses reads, and warns of anything less. */
export function judgeHealth(run: Run, found: Impairment | null): void {
  if (found === null) return;
  const { words, refusesReads = false } = found;
  if (refusesReads && isStrictAbout(run.context, 'refusedReads')) throw refusal(run, words);
  const offer = 'To count that as down, write `strict: { refusedReads: true }`';
  run.warn('server_impaired', refusesReads ? `it refuses reads: ${words}. ${offer}` : words);
}
