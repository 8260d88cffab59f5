/**
 * Whether a service gets far more requests than usual, from addresses, from networks or from everywhere.
 *
 * The narrowest source is blamed: a network is judged without its flooding addresses, and the total without
 * flooding networks. A busy day is not a flood, so the total is one only if each address asks for far more than
 * usual, or far more requests are rejected. Nor is a burst, such as a page with all its images: the rate must last.
 */
import {
  peakOfHour,
  recentMinutes,
  type FloodBaseline,
  type FloodSource,
  type Lesson,
  type Minute,
} from './baseline.ts';

/** Requests in a minute. */
export interface Load {
  readonly requests: number;
  /** Answered with 4xx. A 5xx is the service's fault, and does not count against a client. */
  readonly errors: number;
}

export interface SteppedLoad extends Load {
  /** Each ten seconds of the minute, with gaps for idle ones. Absent: spread evenly. */
  readonly steps?: readonly (Load | undefined)[] | undefined;
}

export interface ClientLoad extends SteppedLoad {
  readonly name: string;
  readonly network: string;
}

export interface Flood extends SteppedLoad {
  readonly from: FloodSource;
  /** The address or network; null for `all`. */
  readonly name: string | null;
  /** Requests of the busiest such source in a usual minute. */
  readonly usual: number;
}

export interface JudgedMinute extends Lesson {
  /** Largest first. */
  readonly floods: readonly Flood[];
}

/** The shortest usable baseline. */
const MIN_MINUTES = 10;
const DEVIATIONS = 3;
const TIMES = 5;
/** This multiple of the usual error share halves the threshold. */
const ERROR_TIMES = 3;
const MIN_ERROR_SHARE = 0.1;
/** Headroom over what most days reach at this hour. */
const PEAK_TIMES = 1.5;
/** Offices and mobile carriers share addresses, which get busier with the crowd: up to this factor. */
const MAX_CROWD = 4;
/** Lower rates per minute can come from a person with many tabs, or a polite crawler. */
const MIN_REQUESTS = { address: 120, network: 300, all: 600 } as const;
const STEPS = 6;
/** A burst of up to twenty seconds touches three steps at most. */
const LASTING_STEPS = 4;
/** No page is this many times the threshold, so such a burst is an alert, though no ban. */
const HUGE_TIMES = 10;

/** `all` also has the requests whose client is unknown. */
export function judgeMinute(
  clients: readonly ClientLoad[],
  all: SteppedLoad,
  baseline: FloodBaseline,
  atMs: number,
): JudgedMinute {
  const recent = recentMinutes(baseline, atMs);
  const everyNetwork = byNetwork(clients);
  const usualNetworks = meanOf(recent, (one) => one.networks);
  const growth = everyNetwork.length / Math.max(1, usualNetworks);
  const crowd = Math.min(MAX_CROWD, Math.max(1, growth));
  const ruleFor = (from: FloodSource): Rule =>
    ruleOf(from, recent, from === 'all' ? 1 : crowd, peakOfHour(baseline, from, atMs));

  const addresses = split(clients, ruleFor('address'));
  const remaining = addresses.floods.length === 0 ? everyNetwork : byNetwork(addresses.calm);
  const networks = split(remaining, ruleFor('network'));
  const floods = [...addresses.floods, ...networks.floods];
  const flooding = new Set(networks.floods.map(({ name }) => name));
  const others = addresses.calm.filter(({ network }) => !flooding.has(network));
  const rest: Minute = {
    all: floods.reduce((left, { requests }) => left - requests, all.requests),
    errors: floods.reduce((left, { errors }) => left - errors, all.errors),
    address: busiest(others),
    network: busiest(networks.calm),
    addresses: others.length,
    networks: networks.calm.length,
  };
  const steps = all.steps && floods.reduce((left, one) => addSteps(left, one, -1), all.steps);
  const distributed = distributedIn(rest, steps, recent, ruleFor('all'));
  if (distributed !== null) floods.push(distributed);
  return {
    floods: floods.toSorted((a, b) => b.requests - a.requests),
    peak: { address: busiest(clients), network: busiest(everyNetwork), all: all.requests },
    rest,
    isDistributed: distributed !== null,
  };
}

/**
 * A ban needs more than an alert: on a quiet night one page with all its images is far above the usual.
 * `minRequests` is for an address in a minute.
 */
