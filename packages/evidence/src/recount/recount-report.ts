/**
 * Compares a verified report with its monitor's signed votes.
 *
 * A report places its incidents and its maintenance in time, and has only totals for the rest. So outside those, and
 * wherever it lists a part of an incident as unobserved:
 *
 *     a quorum fails for longer than any confirmation takes  -> the report needs an incident
 *     a quorum fails                                         -> its other downtime must have room for that
 *     no good result covers the time                         -> its unmeasured time must, or the downtime that is left
 *
 * And anywhere, time in which a quorum has confirmed that the service is up may not be downtime.
 * Checks that agents repeated while they were cut off need their downtime, but may lack a signed incident.
 * A report may be worse than the votes where there are none: nothing is signed while the database is away.
 */
import { MINUTE_MS, type UptimeHistory, type UptimePredicate } from '@trustmonitor/protocol';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { incidentSpansOf, type IncidentSteps } from '../uptime/incident-spans.ts';
import { excludedIn, leastDown, periodIn, unobservedIn } from '../uptime/least-downtime.ts';
import {
  cutOut,
  intersection,
  lengthOf,
  outsideOf,
  overlap,
  total,
  type Span,
} from '../uptime/spans.ts';
import { judgeRounds, listPauses, listRuleSpans, type RuleSpan } from './judge-rounds.ts';
import type { SignedVotes } from './signed-votes.ts';
import { clipSpans, sumSpans } from './span-lists.ts';
import {
  traceRounds,
  findConfirmationMs,
  SPARE_ROUNDS,
  pickLive,
  type FailureRun,
} from './trace-rounds.ts';
import {
  traceComposite,
  type Composite,
  type CompositeTrace,
  type TracedMember,
} from './trace-composite.ts';

export interface RecountInput {
  readonly report: UptimePredicate & { readonly history: UptimeHistory };
  readonly incidents: readonly IncidentSteps[];
  readonly ring: TrustedKeyRing;
  readonly votes: SignedVotes;
  /** If the monitor was one in the period. */
  readonly composite?: Composite;
  /** The part of the period whose results were read. */
  readonly audited: Span;
  /** Where results are known to be lacking. Nothing is concluded from their absence. */
  readonly incomplete: readonly Span[];
  /** Whether the region signed results of any monitor in that time. */
  readonly wasActive: (region: string, span: Span) => boolean;
}

export interface RecountFinding extends Span {
  readonly code:
    | 'outage.no_incident'
    | 'outage.uncounted'
    | 'outage.overcounted'
    | 'time.unmeasured'
    | 'failure.unasked'
    | 'rule.unlogged'
    | 'rule.composite'
    | 'check.heartbeat';
  /** `missing` from the report or wrong in it, a `doubt` that the audit cannot settle, or a `note` that leaves the figures intact. */
  readonly level: 'missing' | 'doubt' | 'note';
  readonly detail: string;
}

export interface Recount {
  /** Within the audited part, and outside excluded maintenance. */
  readonly downMs: number;
  readonly measuredMs: number;
  readonly unmeasuredMs: number;
  /** Up only by the word of agents that the coordinator could have enrolled by itself. */
  readonly unvouchedMs: number;
  readonly votesByRegion: Readonly<Record<string, number>>;
  /** Left out of the count, because they never reached a target that the server's own agent does. */
  readonly outsideRegions: readonly string[];
  readonly findings: readonly RecountFinding[];
}

/** A round counts from the last change of its timeline, if that is a moment later than its id. */
const TOLERANCE_MS = 1_000;
/** A composite is counted when a member changes, and at least this often. */
const COMPOSITE_LAG_MS = MINUTE_MS;
const NO_COMPOSITE: Composite = { rules: new Map(), members: [] };

