/** Formats a report's figures for terminals, documents and email. */
import {
  formatPercent,
  parseTimestamp,
  PPM,
  type UptimePredicate,
  type UptimeSla,
} from '@trustmonitor/protocol';

/** Uptime is always shown with its coverage. */
export function uptimeInWords({ from, to, figure }: UptimePredicate): string {
  if (figure.availabilityPpm === null) return formatPercent(null);
  const periodMs = parseTimestamp(to) - parseTimestamp(from);
  const coverage = Number((BigInt(figure.countedMs) * BigInt(PPM)) / BigInt(periodMs));
  return `${formatPercent(figure.availabilityPpm)} of the ${formatPercent(coverage)} of the time that was measured`;
}

export function creditInWords({ credits, creditPpm }: UptimeSla): string {
  const table = credits.map((row) => `${percent(row.creditPpm)} below ${percent(row.belowPpm)}`);
  const due = creditPpm === null ? 'unknown' : creditPpm === 0 ? 'none' : percent(creditPpm);
  return `${due} (the SLA gives ${table.join(', ')})`;
}

const percent = (ppm: number): string => `${ppm / (PPM / 100)} %`;
