/** Streams a period's batches and results side by side, an hour at a time, and keeps the votes on one monitor and its members. */
import {
  LONGEST_ROUND_MS,
  MAX_CLOCK_SKEW_MS,
  SignedVotes,
  isRepeated,
  type RecountInput,
  type Span,
  type CompositeMember,
} from '@trustmonitor/evidence';
import { HOUR_MS, resultParser, uuid7Time, type Result } from '@trustmonitor/protocol';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { Activity } from './activity.ts';
import { ChainPart } from './chain-part.ts';
import { Doubts, type Doubt } from './doubts.ts';
import { downloadAhead, forEachLine } from './downloads.ts';
import { readStretch, type LogStretch } from './log-stretch.ts';
import { ResultMatcher } from './match-results.ts';
import { openTile } from './open-tile.ts';
import { listVoters, type Voter } from './voters.ts';

interface Request extends Pick<RecountInput, 'report' | 'ring'> {
  /** Of a composite. Their votes are added to them. */
  readonly members: readonly CompositeMember[];
  readonly reportLeaf: number;
  readonly stretch: LogStretch;
  /** When the rounds began whose votes are needed. */
  readonly needed: Span;
}

/** Votes of cut-off agents that were logged after the report, which therefore could not count them. */
export type Overdue = Record<'fromMs' | 'toMs' | 'votes' | 'failures', number>;

interface Collected {
  readonly votes: SignedVotes;
  readonly activity: Activity;
  readonly doubts: readonly Doubt[];
  readonly overdue: Overdue;
  readonly batches: number;
  readonly results: number;
}

/** Throws `message.malformed` if the log is not the one that the witnesses cosigned. */
export async function collectVotes(
  request: Request,
  client: LogClient,
  progress: (share: number) => void,
): Promise<Collected> {
  const { report, ring, stretch, needed } = request;
  const sealed = { fromMs: needed.fromMs, toMs: needed.toMs + MAX_CLOCK_SKEW_MS };
  const [votes, activity, doubts] = [new SignedVotes(), new Activity(sealed), new Doubts(sealed)];
  const overdue = { fromMs: Infinity, toMs: 0, votes: 0, failures: 0 };
  const matcher = createMatcher(request, votes, doubts, overdue);
  const voters = listVoters(
    ring,
    [report, ...request.members].flatMap(({ history }) => history.revisions),
  );
  const chains = new Map<Voter, ChainPart>();
  const first = Math.floor((needed.fromMs - LONGEST_ROUND_MS) / HOUR_MS);
  const last = Math.floor((sealed.toMs + MAX_CLOCK_SKEW_MS) / HOUR_MS);
  const hours = downloadAhead({ first, last, ahead: 1 }, (hour) => client.results(hour));
  let [nextHour, batches] = [first, 0];

  async function readResultsBefore(beforeMs: number): Promise<void> {
    for (; (nextHour + 1) * HOUR_MS <= beforeMs; nextHour += 1) {
      const next = await hours.next();
      if (next.done === true) return;
      await forEachLine(next.value[1], (line) => matcher.addResult(line));
      matcher.giveUpBefore(nextHour * HOUR_MS);
      progress((nextHour + 1 - first) / (last + 1 - first));
    }
  }

  progress(0);
  for await (const lines of readStretch(stretch, client)) {
    const timesMs: number[] = [];
    for (const batch of openTile(lines, voters, ring)) {
      const { voter, shown } = batch;
      if (voter.isConcerned && !chains.has(voter)) chains.set(voter, new ChainPart(voter, doubts));
      chains.get(voter)?.add(shown);
      if (shown === null) continue;
      matcher.addBatch(batch, shown);
      activity.note(voter.region, shown.sealedAtMs);
      timesMs.push(shown.sealedAtMs);
    }
    batches += timesMs.length;
    // The median, because one agent's clock may be wrong.
    const reachedMs = timesMs.toSorted((a, b) => a - b)[timesMs.length >> 1] ?? 0;
    await readResultsBefore(reachedMs - MAX_CLOCK_SKEW_MS);
  }
  await readResultsBefore(Infinity);
  matcher.giveUpBefore(Infinity);
  for (const chain of chains.values()) await chain.finish(client);
  return { votes, activity, doubts: doubts.list(), overdue, batches, results: matcher.matched };
}

function createMatcher(
  { report, members, reportLeaf, needed }: Request,
  votes: SignedVotes,
  doubts: Doubts,
  overdue: Overdue,
) {
  const byMonitor = new Map(members.map((one) => [one.monitor, one.votes])).set(
    report.monitor,
    votes,
  );
  return new ResultMatcher(new Set(byMonitor.keys()), doubts, (text, { voter, index }) => {
    const result = resultParser.parseJson(text, `a result of ${voter.agent}`);
    const atMs = uuid7Time(result.round);
    if (result.agent !== voter.agent) return;
    // A report of the last seconds is signed while a round is still open.
    const wasUnderWay = index > reportLeaf && atMs > needed.toMs - MAX_CLOCK_SKEW_MS;
    if (atMs < needed.fromMs || atMs >= needed.toMs) return;
    if (index > reportLeaf && isRepeated(result)) countOverdue(overdue, result, atMs);
    else if (!wasUnderWay) byMonitor.get(result.monitor)?.add(result, voter, index);
  });
}

function countOverdue(overdue: Overdue, { final, outcome }: Result, atMs: number): void {
  if (!final) return;
  overdue.fromMs = Math.min(overdue.fromMs, atMs);
  overdue.toMs = Math.max(overdue.toMs, atMs);
  overdue.votes += 1;
  if (outcome === 'down') overdue.failures += 1;
}
