/** Verifies a file as an incident bundle or an uptime report, by its media type. */
import {
  CHECKS,
  NOT_PROVEN,
  REPORT_CHECKS,
  TAKEN_ON_TRUST,
  corrected,
  auditFact,
  headlineFacts,
  historyOf,
  isReportFile,
  nobleVerifier,
  sourceOfAsOf,
  verifyBundle,
  verifyReport,
  type Authorities,
  type CheckCode,
  type VerificationReport,
} from '@trustmonitor/evidence';
import {
  formatDuration,
  UPTIME_PREDICATE_TYPE,
  type IncidentStatement,
  type RootFile,
  type UptimeStatement,
} from '@trustmonitor/protocol';

type Facts = readonly (readonly [name: string, text: string])[];

export interface Verified {
  readonly report: VerificationReport<object>;
  /** All checks for this type of file, in order. */
  readonly codes: readonly CheckCode[];
  /** Verified data only; empty when a check failed. */
  readonly facts: Facts;
  /** The limits of the proof, by title. */
  readonly openEnds: readonly (readonly [title: string, ends: readonly string[]])[];
}

const codesOf = (always: object, { checks }: Verified['report']): CheckCode[] => [
  ...new Set([...(Object.keys(always) as CheckCode[]), ...checks.map(({ code }) => code)]),
];
const UNPROVEN = ['What this does not prove', NOT_PROVEN] as const;

export function verifyFile(bytes: Uint8Array, root: RootFile, authorities?: Authorities): Verified {
  const isReport = isReportFile(bytes);
  const report = (isReport ? verifyReport : verifyBundle)(bytes, root, {
    verifier: nobleVerifier,
    authorities,
    nowMs: Date.now(),
  });
  const { statement } = report;
  return {
    report,
    codes: codesOf(isReport ? REPORT_CHECKS : CHECKS, report),
    facts: statement === null ? [] : [...factsOf(statement, report), ...asOfFacts(report)],
    openEnds: isReport ? [['What this takes on trust', TAKEN_ON_TRUST], UNPROVEN] : [UNPROVEN],
  };
}

const factsOf = (
  statement: IncidentStatement | UptimeStatement,
  { uncountedMs = 0, bounded }: Verified['report'] & { readonly uncountedMs?: number },
): Facts =>
  statement.predicateType === UPTIME_PREDICATE_TYPE
    ? uptimeFacts(statement, uncountedMs)
    : incidentFacts(statement, bounded?.steps.at(-1));

const asOfFacts = ({ asOf }: Verified['report']): Facts =>
  asOf === null ? [] : [['As of', `${asOf.at} (${sourceOfAsOf(asOf)})`]];

/** `counted` has the times that agents and witnesses allow. */
function incidentFacts({ subject, predicate }: IncidentStatement, counted = predicate): Facts {
  const last = predicate.rounds.at(-1)?.round;
  const votes = predicate.votes.filter(({ round }) => round === last);
  const summary = votes.map(({ region, vote }) => `${region}: ${vote}`).join(', ');
  const { amendment } = predicate;
  return [
    ['Monitor', predicate.monitor],
    ['Target', subject.map(({ name }) => name).join(', ')],
    ['Verdict', `${predicate.verdict} (${predicate.step})`],
    amendment === undefined
      ? [
          'Votes',
          `${summary}; of ${predicate.members.length} regions, by ${predicate.policy.quorum}`,
        ]
      : ['By hand', amendment.reason],
    ['Opened', counted.openedAt],
    ['Resolved', counted.resolvedAt ?? 'not in this file'],
    ['Network', predicate.network],
    ['Incident', predicate.incident],
  ];
}

function uptimeFacts({ subject, predicate }: UptimeStatement, uncountedMs: number): Facts {
  const { network, monitor, from, to, time, figure, incidents } = corrected(predicate, uncountedMs);
  return [
    ['Monitor', monitor],
    ['Target', [...new Set(subject.map(({ name }) => name))].join(', ')],
    ['From', from],
    ['To', to],
    ...headlineFacts(predicate, uncountedMs),
    auditFact(monitor),
    ['Down', `${lasting(figure.downMs)}, ${incidents.length} incidents`],
    ['Partial', lasting(time.partialMs)],
    ['Degraded', lasting(time.degradedMs)],
    ['Unconfirmed', lasting(time.unconfirmedDownMs)],
    ['Unknown', `${lasting(time.unknownMs)}, not counted`],
    ['Not measured', `${lasting(time.unmeasuredMs)}, not counted`],
    ['Network', network],
    ...historyOf(predicate).map(({ at, words }) => [at, words] as const),
  ];
}

const lasting = (ms: number): string => (ms === 0 ? 'none' : formatDuration(ms));
