/** The lines and fields of a verification that scripts read. */
import {
  corrected,
  headlineFacts,
  historyOf,
  NOT_PROVEN,
  sourceOfAsOf,
  reportDetails,
  TAKEN_ON_TRUST,
  uptimeInWords,
  findCorrected,
  type AsOf,
  type Proof,
  type Story,
  type UptimeVerification,
  type VerificationReport,
  timeIn,
} from '@trustmonitor/evidence';
import {
  DAY_MS,
  describeSubject,
  formatSpan,
  isCompositeSubject,
  readCorrection,
  type IncidentPredicate,
  type IncidentStatement,
  type UptimeStatement,
  isPush,
  labelAmendment,
} from '@trustmonitor/protocol';
import { gradeLines } from '../../../platform/output/grade.ts';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { checkLines, type Fact } from '@trustmonitor/cli-base/output/table';
import { agreement, COLOUR_OF_VERDICT, instant, plural } from '@trustmonitor/cli-base/output/words';

interface Presented {
  /** One line per check, the limits of the proof, and its grade. */
  readonly checks: (paint: Paint) => string;
  /** `PASSED: ...` or `FAILED: ...`. */
  readonly result: (paint: Paint) => string;
  /** A summary of the verified statement. */
  readonly facts: readonly Fact[];
  readonly json: object;
}

export const asFacts = (pairs: readonly (readonly [string, string])[]): Fact[] =>
  pairs.map(([name, text]) => ({ name, text }));

export function present(proof: Proof, nowMs: number): Presented {
  const { answer, key } = proof;
  const found =
    proof.kind === 'report'
      ? presentReport(proof.report, nowMs)
      : presentBundle(proof.report, proof.story, nowMs);
  if (answer === null || key === null) return found;
  const outages =
    proof.kind === 'report'
      ? answer.facts.filter(([name]) => name === 'Outage')
      : [['Outage', answer.headline] as const, ...answer.facts];
  return { ...found, facts: [...found.facts, ...asFacts([...outages, ['Key', key.fingerprint]])] };
}

function presentBundle(report: VerificationReport, story: Story | null, nowMs: number): Presented {
  const { statement, bounded, findings = [] } = report;
  const counted = bounded?.steps.at(-1);
  const open = {
    ...(findings.length === 0
      ? {}
      : { 'Found beside the votes; it decided nothing:': [...new Set(findings.map(findingLine))] }),
    'This does not prove:': NOT_PROVEN,
  };
  const { incident = '', monitor = '', step = '' } = statement?.predicate ?? {};
  return {
    checks: (paint) => renderChecks(report, open, paint),
    result: (paint) => lastLine(report, `incident ${incident} of ${monitor} (${step})`, paint),
    facts:
      statement === null
        ? []
        : [
            ...factsOf(
              statement,
              story,
              bounded?.steps.findLast((one) => readCorrection(one) === null),
            ),
            ...durationFacts(story),
            ...asOfFacts(report.asOf, nowMs),
          ],
    json: asJson(report, {
      ...(findings.length > 0 && { findings }),
      ...(counted && {
        openedAt: counted.openedAt,
        resolvedAt: counted.resolvedAt,
        doubts: bounded?.doubts,
      }),
    }),
  };
}

const findingLine = ({ region, detail }: { readonly region: string; readonly detail: string }) =>
  (isPush({ region }) ? '' : `${region}: `) + printable(detail);

function presentReport(report: UptimeVerification, nowMs: number): Presented {
  const { statement, uncountedMs } = report;
  const open = { 'This takes on trust:': TAKEN_ON_TRUST, 'This does not prove:': NOT_PROVEN };
  const { monitor = '' } = statement?.predicate ?? {};
  const uptime =
    statement === null ? '' : uptimeInWords(corrected(statement.predicate, uncountedMs));
  return {
    checks: (paint) => renderChecks(report, open, paint),
    result: (paint) => lastLine(report, `uptime of ${monitor}: ${uptime}`, paint),
    facts:
      statement === null
        ? []
        : [...uptimeFacts(statement, report), ...asOfFacts(report.asOf, nowMs)],
    json: asJson(report, { takenOnTrust: report.passed ? TAKEN_ON_TRUST : [], uncountedMs }),
  };
}

function renderChecks(
  report: VerificationReport<object>,
  openEnds: Readonly<Record<string, readonly string[]>>,
  paint: Paint,
): string {
  const checks = checkLines(report.checks, paint);
  const open = Object.entries(openEnds).flatMap(([title, points]) =>
    [title, ...points.map((point) => `  - ${point}`), ''].map((line) =>
      line === '' ? line : paint('dim', line),
    ),
  );
  return [...checks, '', ...(report.passed ? open : []), ...gradeLines(report.grade, paint)].join(
    '\n',
  );
}

