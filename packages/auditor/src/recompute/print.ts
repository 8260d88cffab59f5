/** Shows the audit of a report: the figures, the findings, its limits, and last the answer. */
import { uptimeOf } from '@trustmonitor/evidence';
import { formatDuration } from '@trustmonitor/protocol';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { renderFacts, type Fact } from '@trustmonitor/cli-base/output/table';
import { instant, percent, plural } from '@trustmonitor/cli-base/output/words';
import type { ReportAudit } from './audit-report.ts';

type Level = ReportAudit['findings'][number]['level'];

const LIMITS = [
  'This audit cannot show that the agents are honest or independent of the operator, what happened',
  'between two checks, whether a silent region was lost or never asked, or an unsigned second opinion.',
  'It downloads the results of all monitors, to see that none is withheld.',
];
const HEADINGS: Readonly<Record<Level, string>> = {
  note: 'Notes',
  doubt: 'Open questions',
  missing: 'Missing from the report, or wrong in it',
};
const MOST_SHOWN = 20;
const BAR_WIDTH = 30;

export function renderProgress(share: number, elapsedMs: number): string {
  const bar = '#'.repeat(Math.floor(share * BAR_WIDTH)).padEnd(BAR_WIDTH, '-');
  const left =
    share > 0 && share < 1 ? `, about ${showLength(elapsedMs / share - elapsedMs)} left` : '';
  return `[${bar}] ${Math.floor(share * 100)} %${left}`;
}

export function renderReportAudit(audit: ReportAudit, paint: Paint): string {
  return [
    renderFacts(listFacts(audit), paint),
    ...(audit.recomputed === null ? [] : [LIMITS.join('\n')]),
    ...(['note', 'doubt', 'missing'] as const).flatMap((level) => renderFindings(audit, level)),
    renderAnswer(audit, paint),
  ].join('\n\n');
}

const showLength = (ms: number): string =>
  formatDuration(ms < 1_000 ? Math.round(ms) : Math.round(ms / 1_000) * 1_000);

const showPeriod = ({ from, to }: Readonly<Record<'from' | 'to', string>>): string =>
  `${instant(from)} to ${instant(to)}`;

const showFigures = ({ measuredMs, downMs, unmeasuredMs }: ReportAudit['reported']): string =>
  `uptime ${percent(uptimeOf({ measuredMs, badMs: downMs }), 4)}, ${showLength(downMs)} down, ${showLength(unmeasuredMs)} not measured`;

function listFacts({ monitor, reported, recomputed }: ReportAudit): Fact[] {
  const facts = [
    { name: 'Report', text: `${monitor}, ${showPeriod(reported)}` },
    { name: 'Reported', text: showFigures(reported) },
  ];
  if (recomputed === null) return facts;
  const { results, batches, votesByRegion, unvouchedMs, outsideRegions } = recomputed;
  const votes = Object.entries(votesByRegion).map(([region, count]) => `${count} from ${region}`);
  const part = `only ${showPeriod(recomputed)}; the server says that earlier results have expired`;
  facts.push(
    { name: 'Recomputed', text: showFigures(recomputed) },
    { name: 'Audited', text: recomputed.from === reported.from ? 'the whole period' : part },
    {
      name: 'Read',
      text: `${plural(results, 'result')} in ${plural(batches, 'batch', 'batches')}`,
    },
    { name: 'Votes', text: votes.join(', ') || 'none' },
  );
  if (unvouchedMs > 0) {
    const text = `${showLength(unvouchedMs)} of the uptime rests on agents that the root key has not vouched for`;
    facts.push({ name: 'Not vouched', text });
  }
  if (outsideRegions.length > 0) {
    const text = `${outsideRegions.join(', ')} never reached the target, which may be private`;
    facts.push({ name: 'Not counted', text });
  }
  return facts;
}

function renderFindings({ findings }: ReportAudit, level: Level): string[] {
  const all = findings.filter((one) => one.level === level);
  if (all.length === 0) return [];
  const lengthMs = ({ from, to }: (typeof all)[number]) => Date.parse(to) - Date.parse(from);
  const longest = new Set(all.toSorted((a, b) => lengthMs(b) - lengthMs(a)).slice(0, MOST_SHOWN));
  const lines = all
    .filter((one) => longest.has(one))
    .map((one) => `  ${showPeriod(one)}  ${printable(one.detail)}`);
  if (all.length > MOST_SHOWN)
    lines.push(`  and ${plural(all.length - MOST_SHOWN, 'shorter one')}, which --json lists`);
  return [[`${HEADINGS[level]}:`, ...lines].join('\n')];
}

function renderAnswer(
  { answer, findings, reported, recomputed }: ReportAudit,
  paint: Paint,
): string {
  if (answer === 'agrees') {
    const from = recomputed?.from ?? reported.from;
    const part = from === reported.from ? '' : ` from ${instant(from)}; the rest was not audited`;
    const rule = findings.some(({ code }) => code === 'rule.composite')
      ? "; the rule that combines the members is the operator's word"
      : '';
    const late = findings.find(({ code }) => code === 'result.late');
    return `${paint('green', 'AGREES:')} the figures agree with the agents' signed results${part}${rule}${late ? `; ${late.detail}` : ''}`;
  }
  if (answer === 'cannot-tell') {
    const [first, ...others] = findings.filter(({ level }) => level === 'doubt');
    const more = others.length === 0 ? '' : ` (and ${others.length} more above)`;
    return `${paint('yellow', 'CANNOT TELL:')} ${printable(first?.detail ?? '')}${more}`;
  }
  const missing = findings.filter(({ level }) => level === 'missing');
  if (missing.every(({ code }) => code === 'outage.overcounted'))
    return `${paint('red', 'WRONG:')} the report counts downtime that a quorum signed as up`;
  const gaps = missing.filter(({ code }) => code === 'time.unmeasured').length;
  const parts = [
    ...(missing.length > gaps ? [plural(missing.length - gaps, 'outage')] : []),
    ...(gaps > 0 ? [plural(gaps, 'unmeasured stretch', 'unmeasured stretches')] : []),
  ];
  return `${paint('red', 'MISSING:')} the report does not account for ${parts.join(' and ')}`;
}