export function deservesBan(flood: Flood, minRequests: number): boolean {
  if (flood.from === 'all') return false;
  const least = flood.from === 'network' ? 3 * minRequests : minRequests;
  const offends = ({ requests, errors }: Load): boolean =>
    requests >= least || (errors >= least / 5 && errors > requests / 2);
  return offends(flood) && offends(lastingOf(flood));
}

/** A minute at twice the rate that most of its steps reach. That leaves room for an uneven flood. */
function lastingOf(load: SteppedLoad): Load {
  const { steps } = load;
  if (steps === undefined) return load;
  const rateOf = (key: keyof Load): number => {
    const counts = Array.from(steps, (step) => step?.[key] ?? 0).toSorted((a, b) => b - a);
    return 2 * STEPS * (counts[LASTING_STEPS - 1] ?? 0);
  };
  return { requests: rateOf('requests'), errors: rateOf('errors') };
}

type Steps = NonNullable<SteppedLoad['steps']>;

const addSteps = (steps: Steps, other: SteppedLoad, sign: 1 | -1): Steps =>
  Array.from({ length: STEPS }, (_, i) => ({
    requests: (steps[i]?.requests ?? 0) + sign * (other.steps?.[i]?.requests ?? 0),
    errors: (steps[i]?.errors ?? 0) + sign * (other.steps?.[i]?.errors ?? 0),
  }));

type Rule = (load: SteppedLoad, name: string | null) => Flood | null;

function ruleOf(from: FloodSource, recent: readonly Minute[], crowd: number, peak: number): Rule {
  if (recent.length < MIN_MINUTES) return () => null;
  const mean = meanOf(recent, (one) => one[from]);
  // Counts vary at least as a Poisson process does, however even the half hour was.
  const variance = Math.max(
    mean,
    meanOf(recent, (one) => (one[from] - mean) ** 2),
  );
  const floor = Math.max(mean + DEVIATIONS * Math.sqrt(variance), PEAK_TIMES * peak);
  const limit = Math.max(MIN_REQUESTS[from], TIMES * mean * crowd);
  const share = suspiciousErrorShare(recent);
  const exceeds = ({ requests, errors }: Load): boolean =>
    requests > floor && requests >= (errors >= share * requests ? limit / 2 : limit);
  return (load, name) => {
    if (!exceeds(load)) return null;
    const { requests, errors, steps } = load;
    if (requests < HUGE_TIMES * limit && !exceeds(lastingOf(load))) return null;
    return { from, name, requests, errors, steps, usual: Math.round(mean) };
  };
}

function distributedIn(
  rest: Minute,
  steps: Steps | undefined,
  recent: readonly Minute[],
  rule: Rule,
): Flood | null {
  const each = ({ all, addresses }: Minute): number => all / Math.max(1, addresses);
  const isOdd =
    each(rest) > 2 * meanOf(recent, each) || rest.errors >= suspiciousErrorShare(recent) * rest.all;
  return isOdd ? rule({ requests: rest.all, errors: rest.errors, steps }, null) : null;
}

function suspiciousErrorShare(recent: readonly Minute[]): number {
  const errors = meanOf(recent, (one) => one.errors);
  const requests = meanOf(recent, (one) => one.all);
  return Math.max(MIN_ERROR_SHARE, requests === 0 ? 0 : (ERROR_TIMES * errors) / requests);
}

type NamedLoad = Omit<ClientLoad, 'network'>;

function split<T extends NamedLoad>(loads: readonly T[], rule: Rule) {
  const floods: Flood[] = [];
  const calm: T[] = [];
  for (const load of loads) {
    const flood = rule(load, load.name);
    if (flood === null) calm.push(load);
    else floods.push(flood);
  }
  return { floods, calm };
}

function byNetwork(clients: readonly ClientLoad[]): NamedLoad[] {
  const networks = new Map<string, { -readonly [K in keyof NamedLoad]: NamedLoad[K] }>();
  for (const client of clients) {
    const { network: name, requests, errors, steps } = client;
    const known = networks.get(name);
    if (known === undefined) {
      networks.set(name, { name, requests, errors, steps });
    } else {
      known.requests += requests;
      known.errors += errors;
      known.steps &&= addSteps(known.steps, client, 1);
    }
  }
  return [...networks.values()];
}

const busiest = (loads: readonly Load[]): number =>
  loads.reduce((most, { requests }) => Math.max(most, requests), 0);

const meanOf = (minutes: readonly Minute[], valueOf: (minute: Minute) => number): number =>
  minutes.reduce((sum, minute) => sum + valueOf(minute), 0) / Math.max(1, minutes.length);