function lastLine(
  { checks, passed }: VerificationReport<object>,
  what: string,
  paint: Paint,
): string {
  if (passed) return `${paint('green', 'PASSED:')} ${what}, ${checks.length} checks`;
  const failed = checks.find(({ ok }) => !ok);
  return `${paint('red', 'FAILED:')} ${failed?.code ?? 'bundle.format'}: ${printable(failed?.detail ?? '')}`;
}

/** `counted` is the last record before any correction, with the times that agents and witnesses allow. */
function factsOf(
  { subject, predicate }: IncidentStatement,
  story: Story | null,
  counted = predicate,
): Fact[] {
  const target = story?.laterTarget
    ? `${story.target}, later changed to ${story.laterTarget}`
    : subject.map(({ name }) => describeSubject(name)).join(', ');
  const { incident, monitor, step, verdict, network, amendment, openedAt, resolvedAt } = counted;
  // The one vote and the quorum of a composite would mislead.
  const isDerived = subject.some(({ name }) => isCompositeSubject(name));
  const rule = isDerived ? (story?.confirmation ?? null) : null;
  const votes =
    rule === null ? votesOf(counted) : { name: 'Votes', text: `none by regions; decided ${rule}` };
  return [
    { name: 'Incident', text: incident },
    { name: 'Network', text: network },
    { name: 'Monitor', text: monitor },
    { name: 'Target', text: target },
    { name: 'Step', text: step },
    ...(amendment === undefined
      ? []
      : [{ name: labelAmendment(counted), text: printable(amendment.reason) }]),
    { name: 'Verdict', text: verdict, colour: COLOUR_OF_VERDICT[verdict] },
    ...(amendment === undefined ? [votes] : []),
    ...(counted.relayed ?? []).map(({ vote, group, relay, measurement }) => ({
      name: 'Relayed',
      text: printable(`${vote} from ${group}, unsigned, measurement ${measurement} of ${relay}`),
    })),
    ...(rule === null ? [{ name: 'Quorum', text: predicate.policy.quorum }] : []),
    { name: 'Opened', text: instant(openedAt) },
    { name: 'Resolved', text: resolvedAt === null ? 'not by then' : instant(resolvedAt) },
  ];
}

/** How long an incident that has ended was down, and partly so. */
function durationFacts(story: Story | null): Fact[] {
  if (story === null || story.endedAtMs === null) return [];
  const { phases, isSeenUp } = story;
  const spans = (['down', 'partial'] as const).flatMap((state) => {
    const own = phases.filter(({ verdict }) => verdict === state);
    const ms = timeIn(own, state);
    return own.length === 0 ? [] : [`${state} for ${formatSpan(Math.max(1_000, ms))}`];
  });
  return [
    {
      name: 'Lasted',
      text: spans.join(', ') + (isSeenUp ? '' : '; closed without being seen up again'),
    },
  ];
}

function asOfFacts(asOf: AsOf | null, nowMs: number): Fact[] {
  if (asOf === null) return [];
  const days = Math.floor(Math.max(0, nowMs - Date.parse(asOf.at)) / DAY_MS);
  const age = days === 0 ? 'today' : `${plural(days, 'day')} old`;
  const text = `${instant(asOf.at)} (${age}), ${sourceOfAsOf(asOf)}; --url asks for later records`;
  return [{ name: 'As of', text }];
}

/** The votes of the deciding round. */
function votesOf({ rounds, votes, members }: IncidentPredicate): Fact {
  const last = rounds.at(-1)?.round;
  const cast = votes.filter(({ round }) => round === last).map(({ vote }) => vote);
  return { name: 'Votes', text: agreement(cast, members.length) };
}

function asJson(report: VerificationReport<object>, more: object): object {
  const { passed, malformed, checks, bundleDigest, asOf } = report;
  return {
    passed,
    malformed,
    bundleDigest,
    checks,
    notProven: passed ? NOT_PROVEN : [],
    ...more,
    ...(report.grade === null ? {} : { grade: report.grade }),
    ...(asOf === null ? {} : { asOf: asOf.at, asOfCheckpoint: asOf.checkpoint }),
  };
}

function uptimeFacts(
  { subject, predicate }: UptimeStatement,
  { uncountedMs, incidents }: UptimeVerification,
): Fact[] {
  const { network, monitor, from, to } = predicate;
  return [
    { name: 'Monitor', text: monitor },
    { name: 'Network', text: network },
    {
      name: 'Target',
      text: [...new Set(subject.map(({ name }) => describeSubject(name)))].join(', '),
    },
    { name: 'From', text: instant(from) },
    { name: 'To', text: instant(to) },
    ...asFacts([
      ...headlineFacts(predicate, uncountedMs, findCorrected(incidents)),
      ...reportDetails(predicate, uncountedMs),
    ]),
    ...historyOf(predicate).map(({ at, words }) => ({
      name: 'History',
      text: `${instant(at)}  ${printable(words)}`,
    })),
  ];
}
