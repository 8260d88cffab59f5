/** Formats a report's figures for terminals, documents and email. */
import {
  formatPercent,
  formatSpan,
  parseTimestamp,
  PPM,
  type UptimePredicate,
  type UptimeSla,
} from '@trustmonitor/protocol';
import { creditFor, slaFigureOf } from './credit.ts';
import { intervalsInWords, ruleInWords, changesInWords, timeInWords } from './history-words.ts';
import { excludedIn, periodIn, unobservedIn } from './least-downtime.ts';
import { timeWithin } from './spans.ts';
import { correctionFacts, type CorrectedIncident } from './corrections.ts';

export type ReportFact = readonly [name: string, text: string];

/** The report as it is shown: with the least downtime that it does not count. */
export function corrected(predicate: UptimePredicate, uncountedMs: number): UptimePredicate {
  if (uncountedMs === 0) return predicate;
  const downMs = predicate.figure.downMs + uncountedMs;
  const countedMs = Math.max(predicate.figure.countedMs, downMs);
  const availabilityPpm = Number((BigInt(countedMs - downMs) * BigInt(PPM)) / BigInt(countedMs));
  const shown = { ...predicate, figure: { countedMs, downMs, availabilityPpm } };
  const { sla } = predicate;
  return sla === undefined
    ? shown
    : { ...shown, sla: { ...sla, creditPpm: creditFor(sla, shown) } };
}

/** The totals that a page shows of a corrected report, as one text for its verifier to compare. */
export const claimOf = ({ monitor, from, to, figure, sla }: UptimePredicate): string =>
  [monitor, from, to, figure.availabilityPpm, figure.downMs, sla?.creditPpm].join(' ');

/** The figure and all that qualifies it. Whatever shows a report shows these first. */
export function headlineFacts(
  signed: UptimePredicate,
  uncountedMs: number,
  incidents: readonly CorrectedIncident[] = [],
): ReportFact[] {
  const predicate = corrected(signed, uncountedMs);
  const correction =
    `the report states ${formatPercent(signed.figure.availabilityPpm)}; by the signed times, its ` +
    `incidents have ${formatSpan(uncountedMs)} more downtime, which is counted here`;
  return [
    ['Uptime', uptimeInWords(predicate)],
    ...(uncountedMs === 0 ? [] : [['Corrected', correction] as const]),
    ...correctionFacts(predicate, incidents),
    ...describeStart(predicate),
    ...describeProof(predicate),
    ...describeUnobserved(predicate),
    ...slaFacts(predicate),
    ['Checked', intervalsInWords(predicate)],
    ['Changes', changesInWords(predicate)],
    [
      'Completeness',
      "this file alone does not prove that it lists every incident; an audit of the operator's log checks that",
    ],
  ];
}

/** For those who verify: how to check that no incident is left out. */
export const auditFact = (monitor: string): ReportFact => [
  'Audit',
  `trustmonitor log audit --monitor ${monitor} --root FINGERPRINT --url URL --token-file FILE`,
];

/** Why little of a monitor's first month is measured. */
function describeStart({ history, from, to }: UptimePredicate): ReportFact[] {
  const first = history?.revisions[0];
  if (first?.revision !== 1 || first.since <= from || first.since >= to) return [];
  return [['Monitored', `since ${timeInWords(first.since)}; the time before that is not counted`]];
}

function describeProof({ figure, time, policy }: UptimePredicate): ReportFact[] {
  if (figure.downMs === 0) return [];
  const restMs = policy.downtime === 'incident-down' ? 0 : time.unconfirmedDownMs;
  const provenMs = figure.downMs - restMs;
  const proven = `signed incidents prove ${provenMs === 0 ? 'none' : formatSpan(provenMs)} of the ${formatSpan(figure.downMs)} of downtime`;
  const rest =
    '; the rest is counted without that evidence, such as failed checks before an outage is confirmed, or an outage during a gap';
  return [['Proven', formatSpan(provenMs) === formatSpan(figure.downMs) ? proven : proven + rest]];
}

function describeUnobserved(predicate: UptimePredicate): ReportFact[] {
  const totalMs = timeWithin(unobservedIn(predicate), periodIn(predicate), excludedIn(predicate));
  if (totalMs === 0) return [];
  const text = `by the operator's word, no check saw the target for ${formatSpan(Math.max(1_000, totalMs))} while an incident was open; that time counts as not measured`;
  return [['Not observed', text]];
}

function slaFacts(predicate: UptimePredicate): ReportFact[] {
  const { sla } = predicate;
  if (sla === undefined) return [];
  const facts: ReportFact[] = [['SLA credit', creditInWords(sla)]];
  const { availabilityPpm, missingMs, otherRuleMs } = slaFigureOf(sla, predicate);
  if (missingMs > 0 || otherRuleMs > 0) {
    const why = [
      ...(otherRuleMs > 0 ? [`${formatSpan(otherRuleMs)} were not checked as agreed`] : []),
      ...(missingMs > 0 ? [`${formatSpan(missingMs)} without coverage count as down`] : []),
    ];
    facts.push(['SLA uptime', `${formatPercent(availabilityPpm)}: ${why.join('; ')}`]);
  }
  if (sla.minCoveragePpm !== undefined) {
    const share = percent(sla.minCoveragePpm);
    facts.push([
      'SLA requires',
      `that ${share} of the time is measured; any shortfall counts as down`,
    ]);
  }
  for (const rule of sla.agreed ?? []) facts.push(['Agreed rule', ruleInWords(rule)]);
  return facts;
}

/** Uptime is always shown with its coverage. */
export function uptimeInWords(predicate: UptimePredicate): string {
  const { availabilityPpm, countedMs } = predicate.figure;
  if (availabilityPpm === null) return formatPercent(null);
  return `${formatPercent(availabilityPpm)} over the ${formatSpan(countedMs)} measured (${formatPercent(coverageOf(predicate))} of the period)`;
}

/** The share of the period that counts, in parts per million. */
export function coverageOf({ from, to, figure }: UptimePredicate): number {
  const periodMs = parseTimestamp(to) - parseTimestamp(from);
  return Number((BigInt(figure.countedMs) * BigInt(PPM)) / BigInt(periodMs));
}

export function creditInWords({ credits, creditPpm }: UptimeSla): string {
  const table = credits.map((row) => `${percent(row.creditPpm)} below ${percent(row.belowPpm)}`);
  const due = creditPpm === null ? 'unknown' : creditPpm === 0 ? 'none' : percent(creditPpm);
  return `${due} (the SLA gives ${table.join(', ')})`;
}

const percent = (ppm: number): string => `${ppm / (PPM / 100)} %`;