export function recountReport(input: RecountInput): Recount {
  const { report, incidents, ring, votes, audited, composite = NO_COMPOSITE } = input;
  const [period, excluded] = [periodIn(report), excludedIn(report)];
  const rules = listRuleSpans(report.history.revisions);
  const proven = incidents.flatMap((steps) => leastDown(steps, report));
  const inIncidents = cutOut(
    incidents.flatMap(incidentSpansOf).filter((one) => one.verdict === 'down'),
    unobservedIn(report),
  );
  const placed = [...excluded, ...inIncidents];
  const trace = traceRounds(judgeRounds(votes, rules, ring), outsideOf(audited, placed));
  const combined = traceComposite(composite, rules, ring);
  const up = [...trace.up, ...combined.up];
  const pushed = rules.filter(
    ({ rule }) => votes.isPushed(rule.check) && !composite.rules.has(rule.check),
  );
  const skipped = [...placed, ...input.incomplete, ...pushed, ...combined.pushed];

  const otherDownMs = report.figure.downMs - sumSpans(clipSpans(proven, period, excluded));
  const spareDownMs = otherDownMs - sumSpans(clipSpans(trace.down, audited, skipped));
  const measured = [...up, ...trace.down, ...combined.down, ...inIncidents];
  // Pauses use up the report's unmeasured time, also in the part whose results have expired.
  const idle = clipSpans(listIdle(rules), period, [...measured, ...excluded]);
  const gaps = outsideOf(audited, [...measured, ...skipped, ...idle]);
  const { unknownMs, unmeasuredMs } = report.time;
  const admittedMs = Math.max(unknownMs + unmeasuredMs - sumSpans(idle), 0);
  const isGapHidden =
    sumSpans(clipSpans(gaps, audited, combined.held)) >
    admittedMs + Math.max(spareDownMs, 0) + TOLERANCE_MS;

  const findings = [
    ...judgeOutages(trace.outages, -spareDownMs, inIncidents),
    ...judgeRecovered([...trace.recovered, ...combined.recovered], proven, otherDownMs, input),
    ...judgeUncounted(combined, audited, placed, otherDownMs),
    ...gaps.map((gap) => describeGap(gap, isGapHidden)),
    ...trace.unconfirmed.map((run) => judgeUnconfirmed(run, input)),
    ...rules.flatMap((span) => judgeRule(span, pushed.includes(span))),
    ...rules.flatMap((span) => nameCompositeRule(span, composite)),
    ...judgeCombined(combined, audited, placed),
    ...judgeMembers(
      combined,
      outsideOf(audited, [...measured, ...excluded, ...idle, ...combined.held]),
      input,
    ),
  ];
  const down = [...trace.down, ...combined.down, ...proven];
  const vouched = [...trace.vouched, ...combined.vouched];
  return {
    downMs: sumSpans(clipSpans(down, audited, excluded)),
    measuredMs: sumSpans(clipSpans(measured, audited, excluded)),
    unmeasuredMs: sumSpans(outsideOf(audited, [...measured, ...excluded])),
    unvouchedMs: sumSpans(clipSpans(up, audited, [...vouched, ...down, ...excluded])),
    ...countVotes([{ trace, rules, votes }, ...combined.members]),
    findings: findings
      .map((finding) => ({ ...finding, ...intersection(finding, audited) }))
      .filter((finding) => lengthOf(finding) > 0),
  };
}

function countVotes(
  monitors: readonly Pick<TracedMember, 'trace' | 'rules' | 'votes'>[],
): Pick<Recount, 'votesByRegion' | 'outsideRegions'> {
  const counts = new Map<string, number>();
  for (const [region, count] of monitors.flatMap(({ trace }) => [...trace.votes]))
    counts.set(region, (counts.get(region) ?? 0) + count);
  const outside = monitors.flatMap(({ rules, votes }) =>
    rules.flatMap(({ rule }) => votes.listOutside(rule.check)),
  );
  return {
    votesByRegion: Object.fromEntries([...counts].toSorted(([a], [b]) => (a < b ? -1 : 1))),
    outsideRegions: [...new Set(outside)],
  };
}

/** When the monitor was paused, or did not exist. */
function listIdle(rules: readonly RuleSpan[]): Span[] {
  const first = rules[0]?.rule;
  const createdMs = first?.revision === 1 ? Date.parse(first.since) : 0;
  return [{ fromMs: 0, toMs: createdMs }, ...listPauses(rules)];
}

const isConfirmed = (run: FailureRun, spare: number): boolean =>
  findConfirmationMs(run, spare) !== null;

const describeRun = ({ rounds, seenBy }: FailureRun): string =>
  `${rounds === 1 ? '1 check' : `${rounds} checks`} failed in ${[...seenBy].toSorted().join(', ')}`;

