/** A week as an email. Its charts are table cells: mail clients drop SVG and block images. */
import { uptimeOf } from '@trustmonitor/evidence';
import { formatCoverage, formatSpan, percentOf } from '@trustmonitor/protocol';
import { oneLine } from '@trustmonitor/channels';
import { pagesOf } from '../../alerting/messages/links.ts';
import { markup, said, type Markup } from '../../platform/runtime/markup.ts';
import { NO_TIME, totalOf, WEEK_MS, type MonitorWeek, type Time, type Week } from './week.ts';

/** Gmail clips a message at about 100 kB. */
const MAX_ROWS = 20;
const CHART_PIXELS = 80;
const DAY_NAMES = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const DATE = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', timeZone: 'UTC' });
const SOFT = 'color:#545d69;font-size:12px';
const HEADING = 'font-size:15px;margin:28px 0 8px';

export function digestMail({ daysMs, monitors, warnings }: Week, publicUrl: string) {
  const days = daysMs.map((_, i) => totalOf(monitors.map((one) => one.days[i] ?? NO_TIME)));
  const total = totalOf(days);
  const incidents = monitors.reduce((sum, one) => sum + one.incidents, 0);
  const shown = monitors
    .toSorted((a, b) => totalOf(b.days).badMs - totalOf(a.days).badMs)
    .slice(0, MAX_ROWS);
  const period = `${DATE.format(daysMs[0])} to ${DATE.format(daysMs.at(-1))}`;
  const summary =
    total.measuredMs === 0
      ? 'No measurements'
      : `${uptimeWords(total)} uptime (${coverageWords(total, monitors.length)}), ${incidents} incident${incidents === 1 ? '' : 's'}`;
  const heading =
    shown.length < monitors.length
      ? `Monitors: ${shown.length} of ${monitors.length}, most downtime first`
      : 'Monitors';
  const settings = `${publicUrl}/notifications`;
  return {
    subject: `Weekly digest, ${period}: ${summary}`,
    text: [
      `${period} (UTC): ${summary}`,
      '',
      ...warningLines(warnings, publicUrl),
      heading,
      ...shown.map(
        ({ name, days: own }) =>
          `${oneLine(name)}: ${uptimeWords(totalOf(own))} (${coverageWords(totalOf(own))}), downtime ${downWords(totalOf(own))}`,
      ),
      '',
      `Change recipients: ${settings}`,
      '',
    ].join('\n'),
    html: markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Weekly digest</title></head>
<body style="margin:0;background:#fff;color:#14181d;font:14px/1.5 system-ui,Arial,sans-serif"><div role="main" style="max-width:600px;margin:0 auto;padding:24px 16px">
<div style="${SOFT}">TrustMonitor · ${period} (UTC)</div>
<h1 style="font-size:24px;margin:4px 0">${summary}</h1>
${warningList(warnings, publicUrl)}
<h2 style="${HEADING}">Downtime per day, all monitors</h2>
${columnChart(days)}
<h2 style="${HEADING}">${heading}</h2>
<table width="100%" cellpadding="4" style="border-collapse:collapse;font-size:13px"><tr style="${SOFT}"><th align="left">Name</th><th align="left">Mon to Sun</th><th align="right">Uptime</th><th align="right">Downtime</th></tr>${shown.map((one) => rowOf(one, publicUrl))}</table>
<p style="${SOFT};margin-top:28px">Uptime counts measured time only. <a href="${settings}">Change recipients</a></p>
</div></body></html>`.text,
  };
}

const warningsHeading = ({ some, total }: Week['warnings']): string =>
  some.length < total ? `Warnings: ${some.length} of ${total}, open ones first` : 'Warnings';

function warningLines(warnings: Week['warnings'], publicUrl: string): string[] {
  const lines = warnings.some.map(
    ({ id, summary, isOpen }) =>
      `${isOpen ? 'Open' : 'Resolved'}: ${oneLine(summary)} ${pagesOf(publicUrl).warning(id)}`,
  );
  return lines.length === 0 ? [] : [warningsHeading(warnings), ...lines, ''];
}

function warningList(warnings: Week['warnings'], publicUrl: string): Markup {
  const items = warnings.some.map(
    ({ id, summary, isOpen }) =>
      markup`<li>${isOpen ? 'Open' : 'Resolved'}: <a href="${pagesOf(publicUrl).warning(id)}" style="color:#1d4f94">${said(summary)}</a></li>`,
  );
  if (items.length === 0) return markup``;
  return markup`<h2 style="${HEADING}">${warningsHeading(warnings)}</h2><ul style="margin:0;padding-left:20px">${items}</ul>`;
}

function columnChart(days: readonly Time[]): Markup {
  const mostMs = Math.max(1, ...days.map(({ badMs }) => badMs));
  const columns = days.map((day, i) => {
    const height = Math.max(3, Math.round((day.badMs / mostMs) * CHART_PIXELS));
    return markup`<td width="14%" align="center" valign="bottom" style="${SOFT}">${downWords(day)}<table role="presentation" width="100%" cellspacing="0" cellpadding="0"><tr><td height="${height}" bgcolor="${colourOf(day)}"></td></tr></table>${DAY_NAMES[i] ?? ''}</td>`;
  });
  return markup`<table role="presentation" width="100%" cellspacing="4"><tr>${columns}</tr></table>`;
}

function rowOf({ id, name, days }: MonitorWeek, publicUrl: string): Markup {
  const total = totalOf(days);
  const cells = days.map(
    (day) => markup`<td width="9" height="18" bgcolor="${colourOf(day)}"></td>`,
  );
  return markup`<tr style="border-top:1px solid #e1e5ea"><td style="word-break:break-word"><a href="${publicUrl}/monitors/${id}" style="color:#1d4f94">${said(name)}</a></td><td><table role="presentation" width="80" cellspacing="2" cellpadding="0"><tr>${cells}</tr></table></td><td align="right" nowrap>${uptimeWords(total)}<div style="${SOFT}">${coverageWords(total)}</div></td><td align="right">${downWords(total)}</td></tr>`;
}

function colourOf({ measuredMs, badMs }: Time): string {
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
