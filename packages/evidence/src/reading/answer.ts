/** What a verified file says, in the words that every verifier shows first. */
import {
  formatDuration,
  formatSpan,
  describeSubject,
  describeVoter,
  type UptimePredicate,
  type UptimeStatement,
  type UptimeFigure,
} from '@trustmonitor/protocol';
import type { Story } from '../bundle/story.ts';
import { dayOf, timeOf } from '../bundle/story-words.ts';
import {
  auditFact,
  corrected,
  headlineFacts,
  uptimeInWords,
  type ReportFact,
} from '../uptime/words.ts';
import { describeUnobservedTime } from '../uptime/unobserved.ts';
import type { Grade } from '../verify/grade.ts';
import { describeOutage, type Outage } from './outage.ts';
import {
  applyCorrections,
  describeCorrection,
  type CorrectedIncident,
} from '../uptime/corrections.ts';

export interface Answer {
  readonly headline: string;
  readonly monitor: string;
  readonly target: string;
  /** What follows the headline, with labels. */
  readonly facts: readonly ReportFact[];
  /** One for an incident. A report's are whole, also where they reach into maintenance or beyond its period. */
  readonly outages: readonly Outage[];
  /** A report's signed figures. */
  readonly uptime?: {
    readonly from: string;
    readonly to: string;
    readonly availabilityPpm: number | null;
    readonly countedMs: number;
    readonly downMs: number;
    readonly creditPpm: number | null;
  };
  /** The operator's word: without the outages that it has marked. Absent if there are none. */
  readonly correctedUptime?: UptimeFigure;
  /** Whom the reader has to trust, in one sentence. */
  readonly trust: string;
}

export const PDF_PAGES_UNSIGNED =
  'Only the attachment of a PDF is signed. Its pages are not verified, and anybody can edit them: compare them with the signed figures.';

export function answerIncident(story: Story, { trust }: Grade): Answer {
  const { headline, monitor, target } = story;
  const outage = describeOutage(story);
  return { headline, monitor, target, facts: outageFacts(outage), outages: [outage], trust };
}

export const outageFacts = ({
  period,
  unobservedMs,
  gap,
  seenBy,
  reason,
  corrections = [],
}: Outage): ReportFact[] => [
  ['When', period],
  ...(unobservedMs === undefined
    ? []
    : [['Not observed', describeUnobservedTime(unobservedMs)] as const]),
  ...(gap === undefined ? [] : [['Gap', gap] as const]),
  ['Seen by', seenBy.map(describeVoter).join(', ')],
  ['Reason', reason],
  ...corrections.map((one): ReportFact => ['Correction', describeCorrection(one)]),
];

export function answerReport(
  { subject, predicate }: UptimeStatement,
  uncountedMs: number,
  stories: readonly Story[],
  incidents: readonly CorrectedIncident[] = [],
): Answer {
  const shown = corrected(predicate, uncountedMs);
  const { monitor, from, to, figure, sla } = shown;
  const target = [...new Set(subject.map(({ name }) => describeSubject(name)))].join(', ');
  const correctedUptime = applyCorrections(shown, incidents);
  const told = stories.map((story) => ({ story, outage: describeOutage(story) }));
  return {
    headline: `Uptime of ${monitor}: ${uptimeInWords(shown)}`,
    monitor,
    target,
    facts: [
      ['Target', target],
      ['Period', `${dayOf(from)}, ${timeOf(from)} to ${dayOf(to)}, ${timeOf(to)} UTC`],
      ['Downtime', figure.downMs === 0 ? 'none' : formatSpan(Math.max(1_000, figure.downMs))],
      ...told.map(({ story, outage: { period, unobservedMs, seenBy, reason } }): ReportFact => [
        'Outage',
        `${period}. It ${story.happened}${unobservedMs === undefined ? '' : ` (${formatSpan(unobservedMs)} more not observed)`}, seen by ${seenBy.map(describeVoter).join(', ')}: ${reason}`,
      ]),
      // The headline has the first.
      ...headlineFacts(predicate, uncountedMs, incidents).slice(1),
    ],
    outages: told.map(({ outage }) => outage),
    uptime: { from, to, ...figure, creditPpm: sla?.creditPpm ?? null },
    ...(correctedUptime && { correctedUptime }),
    // A grade rates only the evidence of outages.
    trust:
      'You have to trust the operator to have measured correctly and left nothing out, unless you audit its log.',
  };
}

/** How a report divides its period, and how to audit it. */
export function reportDetails(predicate: UptimePredicate, uncountedMs: number): ReportFact[] {
  const { monitor, time, figure, incidents } = corrected(predicate, uncountedMs);
  const lasting = (ms: number): string => (ms === 0 ? 'none' : formatDuration(ms));
  return [
    auditFact(monitor),
    [
      'Down',
      `${lasting(figure.downMs)}, ${incidents.length} signed incident${incidents.length === 1 ? '' : 's'} in this file`,
    ],
    ['Not proven', lasting(time.unconfirmedDownMs)],
    ['Partial', lasting(time.partialMs)],
    ['Degraded', lasting(time.degradedMs)],
    ['Unknown', `${lasting(time.unknownMs)}, not counted`],
    ['Not measured', `${lasting(time.unmeasuredMs)}, not counted`],
    ['Maintenance', `${lasting(time.maintenanceMs ?? 0)}, not counted`],
  ];
}
