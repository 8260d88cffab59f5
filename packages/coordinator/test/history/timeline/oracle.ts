/** The manual's definition of downtime, asked for one instant at a time. It imports nothing. */

export interface Check {
  readonly at: number;
  readonly closedAt: number;
  readonly intervalMs: number;
  verdict: string;
}

export interface Past {
  readonly checks: Check[];
  /** Pauses, and incidents that a person closed. */
  readonly stops: number[];
  /** While an incident was down, and the checks that confirmed the end of that. */
  readonly outages: { from: number; to: number; recovery: Check[] }[];
  readonly windows: { from: number; to: number }[];
}

function stateAt({ checks, stops, outages, windows }: Past, at: number): string {
  if (windows.some(({ from, to }) => from <= at && at < to)) return 'excluded';
  const outage = outages.find(({ from, to }) => from <= at && at < to);
  const check = (outage?.recovery ?? checks).findLast((one) => one.at <= at);
  if (outage !== undefined) {
    return check !== undefined && at < check.closedAt + 2 * check.intervalMs
      ? check.verdict
      : 'down';
  }
  if (check === undefined || at >= check.at + 2 * check.intervalMs) return 'unmeasured';
  return stops.some((stop) => check.at < stop && stop <= at) ? 'unmeasured' : check.verdict;
}

/** Milliseconds by state. */
export function countTime(past: Past, from: number, to: number) {
  const instants = [
    ...past.checks.flatMap(({ at, closedAt, intervalMs }) => [
      at,
      at + 2 * intervalMs,
      closedAt + 2 * intervalMs,
    ]),
    ...[...past.outages, ...past.windows].flatMap((span) => [span.from, span.to]),
    ...past.stops,
  ];
  const cuts = [from, ...instants.filter((at) => at > from && at < to).sort((a, b) => a - b), to];
  const time = { up: 0, degraded: 0, partial: 0, down: 0, unknown: 0, excluded: 0, unmeasured: 0 };
  for (let i = 1; i < cuts.length; i += 1) {
    time[stateAt(past, cuts[i - 1]!) as keyof typeof time] += cuts[i]! - cuts[i - 1]!;
  }
  return time;
}
