/** Plays a monitor's rounds to one kind of warning, in simulated time. */
import {
  completeMonitor,
  type MonitorInput,
  type ResultV2,
  type Verdict,
} from '@trustmonitor/protocol';
import { initialState, type MonitorState } from '@trustmonitor/quorum';
import { newRoundId } from '../../src/core/rounds/round-id.ts';
import { buildEngineConfig } from '../../src/core/rounds/engine-config.ts';
import { judgeRound, type Known } from '../../src/alerting/warnings/judge.ts';
import { WARNING_KINDS } from '../../src/alerting/warnings/kinds/index.ts';
import { resultBy } from './hand-agent.ts';

export const T0 = Date.parse('2026-01-07T12:00:00Z');
export const REGIONS = ['ap', 'eu', 'us'];
export const iso = (ms: number): string => new Date(ms).toISOString();
export type Answer = Partial<ResultV2>;

/** One monitor whose regions take turns. `play` returns each change of its open problems. */
export function watch(name: string, input: Partial<MonitorInput> = {}) {
  const kind = WARNING_KINDS.find((one) => one.name === name)!;
  const monitor = completeMonitor({ name: 'Shop', url: 'https://shop.example/app', ...input });
  let state = initialState(1, buildEngineConfig(monitor));
  const members = REGIONS.map((region) => ({ region, group: region }));
  let known: Known = {};
  let atMs = T0;
  let turn = 0;
  const seenOf = (answer: (region: string) => Answer, verdict: Verdict) => {
    const region = REGIONS[turn++ % 3]!;
    const id = newRoundId(atMs);
    const base = resultBy({ agent: region, region }, {
      monitor: 'shop',
      round: id,
      check: { digest: '' },
    } as never);
    const result: ResultV2 = { ...base, v: 2, warnings: [], timeoutMs: 1, ...answer(region) };
    const votes = [{ agent: region, region, vote: result.outcome, slow: verdict === 'degraded' }];
    const times = { openedAt: atMs, closedAt: atMs };
    const round = { id, ...times, verdict, required: 2, members, votes, phase: 'primary' } as const;
    return { monitor, state, round, results: [result] };
  };
  return {
    reasons: () => known.open?.map(({ reason }) => reason),
    setState(changes: Partial<MonitorState>) {
      state = { ...state, ...changes };
    },
    restart(afterMs = 0) {
      const stored = JSON.stringify(kind.stored?.(known.memory) ?? null);
      known = { open: known.open ?? [], memory: JSON.parse(stored) ?? undefined };
      atMs += afterMs;
    },
    play(
      rounds: number,
      answer: Answer | ((region: string) => Answer),
      { verdict = 'up', everyMs = 30_000 }: { verdict?: Verdict; everyMs?: number } = {},
    ) {
      const changes: string[] = [];
      const identity = () =>
        (known.open ?? []).map((one) => `${one.subject} ${one.stage ?? 0}`).join();
      for (let i = 0; i < rounds; i++, atMs += everyMs) {
        const before = identity();
        known = judgeRound(
          kind,
          seenOf(typeof answer === 'function' ? answer : () => answer, verdict),
          known,
        );
        if (identity() !== before)
          changes.push(known.open?.map(({ summary }) => summary).join() || 'resolved');
      }
      return changes;
    },
  };
}
