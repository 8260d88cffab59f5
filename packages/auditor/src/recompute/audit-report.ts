/**
 * Recomputes an uptime report from the agents' signed results. Only the pinned root is trusted.
 *
 *     the report verifies -> the part whose results are kept -> its stretch of the log -> the votes -> the recount
 *
 * Anything missing from the report decides the answer. Otherwise any doubt does.
 */
import {
  findHoldMs,
  findResultsStartMs,
  intersection,
  LONGEST_ROUND_MS,
  MAX_CLOCK_SKEW_MS,
  overlap,
  periodIn,
  recountReport,
  type Recount,
  type RecountFinding,
  type Span,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { formatTimestamp, isTrustMonitorError } from '@trustmonitor/protocol';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { trustedRing } from '../log/trust.ts';
import { instant } from '@trustmonitor/cli-base/output/words';
import { collectVotes, type Overdue } from './collect-votes.ts';
import type { DoubtCode } from './doubts.ts';
import { verifyStretch } from './log-stretch.ts';
import type { OpenedReport } from './open-reports.ts';
import { openComposite } from './open-composite.ts';

interface Finding extends Omit<RecountFinding, 'code'> {
  readonly code:
    | RecountFinding['code']
    | DoubtCode
    | 'log.restored'
    | 'result.late'
    | 'audit.impossible';
}

type Period = Readonly<Record<'from' | 'to', string>>;

export interface ReportAudit {
  readonly answer: 'agrees' | 'missing' | 'cannot-tell';
  readonly monitor: string;
  readonly reported: Period & Readonly<Record<'measuredMs' | 'downMs' | 'unmeasuredMs', number>>;
  /** Of the part whose results are kept; null if nothing could be counted. */
  readonly recomputed:
    | (Period & Omit<Recount, 'findings'> & Readonly<Record<'batches' | 'results', number>>)
    | null;
  /** In order of time. */
  readonly findings: readonly (Period & Omit<Finding, keyof Span>)[];
}

type Outcome = Pick<ReportAudit, 'recomputed'> & { readonly findings: readonly Finding[] };

/** Throws transport errors. */
export async function auditReport(
  opened: OpenedReport,
  client: LogClient,
  progress: (share: number) => void,
): Promise<ReportAudit> {
  const { monitor, from, to, figure, time } = opened.report;
  const { recomputed, findings } = await recompute(opened, client, progress).catch(
    (error: unknown) => {
      if (isTrustMonitorError(error, 'message.malformed')) return giveUp(opened, error.message);
      throw error;
    },
  );
  const levels = new Set(findings.map(({ level }) => level));
  const unmeasuredMs = time.unknownMs + time.unmeasuredMs;
  return {
    answer: levels.has('missing') ? 'missing' : levels.has('doubt') ? 'cannot-tell' : 'agrees',
    monitor,
    reported: { from, to, measuredMs: figure.countedMs, downMs: figure.downMs, unmeasuredMs },
    recomputed,
    findings: findings
      .toSorted((a, b) => a.fromMs - b.fromMs)
      .map(({ level, code, detail, ...span }) => ({ level, code, ...showSpan(span), detail })),
  };
}

async function recompute(
  opened: OpenedReport,
  client: LogClient,
  progress: (share: number) => void,
): Promise<Outcome> {
  const { incidents, reportLeaf, root } = opened;
  const { history } = opened.report;
  if (reportLeaf === null) return giveUp(opened, 'the network has no transparency log');
  if (history === undefined)
    return giveUp(opened, 'the report is of an early format, without rules');
  const report = { ...opened.report, history };
  const ring = trustedRing(await client.keyRings(), root);
  if (ring.at(report.keyring.version)?.digest !== report.keyring.digest)
    return giveUp(opened, 'the server does not show the key ring that the report names');

  const composite = await openComposite(opened, ring, client);
  const period = periodIn(report);
  // A member's verdict at the start is from before it, too.
  const memberHoldMs = Math.max(
    0,
    ...composite.members.map((member) => findHoldMs({ ...report, ...member })),
  );
  const holdMs = findHoldMs(report) + memberHoldMs;
  const startMs = findResultsStartMs(report) - memberHoldMs;
  const kept = await client.period(formatTimestamp(startMs), report.to);
  const keptMs = Date.parse(kept.keptFrom);
  const needed = { ...period, fromMs: Math.max(startMs, keptMs) + LONGEST_ROUND_MS };
  const audited = keptMs <= startMs ? period : { ...period, fromMs: needed.fromMs + holdMs };
  if (!(audited.fromMs < audited.toMs))
    return giveUp(opened, `the server keeps no results from before ${instant(kept.keptFrom)}`);

  const stretch = verifyStretch(kept, needed, reportLeaf, ring);
  const request = { report, reportLeaf, ring, stretch, needed, members: composite.members };
  const { votes, activity, doubts, overdue, ...counts } = await collectVotes(
    request,
    client,
    progress,
  );
  const lacking = [...doubts, ...listRestores(ring, audited)];
  const { findings, ...recount } = recountReport({
    report,
    incidents,
    ring,
    votes,
    composite,
    audited,
    incomplete: lacking.map(({ fromMs, toMs }) => ({
      fromMs: fromMs - MAX_CLOCK_SKEW_MS,
      toMs: toMs + holdMs,
    })),
    wasActive: (region, span) => activity.has(region, span),
  });
  return {
    recomputed: { ...showSpan(audited), ...recount, ...counts },
    findings: [
      ...findings,
      ...noteOverdue(overdue),
      ...lacking.map((one): Finding => ({ ...one, level: 'doubt' })),
    ],
  };
}

function noteOverdue({ votes, failures, ...span }: Overdue): Finding[] {
  const detail = `results of agents that were cut off arrived after the report was signed, and are not counted: ${failures} of ${votes} failed`;
  return votes === 0 ? [] : [{ ...span, level: 'note', code: 'result.late', detail }];
}

function listRestores({ document }: TrustedKeyRing, audited: Span): Omit<Finding, 'level'>[] {
  const detail = 'the server was restored from a backup, and lost the results of this time';
  return (document.gaps ?? [])
    .map(({ from, until }) => periodIn({ from, to: until }))
    .filter((gap) => overlap(gap, audited) > 0)
    .map((gap) => ({ ...intersection(gap, audited), code: 'log.restored', detail }));
}

const giveUp = ({ report }: OpenedReport, detail: string): Outcome => ({
  recomputed: null,
  findings: [{ ...periodIn(report), level: 'doubt', code: 'audit.impossible', detail }],
});

const showSpan = ({ fromMs, toMs }: Span): Period => ({
  from: formatTimestamp(fromMs),
  to: formatTimestamp(toMs),
});
