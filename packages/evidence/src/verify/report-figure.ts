/** Recomputes a report's uptime figure from its proven incidents. */
import {
  parseTimestamp,
  type UptimeIncident,
  type UptimePolicy,
  type UptimePredicate,
  type UptimeTime,
} from '@trustmonitor/protocol';
import { canonicalText } from '../canonical.ts';
import type { BoundedIncident } from '../uptime/bounds.ts';
import {
  excludedMs,
  figureOf,
  incidentTime,
  type IncidentTime,
  type Span,
} from '../uptime/account.ts';
import { creditFor } from '../uptime/credit.ts';
import {
  boundedDownMs,
  shortfallOf,
  unobservedIn,
  type Exclusion,
} from '../uptime/least-downtime.ts';
import {
  openedMs,
  resolvedMs,
  incidentSpansOf,
  type IncidentSteps,
} from '../uptime/incident-spans.ts';
import { timeWithin } from '../uptime/spans.ts';
import { CheckFailed, checked, type Checked } from './checklist.ts';

/**
 * `incidents` are verified and in the report's order; `excluded` is announced maintenance. Returns the proven
 * downtime that the figure omits, in milliseconds. It can be above 0 if an older release made the report, or if the clocks
 * of agents and witnesses contradict an incident's times.
 */
export function checkFigure(
  predicate: UptimePredicate,
  incidents: readonly IncidentSteps[],
  bounded: readonly BoundedIncident[],
  excluded: readonly Exclusion[],
): Checked<number> {
  const period = periodOf(predicate);
  requireInOrder(incidents, period);
  const found = predicate.incidents.map((claim, i) => {
    const steps = incidents[i];
    if (steps === undefined) throw new CheckFailed(`incident ${claim.incident} is not proven`);
    const time = incidentTime(incidentSpansOf(steps), period, excluded);
    requireTimes(claim, steps);
    return requireIncident(claim, time, predicate.policy);
  });
  requireMaintenance(predicate, excludedMs(period, excluded));
  requireTime(predicate.time, found, period);
  requireUnobserved(predicate, period, excluded);
  requireFigure(predicate);
  requireCredit(predicate);
  const { uncountedMs: missingMs, fault } = shortfallOf(predicate, incidents);
  if (fault !== null) throw new CheckFailed(`the report ${fault}`);
  const boundedSteps = bounded.map(({ steps }) => steps);
  const isMoved = bounded.some(({ doubts }) => doubts.length > 0);
  const leastMs = isMoved ? boundedDownMs(predicate, boundedSteps, excluded) : 0;
  const uncountedMs = Math.max(missingMs, leastMs - predicate.figure.downMs);
  const more = uncountedMs === 0 ? '' : `; its incidents prove ${uncountedMs} ms more`;
  return checked(uncountedMs, describe(predicate) + more);
}

function periodOf({ from, to, recordedAt }: UptimePredicate): Span {
  const period = { fromMs: parseTimestamp(from), toMs: parseTimestamp(to) };
  // Written so that an impossible date (NaN) fails.
  if (!(period.fromMs < period.toMs)) throw new CheckFailed(`the period ends before it begins`);
  if (!(period.toMs <= parseTimestamp(recordedAt))) {
    throw new CheckFailed(`the period ends at ${to}, after the report was made at ${recordedAt}`);
  }
  return period;
}

/** Incidents must overlap the period, and not each other. Their claimed downtime is found by their id. */
function requireInOrder(incidents: readonly IncidentSteps[], { fromMs, toMs }: Span): void {
  const seen = new Set<string>();
  let lastEndMs = Number.NEGATIVE_INFINITY;
  for (const steps of incidents) {
    const { incident } = steps[0];
    if (seen.has(incident)) throw new CheckFailed(`incident ${incident} is named twice`);
    seen.add(incident);
    if (!(openedMs(steps) >= lastEndMs)) {
      throw new CheckFailed(`incident ${incident} begins before the one before it has ended`);
    }
    lastEndMs = resolvedMs(steps);
    if (!(openedMs(steps) < toMs && lastEndMs > fromMs)) {
      throw new CheckFailed(`incident ${incident} lies outside of the period`);
    }
  }
}

function requireTimes(claim: UptimeIncident, steps: IncidentSteps): void {
  const { openedAt, resolvedAt } = steps.at(-1) ?? steps[0];
  for (const [field, stated, recorded] of [
    ['openedAt', claim.openedAt, openedAt],
    ['resolvedAt', claim.resolvedAt, resolvedAt],
  ] as const) {
    if (stated !== recorded) {
      throw new CheckFailed(
        `incident ${claim.incident} has ${field} ${stated ?? 'null'}; its records say ${recorded ?? 'null'}`,
      );
    }
  }
}