function judgeOutages(
  runs: readonly FailureRun[],
  uncountedMs: number,
  incidents: readonly Span[],
): RecountFinding[] {
  const isShort = uncountedMs > TOLERANCE_MS;
  const isExcused = uncountedMs <= total(runs.map((run) => run.excusedMs)) + TOLERANCE_MS;
  // A vote that arrives after its round has closed is signed, and rightly not counted.
  const mayBeLate = uncountedMs <= sumSpans(runs.filter((run) => run.rounds === 1)) + TOLERANCE_MS;
  return runs.flatMap((run): RecountFinding[] => {
    const say = (code: RecountFinding['code'], level: RecountFinding['level'], why: string) => [
      { code, level, fromMs: run.fromMs, toMs: run.toMs, detail: `${describeRun(run)}${why}` },
    ];
    const uncounted = ', and the report has too little downtime for all failed checks';
    if (isConfirmed(isShort && !isExcused ? run : pickLive(run), SPARE_ROUNDS)) {
      const why = `, and the report has no incident for them${isShort ? ' and too little downtime' : ''}`;
      return say(isShort ? 'outage.uncounted' : 'outage.no_incident', 'missing', why);
    }
    if (!isShort) {
      const isLeadIn = incidents.some((one) => overlap(one, { ...run, toMs: run.toMs + 1 }) > 0);
      if (isLeadIn || !isConfirmed(run, 0)) return [];
      return say(
        'outage.no_incident',
        'note',
        '; that counts as downtime, but the report has no signed incident for it',
      );
    }
    if (isExcused) {
      if (run.excusedMs === 0) return [];
      const why = run.isAhead
        ? '; a confirmation that is asked in advance counts only if it is needed'
        : '; one may be uncounted, as when a restart loses it';
      return say('outage.uncounted', 'note', why);
    }
    return isConfirmed(run, 0) && !mayBeLate
      ? say('outage.uncounted', 'missing', uncounted)
      : say('outage.uncounted', 'doubt', `${uncounted}; the results may have arrived too late`);
  });
}

/** `otherDownMs` is the report's downtime that its records do not prove, and that it places nowhere. */
function judgeRecovered(
  recovered: readonly Span[],
  proven: readonly Span[],
  otherDownMs: number,
  { report, audited }: RecountInput,
): RecountFinding[] {
  const [period, excluded] = [periodIn(report), excludedIn(report)];
  const finding = { code: 'outage.overcounted', level: 'missing' } as const;
  const detail = 'a quorum signed that the service was up, and the report counts it as down';
  const up = clipSpans(recovered, audited, excluded);
  const placed = proven
    .flatMap((span) => clipSpans(up, span, []))
    .filter((span) => lengthOf(span) > TOLERANCE_MS)
    .map((span) => ({ ...span, ...finding, detail }));
  const roomMs = sumSpans(outsideOf(period, [...up, ...proven, ...excluded]));
  if (otherDownMs <= roomMs + TOLERANCE_MS) return placed;
  const rest = 'the report has more downtime than fits beside the time that a quorum signed as up';
  return [...placed, { ...audited, ...finding, detail: rest }];
}

/** For a composite's outages in and after a gap. `judgeCombined` has the others. */
function judgeUncounted(
  { counted, likelyDown, surelyDown }: CompositeTrace,
  audited: Span,
  placed: readonly Span[],
  otherDownMs: number,
): RecountFinding[] {
  const detail = 'its members failed, and the report has too little downtime for that';
  const judge = (level: RecountFinding['level'], all: Span[], judged: Span[]): RecountFinding[] => {
    const down = clipSpans(all, audited, [...placed, ...judged]);
    if (sumSpans(down) <= otherDownMs + TOLERANCE_MS) return [];
    return down.map((span) => ({ ...span, code: 'outage.uncounted', level, detail }));
  };
  const missing = judge('missing', counted.surely, surelyDown);
  return missing.length > 0 ? missing : judge('doubt', counted.likely, likelyDown);
}

function describeGap(gap: Span, isHidden: boolean): RecountFinding {
  const detail = isHidden
    ? 'no check was decided, and the report has too little unmeasured time for all such stretches'
    : "no check was decided; the report's totals allow for that";
  return { ...gap, code: 'time.unmeasured', level: isHidden ? 'missing' : 'note', detail };
}

