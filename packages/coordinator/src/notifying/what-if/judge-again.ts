/** Turns stored rounds into the engine's past, with each result judged by the limits on response time that are tried. */
import { compare, parseTimestamp, type CheckDefinition, type Result } from '@trustmonitor/protocol';
import type { PastCheck, PastRound } from '@trustmonitor/quorum';
import { readVote } from '../../core/votes/read-vote.ts';
import { listResults, type ReportedRound } from '../../platform/store/rounds/index.ts';
import { changesLimits, listLatencyLimits } from './edits.ts';

/** A stored round with each region's final result. */
export interface ReadRound extends Omit<PastRound, 'checks'> {
  readonly results: readonly { result: Result; askedAt: number; tookMs: number }[];
}

export function readRound(whole: ReportedRound): ReadRound {
  const { openedAtMs: openedAt, closedAtMs: closedAt, verdict, members } = whole.round;
  const all = listResults(whole).toSorted((a, b) => Number(b.counted) - Number(a.counted));
  const results = members.flatMap(({ region }) => {
    const final = all.find(({ result }) => result.final && result.region === region);
    if (final === undefined) return [];
    const { result, counted } = final;
    const first = all.find((one) => one.result.agent === result.agent && one.result.attempt === 1);
    const startedAt = parseTimestamp((first?.result ?? result).startedAt);
    const tookMs = parseTimestamp(result.startedAt) - startedAt + result.durationMs;
    // The agent's clock may be wrong. A check lies within its round, unless that was asked ahead.
    const askedAt = Math.min(Math.max(startedAt, openedAt), counted ? closedAt - tookMs : closedAt);
    // A vote that came too late must do so again.
    return { result, askedAt, tookMs: counted ? tookMs : Math.max(tookMs, closedAt - askedAt + 1) };
  });
  return {
    openedAt,
    closedAt,
    verdict,
    members: members.toSorted((a, b) => (a.region < b.region ? -1 : 1)),
    results: results.toSorted((a, b) => a.askedAt - b.askedAt),
  };
}

/** `ran`: the check that gave the results. */
export function judgeRounds(
  rounds: readonly ReadRound[],
  ran: CheckDefinition,
  tried: CheckDefinition,
): PastRound[] {
  const isJudgedAgain = changesLimits(ran, tried);
  return rounds.map(({ results, ...round }) => ({
    ...round,
    checks: results.map(({ result, askedAt, tookMs }) => ({
      askedAt,
      ...(isJudgedAgain
        ? judgeAgain(result, tookMs, ran, tried)
        : { vote: readVote(result, tried), tookMs }),
    })),
  }));
}

function judgeAgain(
  result: Result,
  tookMs: number,
  ran: CheckDefinition,
  tried: CheckDefinition,
): Omit<PastCheck, 'askedAt'> {
  const voteAs = (failed: string | null) => {
    const failure =
      failed === null ? null : ({ class: failed, attribution: 'target', detail: '' } as const);
    return readVote({ ...result, outcome: failure ? 'down' : 'up', failure } as Result, tried);
  };
  const vote = readVote(result, tried);
  if (result.outcome === 'abstain') return { vote, tookMs };
  if (tried.timeoutMs < Math.min(tookMs, ran.timeoutMs))
    return { vote: voteAs('read_timeout'), tookMs: tried.timeoutMs };
  if (tried.timeoutMs > ran.timeoutMs && result.failure?.class.endsWith('_timeout') === true)
    return { vote, tookMs: tried.timeoutMs, atBest: { vote: voteAs(null), tookMs } };
  const failed = result.response?.failedAssertions ?? [];
  const isOnlyLate =
    failed.length > 0 && failed.every(({ index }) => ran.assertions[index]?.subject === 'latency');
  if (result.outcome === 'down' && !isOnlyLate) return { vote, tookMs };
  const isInTime = listLatencyLimits(tried).every(({ phase, op, value }) => {
    const us = result.phases[`${phase}Us`];
    return us !== null && compare(op, us / 1_000, value);
  });
  return { vote: voteAs(isInTime ? null : 'latency_exceeded'), tookMs };
}