/** Checks the claimed down and partial time against `lasted`, which comes from the records. */
function requireIncident(
  { incident, downMs, partialMs }: UptimeIncident,
  lasted: IncidentTime,
  { downtime }: UptimePolicy,
): IncidentTime {
  const isSame = downMs === lasted.downMs && partialMs === lasted.partialMs;
  const isWithin = downMs + partialMs <= lasted.downMs + lasted.partialMs;
  if (downtime === 'incident-down' ? isSame : isWithin) return { downMs, partialMs };
  throw new CheckFailed(
    `incident ${incident} has ${downMs} ms down and ${partialMs} ms partial; its records say ` +
      `${lasted.downMs} ms and ${lasted.partialMs} ms`,
  );
}

/** Reports that predate maintenance have no `maintenanceMs`. */
function requireMaintenance({ time, policy }: UptimePredicate, computedMs: number): void {
  const { maintenanceMs = 0 } = time;
  if (maintenanceMs !== computedMs) {
    throw new CheckFailed(
      `the report takes out ${maintenanceMs} ms; the maintenance in it is ${computedMs} ms`,
    );
  }
  if (computedMs > 0 && policy.excluded === 'unknown-and-unmeasured') {
    throw new CheckFailed('the report takes maintenance out, and its policy does not say so');
  }
}

function requireTime(
  time: UptimeTime,
  found: readonly IncidentTime[],
  { fromMs, toMs }: Span,
): void {
  const downMs = found.reduce((sum, each) => sum + each.downMs, 0);
  if (time.downMs !== downMs) {
    throw new CheckFailed(`the report says ${time.downMs} ms down; its incidents say ${downMs} ms`);
  }
  const partialMs = found.reduce((sum, each) => sum + each.partialMs, 0);
  if (time.partialMs < partialMs) {
    throw new CheckFailed(
      `the report says ${time.partialMs} ms partial; its incidents alone are ${partialMs} ms`,
    );
  }
  const all = Object.values(time).reduce((sum, part) => sum + part, 0);
  if (all !== toMs - fromMs) {
    throw new CheckFailed(`${all} ms are accounted for, of a period of ${toMs - fromMs} ms`);
  }
}

/** Unobserved time may not count as up, so it lowers the coverage that an SLA can require. */
function requireUnobserved(
  predicate: UptimePredicate,
  period: Span,
  excluded: readonly Span[],
): void {
  const { policy, time } = predicate;
  const spans = unobservedIn(predicate);
  if (spans.length > 0 && policy.downtime !== 'proven-down') {
    throw new CheckFailed('only a report under proven-down lists unobserved time');
  }
  let lastMs = period.fromMs;
  for (const { fromMs, toMs } of spans) {
    if (!(lastMs <= fromMs && fromMs < toMs && toMs <= period.toMs)) {
      throw new CheckFailed('the unobserved times are not in order, or not within the period');
    }
    lastMs = toMs;
  }
  const listedMs = timeWithin(spans, period, excluded);
  const uncountedMs = time.unknownMs + time.unmeasuredMs;
  if (listedMs > uncountedMs) {
    throw new CheckFailed(
      `the report lists ${listedMs} ms as unobserved, and has only ${uncountedMs} ms that were not measured`,
    );
  }
}

function requireFigure({ time, figure, policy }: UptimePredicate): void {
  const computed = figureOf(time, policy);
  if (canonicalText(computed) === canonicalText(figure)) return;
  throw new CheckFailed(
    `the report states ${canonicalText(figure)}; its times give ${canonicalText(computed)}`,
  );
}

function requireCredit(predicate: UptimePredicate): void {
  const { sla } = predicate;
  if (sla === undefined) return;
  const due = creditFor(sla, predicate);
  if (due === sla.creditPpm) return;
  throw new CheckFailed(
    `the report states a credit of ${sla.creditPpm ?? 'null'} ppm; its table gives ${due ?? 'null'}`,
  );
}

function describe({ figure: { countedMs, downMs, availabilityPpm } }: UptimePredicate): string {
  return availabilityPpm === null
    ? 'no time counts, so there is no figure'
    : `${availabilityPpm} ppm: ${downMs} ms down of ${countedMs} ms that count`;
}
