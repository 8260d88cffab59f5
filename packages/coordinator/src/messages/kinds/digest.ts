/** The weekly digest. Its charts are table cells: mail clients drop SVG and block images. */
import { uptimeOf } from '@trustmonitor/evidence';
import {
  DAY_MS,
  formatCoverage,
  formatSpan,
  percentOf,
  describeQualifiers,
  type Qualifiers,
} from '@trustmonitor/protocol';
import { oneLine, type Letter, type Section } from '@trustmonitor/channels';
import { markup, said, type Markup } from '../../platform/runtime/markup.ts';
import { pagesOf } from '../links.ts';

export const WEEK_MS = 7 * DAY_MS;
/** Gmail clips a message at about 100 kB. */
const MAX_ROWS = 20;
const CHART_PIXELS = 80;
const DAY_NAMES = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const DATE = { day: 'numeric', month: 'short', timeZone: 'UTC' } as const;
const SOFT = 'color:#545d69;font-size:12px';

export interface Time {
  readonly measuredMs: number;
  readonly badMs: number;
}

interface MonitorWeek {
  readonly id: string;
  readonly name: string;
  readonly incidents: number;
  readonly days: readonly Time[];
  readonly qualifiers?: Qualifiers;
}

export interface Week {
  readonly daysMs: readonly number[];
  /** Only monitors with measurements or incidents. */
  readonly monitors: readonly MonitorWeek[];
  /** The monitor with the most pages, and the week's pages in all. Null if no monitor paged anybody. */
  readonly noisiest: {
    readonly name: string;
    readonly pages: number;
    readonly atNight: number;
    readonly total: number;
  } | null;
  /** Up to the time of sending, since those that are open need attention. */
  readonly warnings: {
    readonly some: readonly {
      readonly id: string;
      readonly summary: string;
      readonly isOpen: boolean;
    }[];
    readonly total: number;
  };
}

const NO_TIME: Time = { measuredMs: 0, badMs: 0 };

export const sumTimes = (times: readonly Time[]): Time =>
  times.reduce(
    (a, b) => ({ measuredMs: a.measuredMs + b.measuredMs, badMs: a.badMs + b.badMs }),
    NO_TIME,
  );

export function writeDigest(week: Week, publicUrl: string): Letter {
  const { daysMs, monitors, warnings } = week;
  const days = daysMs.map((_, i) => sumTimes(monitors.map((one) => one.days[i] ?? NO_TIME)));
  const total = sumTimes(days);
  const incidents = monitors.reduce((sum, one) => sum + one.incidents, 0);
  const date = new Intl.DateTimeFormat('en-GB', DATE);
  const period = `${date.format(daysMs[0])} to ${date.format(daysMs.at(-1))}`;
  const title =
    total.measuredMs === 0
      ? 'No measurements'
      : `${uptimeWords(total)} uptime (${coverageWords(total, monitors.length)}), ${incidents} incident${incidents === 1 ? '' : 's'}`;
  const byDay = days.map((day, i) => `${DAY_NAMES[i]}: ${downWords(day)}`).join('\n');
  return {
    subject: `Weekly digest, ${period}: ${title}`,
    title,
    lead: `${period} (UTC)`,
    sections: [
      ...(warnings.some.length === 0 ? [] : [listWarnings(warnings, publicUrl)]),
      ...nameNoisiest(week, publicUrl),
      listMonitors(monitors, publicUrl),
      {
        title: 'Downtime per day, all monitors',
        passages: [{ text: byDay, html: columnChart(days).text }],
      },
    ],
    footer: {
      lead: 'Uptime counts measured time only.',
      links: [{ label: 'Change recipients', url: `${publicUrl}/notifications` }],
    },
  };
}

function listWarnings({ some, total }: Week['warnings'], publicUrl: string): Section {
  return {
    title:
      some.length < total ? `Warnings: ${some.length} of ${total}, open ones first` : 'Warnings',
    facts: some.map(({ id, summary, isOpen }) => ({
      label: isOpen ? 'Open' : 'Resolved',
      value: oneLine(summary),
      link: { label: 'Open', url: pagesOf(publicUrl).warning(id) },
    })),
  };
}

