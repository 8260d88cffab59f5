/** The content of a report's document, taken entirely from the attached signed files. */
import {
  corrected,
  coverageOf,
  dayOf,
  decodeUtf8,
  headlineFacts,
  historyOf,
  parseUptimeStatement,
  payloadOf,
  shortfallOf,
  TAKEN_ON_TRUST,
  verifyReport,
  type IncidentSteps,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  formatPercent,
  formatSpan,
  PAYLOAD_TYPES,
  TrustMonitorError,
  type ReportFile,
  type RootFile,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { predicateOf } from '../../history/evidence/evidence.ts';
import {
  asOfRow,
  listOf,
  moment,
  verification,
  type EvidenceDocument,
  type Row,
  type Section,
} from './content.ts';

export interface ReportDocument extends EvidenceDocument {
  readonly monitor: string;
  /** Its first and last day. */
  readonly days: string;
  /** The main figures, and the same in one line. */
  readonly figures: readonly Row[];
  readonly brief: string;
}

export function reportDocument(bytes: Uint8Array, root: RootFile): ReportDocument {
  const file = JSON.parse(decodeUtf8(bytes)) as ReportFile;
  const { subject, predicate: signed } = parseUptimeStatement(
    payloadOf(file.report, PAYLOAD_TYPES.record),
  );
  const steps = file.incidents.map(stepsOf);
  const verified = verifyReport(bytes, root, { verifier: nodeVerifier });
  const { uncountedMs } = verified.passed ? verified : shortfallOf(signed, steps);
  const predicate = corrected(signed, uncountedMs);
  const { monitor, from, to, recordedAt, figure, time } = predicate;
  const evidence = { name: `uptime-${monitor}-${from.slice(0, 10)}`, bytes };
  const facts: Row[] = [
    ...headlineFacts(signed, uncountedMs),
    ['Target', [...new Set(subject.map(({ name }) => name))].join(', ')],
    ['Period', `${moment(from)} to ${moment(to)}`],
    ['Down', lasting(figure.downMs)],
    ['Partial (counted as up)', lasting(time.partialMs)],
    ['Degraded (counted as up)', lasting(time.degradedMs)],
    ['Maintenance (not counted)', lasting(time.maintenanceMs ?? 0)],
    ['No verdict (not counted)', lasting(time.unknownMs + time.unmeasuredMs)],
    asOfRow(file, predicate, root),
  ];
  const days = [...new Set([dayOf(from), dayOf(Date.parse(to) - 1)])].join(' to ');
  const figures = figuresOf(predicate);
  const { heading, rows } = verification(evidence, verified, root, [
    ['Taken on trust', listOf(TAKEN_ON_TRUST)],
  ]);
  const graded = rows.findIndex(([label]) => label === 'Evidence');
  return {
    title: `Uptime of ${monitor}, ${days}`,
    asOf: new Date(recordedAt),
    sections: [
      // The grade and its notes belong on the first page, however many events follow.
      { heading: 'Summary', rows: [...facts, ...rows.slice(0, graded)] },
      ...eventsOf(predicate, steps),
      { heading, rows: rows.slice(graded) },
    ],
    evidence,
    monitor,
    days,
    figures,
    brief: figures.map(([label, text]) => `${label.toLowerCase()}: ${text}`).join(', '),
  };
}

function stepsOf({ chain, incident }: ReportFile['incidents'][number]): IncidentSteps {
  const [first, ...later] = [...chain, incident];
  return [predicateOf(first), ...later.map(predicateOf)];
}

function figuresOf(predicate: UptimePredicate): Row[] {
  const { figure, incidents, sla } = predicate;
  const credit = sla?.creditPpm ?? null;
  return [
    ['Uptime', figure.availabilityPpm === null ? 'no data' : formatPercent(figure.availabilityPpm)],
    ['Measured', formatPercent(coverageOf(predicate))],
    ['Down', lasting(figure.downMs)],
    ['Incidents', String(incidents.length)],
    ...(credit === null ? [] : [['Credit', `${credit / 10_000} %`] as const]),
  ];
}

function endingOf(resolvedAt: string | null, steps: IncidentSteps | undefined): string {
  if (resolvedAt === null) return 'ongoing';
  return steps?.at(-1)?.verdict === 'up'
    ? `resolved ${moment(resolvedAt)}`
    : `closed ${moment(resolvedAt)}, without being seen up again`;
}

function eventsOf(predicate: UptimePredicate, steps: readonly IncidentSteps[]): Section[] {
  const outages = predicate.incidents.map(({ openedAt, resolvedAt, downMs, partialMs }, i): Row => {
    const end = endingOf(resolvedAt, steps[i]);
    return [moment(openedAt), `down: ${lasting(downMs)}, partial: ${lasting(partialMs)}; ${end}`];
  });
  return [
    { heading: `Incidents (${outages.length})`, rows: outages },
    {
      heading: 'Revisions, pauses, drains and maintenance',
      rows: historyOf(predicate).map(({ at, words }) => [moment(at), words]),
    },
  ];
}

/** `group` is null for the report of one monitor. */
export function selectionTitle(group: string | null, [first]: readonly ReportDocument[]): string {
  return `Uptime of ${group ?? first?.monitor}, ${first?.days}`;
}

/** For a group: an overview, then each monitor's report. */
export function selectionDocument(
  group: string | null,
  reports: readonly ReportDocument[],
): EvidenceDocument {
  const [first, ...others] = reports;
  if (first === undefined) throw new TrustMonitorError('internal', 'a document has no report');
  if (group === null) return first;
  const overview: Row[] = [
    ['Completeness', COMPLETENESS],
    ...reports.map(({ monitor, brief }): Row => [monitor, brief]),
  ];
  // The limits are the same for all, so only the last report states them.
  const sections = reports.flatMap(({ monitor, sections: own }, i) =>
    own.map(({ heading, rows }) => ({
      heading: `${monitor}: ${heading}`,
      rows: i === others.length ? rows : rows.filter(([label]) => !LIMITS.has(label)),
    })),
  );
  const day = first.evidence.name.slice(-10);
  return {
    title: selectionTitle(group, reports),
    asOf: new Date(Math.max(...reports.map(({ asOf }) => asOf.getTime()))),
    sections: [{ heading: 'Overview', rows: overview }, ...sections],
    evidence: first.evidence,
    several: {
      name: `uptime-${
        group
          .toLowerCase()
          .match(/[a-z0-9]+/g)
          ?.join('-') ?? 'group'
      }-${day}`,
      others: others.map(({ evidence }) => evidence),
    },
  };
}

const COMPLETENESS =
  'each monitor has its own signed file. None proves that no incident is left out, nor that the group ' +
  'has no other monitors; to check the incidents, run trustmonitor log audit --monitor ID for each';
const LIMITS = new Set(['Taken on trust', 'Not proven']);

const lasting = (ms: number): string => (ms === 0 ? 'none' : formatSpan(ms));
