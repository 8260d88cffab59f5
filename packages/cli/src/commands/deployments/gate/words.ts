/** Formats the facts of a gate decision for the terminal and for `gate decisions`. */
import {
  formatDuration,
  percentOf,
  PPM,
  type GateDecision,
  type GatePolicy,
  type GateTraffic,
} from '@trustmonitor/protocol';
import type { Fact } from '@trustmonitor/cli-base/output/table';

type Known = Pick<GateDecision, 'facts' | 'thresholds'>;
type Objective = GateDecision['facts']['objectives'][number];

const MILLI = 1_000;
const MAX_NAMES_LISTED = 5;

export function gateFacts({ facts, thresholds }: Known): Fact[] {
  const { service, stage, version, monitors, incidents, objectives } = facts;
  const { maxOpenIncidents, minBudgetLeftPpm, maxBurnRateMilli, maxP99Us } = thresholds;
  return [
    { name: 'Deployment', text: [service, version, `to ${stage}`].filter(Boolean).join(' ') },
    { name: 'Monitors', text: `${monitors.length}${verdictsOf(facts)}${disabledOf(facts)}` },
    {
      name: 'Open incidents',
      text: `${named(incidents.map(({ monitor, kind }) => `${monitor} (${kind})`))}; at most ${maxOpenIncidents}`,
    },
    ...(facts.incidentsHeld
      ? [{ name: 'Held back', text: 'yes: much of the fleet changed at once' }]
      : []),
    {
      name: 'Budget left',
      text: ofEach(objectives, budgetOf, `; at least ${percentOf(minBudgetLeftPpm / PPM, 4)} %`),
    },
    {
      name: 'Burn rate',
      text: ofEach(objectives, burnOf, `; at most ${maxBurnRateMilli / MILLI}`),
    },
    { name: 'p99 latency', text: latencyOf(facts.latency, maxP99Us) },
    ...(facts.traffic === undefined
      ? []
      : [
          {
            name: 'Requests',
            text: `${describeRequests(facts.traffic)}; in the last ${formatDuration(facts.traffic.windowMs)}`,
          },
        ]),
  ];
}

export const policyName = (policy: GatePolicy): string =>
  policy.kind === 'built-in' ? `built-in rules, version ${policy.version}` : `OPA at ${policy.url}`;

function verdictsOf({ monitors }: GateDecision['facts']): string {
  const counts = new Map<string, number>();
  for (const { verdict } of monitors) {
    const word = verdict ?? 'waiting';
    counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  if (counts.size === 0) return '';
  return `: ${[...counts].map(([word, count]) => `${count} ${word}`).join(', ')}`;
}

const disabledOf = ({ disabledMonitors }: GateDecision['facts']): string =>
  disabledMonitors.length === 0 ? '' : ` (and ${disabledMonitors.length} disabled)`;

const named = (all: readonly string[]): string =>
  all.length === 0 ? 'none' : `${all.length}: ${abridged(all)}`;

function abridged(all: readonly string[]): string {
  const more = all.length > MAX_NAMES_LISTED ? ` and ${all.length - MAX_NAMES_LISTED} more` : '';
  return all.slice(0, MAX_NAMES_LISTED).join(', ') + more;
}

function ofEach(
  objectives: readonly Objective[],
  say: (objective: Objective) => string,
  threshold: string,
): string {
  if (objectives.length === 0) return 'no objective';
  const listed = objectives.map((objective) => {
    const { objective: name, sli } = objective;
    return `${name}${sli === 'latency' ? ' (latency)' : ''} ${say(objective)}`;
  });
  return abridged(listed) + threshold;
}

const budgetOf = ({ budgetLeftPpm }: Objective): string =>
  budgetLeftPpm === null ? 'not measured yet' : `${percentOf(budgetLeftPpm / PPM, 4)} %`;

function burnOf({ burnRateMilli, burnWindowMs }: Objective): string {
  if (burnRateMilli === null) return 'not measured yet';
  const over = burnWindowMs === null ? '' : ` over ${formatDuration(burnWindowMs)}`;
  return `${burnRateMilli / MILLI}${over}`;
}

function latencyOf(latency: GateDecision['facts']['latency'], maxP99Us: number | null): string {
  if (latency === null) return 'none is measured';
  const { p99Us, samples, windowMs, widened } = latency;
  const limit = maxP99Us === null ? '' : `; at most ${milliseconds(maxP99Us)}`;
  const over = `the last ${formatDuration(windowMs)}`;
  if (p99Us === null) return `no probe succeeded in ${over}${limit}`;
  // Heartbeats and composites have no response time, and count as 0.
  if (milliseconds(p99Us) === milliseconds(0)) return 'none is measured';
  const why = widened ? ', as 30s is too short' : '';
  return `${milliseconds(p99Us)} of ${samples} probes in ${over}${why}${limit}`;
}

export function describeRequests({ own, others }: GateTraffic): string {
  return describeStage(own) + (others.requests === 0 ? '' : `; others ${describeStage(others)}`);
}

/** `requests` leaves out those without a status code, which only their latency reveals. */
export function describeStage({ requests, errors, p99Us }: GateTraffic['own']): string {
  const counted = `${requests}, ${errors} failed`;
  if (p99Us === null) return requests === 0 ? 'none counted' : counted;
  return `${requests === 0 ? 'status codes not reported' : counted}, p99 ${milliseconds(p99Us)}`;
}

const milliseconds = (us: number): string => `${Math.round(us / MILLI)} ms`;