/** A region that was not asked looks like one that was lost, unless it signed other results meanwhile. */
function judgeUnconfirmed(run: FailureRun, { report, wasActive }: RecountInput): RecountFinding {
  const { fromMs, toMs, last } = run;
  const drained = report.history.drains
    .filter(({ from, to }) => overlap(periodIn({ from, to: to ?? report.to }), run) > 0)
    .map(({ name }) => name);
  // A region that is lost or comes back is active at one end of the run.
  const thirdMs = (last.atMs - fromMs) / 3;
  const middle = { fromMs: fromMs + thirdMs, toMs: last.atMs - thirdMs };
  const silent = [...run.silent].toSorted();
  const active = silent.filter((region) => !drained.includes(region) && wasActive(region, middle));
  const isSuspect = active.length > 0 && isConfirmed(run, 1);
  const though = isSuspect ? `, although ${active.join(', ')} signed other checks meanwhile` : '';
  return {
    fromMs,
    toMs,
    code: 'failure.unasked',
    level: isSuspect ? 'doubt' : 'note',
    detail: `${describeRun(run)}; never asked, or no answer: ${silent.join(', ')}${though}`,
  };
}

function judgeRule({ rule, ...span }: RuleSpan, isPushed: boolean): RecountFinding[] {
  if (isPushed) {
    const detail = "the coordinator votes on a heartbeat itself, so there are no agents' results";
    return [{ ...span, code: 'check.heartbeat', level: 'doubt', detail }];
  }
  if (rule.rule !== null || !rule.enabled) return [];
  const detail = `the rule of revision ${rule.revision} was not logged in time, so the votes were counted under the one that the report states`;
  return [{ ...span, code: 'rule.unlogged', level: 'doubt', detail }];
}

function nameCompositeRule({ rule, ...span }: RuleSpan, { rules }: Composite): RecountFinding[] {
  const words = rules.get(rule.check)?.words;
  if (words === undefined || !rule.enabled) return [];
  const detail = `the rule is the operator's word: ${words}`;
  return [{ ...span, code: 'rule.composite', level: 'note', detail }];
}

/** A composite needs no confirmation, so all of its downtime belongs in incidents. */
function judgeCombined(
  combined: CompositeTrace,
  audited: Span,
  placed: readonly Span[],
): RecountFinding[] {
  return clipSpans(combined.down, audited, placed).flatMap((span): RecountFinding[] => {
    const isLeadIn = placed.some(({ fromMs }) => fromMs === span.toMs);
    const exceeds = (down: readonly Span[]): boolean =>
      sumSpans(clipSpans(down, span, [])) > (isLeadIn ? COMPOSITE_LAG_MS : TOLERANCE_MS);
    const listRuns = ({ trace }: TracedMember): FailureRun[] =>
      trace.outages.filter((run) => overlap(run, span) > 0);
    const failed = combined.members.filter((member) => listRuns(member).length > 0);
    const detail = `${failed.map(({ monitor }) => monitor).join(', ')} failed, and the report has no signed incident for that`;
    const finding = { ...span, code: 'outage.no_incident' } as const;
    if (exceeds(combined.surelyDown)) return [{ ...finding, level: 'missing', detail }];
    const level = exceeds(combined.likelyDown) ? 'doubt' : 'note';
    if (isLeadIn && level === 'note') return [];
    const meetsGap = failed
      .flatMap(listRuns)
      .some(({ firstRepeatedMs, endsInGap }) => firstRepeatedMs !== undefined || endsInGap);
    const why = meetsGap
      ? "a report cannot prove a composite's outage around a monitoring gap"
      : 'it may have been too brief to be confirmed';
    return [{ ...finding, level, detail: `${detail}; ${why}` }];
  });
}

/** `open` is the time that the members' votes leave undecided. */
function judgeMembers(
  { members, pushed }: CompositeTrace,
  open: readonly Span[],
  input: RecountInput,
): RecountFinding[] {
  const ofMembers = members.flatMap(({ monitor, history, rules, trace }) => {
    const own = { ...input, report: { ...input.report, history } };
    return [
      ...rules.flatMap((span) => judgeRule(span, false)),
      ...trace.unconfirmed
        .filter((run) => open.some((gap) => overlap(gap, run) > 0))
        .map((run) => judgeUnconfirmed(run, own)),
    ].map((finding) => ({ ...finding, detail: `${monitor}: ${finding.detail}` }));
  });
  const detail = 'it depends on a member that is a heartbeat, on which no agent votes';
  const ofHeartbeats = clipSpans(pushed, input.audited, outsideOf(input.audited, open))
    .filter((span) => lengthOf(span) > TOLERANCE_MS)
    .map((span): RecountFinding => ({ ...span, code: 'check.heartbeat', level: 'doubt', detail }));
  return [...ofMembers, ...ofHeartbeats];
}