function nameNoisiest({ noisiest, daysMs: [fromMs = 0] }: Week, publicUrl: string): Section[] {
  if (noisiest === null) return [];
  const { name, pages, atNight, total } = noisiest;
  const value = `${oneLine(name)}: ${pages} of ${total} ${total === 1 ? 'page' : 'pages'}, ${atNight} at night`;
  const link = { label: 'Review', url: pagesOf(publicUrl).review(fromMs, fromMs + WEEK_MS) };
  return [{ title: 'Pages', facts: [{ label: 'Noisiest monitor', value, link }] }];
}

function listMonitors(monitors: readonly MonitorWeek[], publicUrl: string): Section {
  const shown = monitors
    .toSorted((a, b) => sumTimes(b.days).badMs - sumTimes(a.days).badMs)
    .slice(0, MAX_ROWS);
  const lines = shown.map(({ name, days, qualifiers = {} }) => {
    const total = sumTimes(days);
    return [
      `${oneLine(name)}: ${uptimeWords(total)} (${coverageWords(total)}), downtime ${downWords(total)}`,
      ...describeQualifiers(qualifiers),
    ].join(', ');
  });
  const table = markup`<table width="100%" cellpadding="4" style="border-collapse:collapse;font-size:13px"><tr style="${SOFT}"><th align="left">Name</th><th align="left">Mon to Sun</th><th align="right">Uptime</th><th align="right">Downtime</th></tr>${shown.map((one) => drawRow(one, publicUrl))}</table>`;
  return {
    title:
      shown.length < monitors.length
        ? `Monitors: ${shown.length} of ${monitors.length}, most downtime first`
        : 'Monitors',
    passages: [{ text: lines.join('\n'), html: table.text }],
  };
}

function columnChart(days: readonly Time[]): Markup {
  const mostMs = Math.max(1, ...days.map(({ badMs }) => badMs));
  const columns = days.map((day, i) => {
    const height = Math.max(3, Math.round((day.badMs / mostMs) * CHART_PIXELS));
    return markup`<td width="14%" align="center" valign="bottom" style="${SOFT}">${downWords(day)}<table role="presentation" width="100%" cellspacing="0" cellpadding="0"><tr><td height="${height}" bgcolor="${pickColour(day)}"></td></tr></table>${DAY_NAMES[i] ?? ''}</td>`;
  });
  return markup`<table role="presentation" width="100%" cellspacing="4"><tr>${columns}</tr></table>`;
}

function drawRow({ id, name, days, qualifiers = {} }: MonitorWeek, publicUrl: string): Markup {
  const total = sumTimes(days);
  const cells = days.map(
    (day) => markup`<td width="9" height="18" bgcolor="${pickColour(day)}"></td>`,
  );
  return markup`<tr style="border-top:1px solid #e1e5ea"><td style="word-break:break-word"><a href="${publicUrl}/monitors/${id}" style="color:#1d4f94">${said(name)}</a></td><td><table role="presentation" width="80" cellspacing="2" cellpadding="0"><tr>${cells}</tr></table></td><td align="right" nowrap>${uptimeWords(total)}<div style="${SOFT}">${coverageWords(total)}${describeQualifiers(qualifiers).map((text) => markup`<br>${text}`)}</div></td><td align="right">${downWords(total)}</td></tr>`;
}

function pickColour({ measuredMs, badMs }: Time): string {
  if (measuredMs === 0) return '#c4cad3';
  return badMs > 0 ? '#c62828' : '#2e9a62';
}

function uptimeWords(time: Time): string {
  const uptime = uptimeOf(time);
  return uptime === null ? 'no data' : `${percentOf(uptime, 3)} %`;
}

const coverageWords = ({ measuredMs }: Time, monitors = 1): string =>
  `${formatCoverage(measuredMs, monitors * WEEK_MS)} measured`;

function downWords({ measuredMs, badMs }: Time): string {
  if (measuredMs === 0) return 'no data';
  return badMs === 0 ? 'none' : formatSpan(Math.max(1_000, badMs));
}
