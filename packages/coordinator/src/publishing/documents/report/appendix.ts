/** The proof of a report and its limits, in the verifier's words. */
import {
  auditFact,
  excludedIn,
  historyOf,
  NOT_PROVEN,
  TAKEN_ON_TRUST,
  type Span,
} from '@trustmonitor/evidence';
import { formatSpan, type RootFile } from '@trustmonitor/protocol';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import { listOf, moment, verifierRows, type Row, type Section } from '../content.ts';
import type { Service } from './service.ts';
import type { SignedIncident, SignedReport } from './signed.ts';
import { showShare } from './words.ts';

const SIGNED =
  "Each service has a signed file with its uptime, downtime and credit, and with the evidence of its outages. Nobody can change these unnoticed. In every month, with or without outages, the time in which a service was available is the operator's word.";
const UNSIGNED =
  "This text, the logo, the names, a group's members, the causes, and how the downtime is divided among days and outages. They come from the operator's records as they are today.";
const TARGET_SOURCES = {
  signed: 'by the SLA in the signed file',
  sla: "by today's SLA, which is not in the signed file",
  slo: "by today's SLO, which is not in the signed file",
};

export type NameFile = (signed: SignedReport) => string;

export async function writeAppendix(
  services: readonly Service<SignedReport>[],
  nameFile: NameFile,
  root: RootFile,
  publicUrl: string,
): Promise<Section[]> {
  const [only, ...others] = services.map(({ signed }) => signed.predicate.monitor);
  const monitor = only !== undefined && others.length === 0 ? only : 'ID';
  const own = await mapInSlices(services, (service) => ({
    heading: service.name,
    rows: listFacts(service, nameFile),
  }));
  const common = findCommonRows(own);
  const isCommon = new Set(common.map((row) => row.join()));
  return [
    {
      heading: 'What is signed',
      rows: [
        ['Signed', SIGNED],
        ['Not signed', UNSIGNED],
        ['Taken on trust', listOf(TAKEN_ON_TRUST)],
        ['Not proven', listOf(NOT_PROVEN)],
      ],
    },
    {
      heading: 'How to verify',
      rows: [
        [
          'Evidence',
          'The signed files are attached to the PDF. A verifier shows their figures: compare them with these pages.',
        ],
        ...verifierRows(root, publicUrl),
        auditFact(monitor),
        [
          'Recompute',
          'trustmonitor log audit --report PDF --root FINGERPRINT --url URL --token-file FILE',
        ],
      ],
    },
    ...(common.length === 0
      ? []
      : [{ heading: 'All services, unless stated below', rows: common }]),
    ...own.map(({ heading, rows }) => ({
      heading,
      rows: rows.filter((row) => !isCommon.has(row.join())),
    })),
  ];
}

/** What most services of a group share is said once, provided that each of the others has its own row instead. */
function findCommonRows(sections: readonly Section[]): Row[] {
  if (sections.length < 2) return [];
  const all = sections.flatMap(({ rows }) => rows);
  const labelled = Map.groupBy(all, ([label]) => label);
  return [...labelled.values()].flatMap((rows) => {
    const label = rows[0]?.[0];
    const isEverywhere = sections.every(
      (one) => one.rows.filter((row) => row[0] === label).length === 1,
    );
    const same = [...Map.groupBy(rows, ([, text]) => text).values()].find(
      ({ length }) => length > sections.length / 2,
    );
    return isEverywhere ? (same?.slice(0, 1) ?? []) : [];
  });
}

function listFacts({ signed, target }: Service<SignedReport>, nameFile: NameFile): Row[] {
  const { predicate, facts, targets, incidents, digest } = signed;
  const { monitor, from, to, figure, time } = predicate;
  const times = [
    ['down', figure.downMs],
    ['partial (counted as up)', time.partialMs],
    ['degraded (counted as up)', time.degradedMs],
    ['maintenance (not counted)', time.maintenanceMs ?? 0],
    ['not measured (not counted)', time.unknownMs + time.unmeasuredMs],
  ] as const;
  const spent = times.flatMap(([what, ms]) => (ms === 0 ? [] : `${formatSpan(ms)} ${what}`));
  const rows: Row[] = [
    ['Period', `${moment(from)} to ${moment(to)}`],
    ['Address', targets.join(', ')],
    ...facts.slice(0, 1),
    ['Time', spent.join('; ') || 'all of it up'],
    ['Target', target === null ? '' : `${showShare(target.ppm)}, ${TARGET_SOURCES[target.source]}`],
    ...facts.slice(1),
    ...describeGrade(signed),
    ['Incidents', incidents.map((one) => describeIncident(one, excludedIn(predicate))).join('\n')],
    [
      'History',
      historyOf(predicate)
        .map(({ at, words }) => `${moment(at)}: ${words}`)
        .join('\n'),
    ],
    ['Signed file', `${nameFile(signed)}.json, of the monitor ${monitor}\nSHA-256 ${digest}`],
  ];
  return rows.filter(([, text]) => text !== '');
}

/** Without a colour: a grade rates the evidence of outages, so a month without any has the lowest. */
function describeGrade({ grade, fault, incidents }: SignedReport): Row[] {
  if (grade === null) return [['No grade', `The file does not verify: ${fault}`]];
  const { level, sentence, trust, notes, raise } = grade;
  const graded = `Grade ${level} of 3. ${sentence}`;
  const lead =
    incidents.length === 0
      ? `No outage was recorded, so there is none to prove. Such a file always has the lowest grade, which is not a fault. ${graded}`
      : `${graded} ${trust}`;
  return [
    ['Evidence of outages', [lead, ...notes, raise ?? ''].join(' ').replaceAll('`', '').trim()],
  ];
}

function describeIncident(
  { openedAt, resolvedAt, isSeenUp }: SignedIncident,
  maintenance: readonly Span[],
): string {
  const openedMs = Date.parse(openedAt);
  const isPlanned = maintenance.some(({ fromMs, toMs }) => fromMs <= openedMs && openedMs < toMs);
  const start = `confirmed ${moment(openedAt)}${isPlanned ? ', during planned maintenance' : ''}`;
  if (resolvedAt === null) return `${start}; ongoing`;
  return isSeenUp
    ? `${start}; resolved ${moment(resolvedAt)}`
    : `${start}; closed ${moment(resolvedAt)}, without being seen up again`;
}
