/** The manual's definition of downtime, asked for one instant at a time. It imports nothing. */

export interface Check {
  readonly at: number;
  readonly closedAt: number;
  readonly intervalMs: number;
  verdict: string;
  /** It failed when it closed, whatever a second opinion said later. */
  readonly wasDown?: boolean;
}

export interface Past {
  readonly checks: Check[];
  /** Pauses, and incidents that a person closed. */
  readonly stops: number[];
  /** While an incident was down, and the checks that confirmed the end of that. */
  readonly outages: { from: number; to: number; recovery: Check[] }[];
  readonly windows: { from: number; to: number }[];
}

/** What a check gives the time from its start on, and until when at the latest. */
function judge(past: Past, i: number): { state: string; until: number } {
  const { checks, outages, stops } = past;
  const [check, before] = [checks[i]!, checks[i - 1]];
  const outage = outages.find(({ from, to }) => from <= check.closedAt && check.closedAt < to);
  const isDown = (outage !== undefined && check.verdict !== 'unknown') || check.wasDown === true;
  const expiry = (isDown ? check.closedAt : check.at) + 2 * check.intervalMs;
  if (outage === undefined) return { state: check.verdict, until: expiry };
  const isFirstUndecided =
    !isDown &&
    before !== undefined &&
    before.verdict !== 'unknown' &&
    check.at <= judge(past, i - 1).until;
  if (!isDown && !isFirstUndecided) return { state: 'unknown', until: expiry };
  const next = checks[i + 1]?.at ?? Infinity;
  const isBridged =
    next <= expiry + 5_000 && stops.every((stop) => stop <= check.at || stop > next);
  return { state: 'down', until: isBridged ? Math.max(expiry, next) : expiry };
}

function stateAt(past: Past, at: number): string {
  const { checks, stops, outages, windows } = past;
  if (windows.some(({ from, to }) => from <= at && at < to)) return 'excluded';
  const i = checks.findLastIndex((one) => one.at <= at);
  if (i === -1 || stops.some((stop) => checks[i]!.at < stop && stop <= at)) return 'unmeasured';
  const { state, until } = judge(past, i);
  if (at >= until) return 'unmeasured';
  const outage = outages.find(({ from, to }) => from <= at && at < to);
  if (outage === undefined || state === 'unknown') return state;
  const good = outage.recovery.findLast((one) => one.at <= at);
  return good !== undefined && at < good.closedAt + 2 * good.intervalMs ? good.verdict : 'down';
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
