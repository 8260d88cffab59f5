/** Reads from results what each region saw at which address, for `findCulprit`. */
import { isIP } from 'node:net';
import {
  findCulprit,
  hasFailed,
  tallySightings,
  type Culprit,
  type Sighting,
  type Tally,
} from '@trustmonitor/alerting';
import { choosesAddress } from '@trustmonitor/probes';
import {
  ADDRESS_FINDING,
  describeStepFailure,
  markUnsafe,
  uuid7Time,
  type CheckDefinition,
  type Result,
} from '@trustmonitor/protocol';
import { readHost } from '../core/rounds/private-targets.ts';
import { reasonIn } from './reason.ts';

type Seen = Pick<Sighting, 'host' | 'address' | 'offered' | 'failure'>;

export type AddressCulprit = Extract<Culprit, { by: 'address' }>;

/** Adds results, oldest first. Undefined while nothing fails, so that a healthy monitor keeps nothing. */
export function tallyResults(
  before: readonly Tally[] | undefined,
  results: readonly Result[],
  check: CheckDefinition,
): Tally[] | undefined {
  if (before === undefined && !results.some(mayShowFailure)) return undefined;
  const tallies = results.reduce(
    (all, result) => tallySightings(all, readSightings(result, check)),
    [...(before ?? [])],
  );
  return tallies.some(hasFailed) ? tallies : undefined;
}

/** Undefined unless addresses separate the failures from the successes. */
export function findFailingAddresses(tallies: readonly Tally[] = []): AddressCulprit | undefined {
  const culprit = findCulprit(tallies);
  return culprit?.by === 'address' ? culprit : undefined;
}

/** The address of all failures, if nothing has passed and the name has others of its family, which nobody has tried. */
export function findOnlyTried(tallies: readonly Tally[] = []): string | undefined {
  const [first] = tallies;
  if (!tallies.every((one) => hasFailed(one) && one.address === first?.address)) return undefined;
  const hasOthers = first?.offered.some(
    (one) => one !== first.address && isIP(one) === isIP(first.address),
  );
  return hasOthers ? first?.address : undefined;
}

const mayShowFailure = (result: Result): boolean =>
  result.outcome === 'down' ||
  (result.v === 2 && (result.warnings.length > 0 || result.steps !== undefined));

function readSightings(result: Result, check: CheckDefinition): Sighting[] {
  if (result.outcome === 'abstain') return [];
  const { region, round } = result;
  const seen = check.addresses === 'all' ? readSteps(result) : readOwnChoice(result, check);
  return seen.map((one) => ({ ...one, region, round, atMs: uuid7Time(round) }));
}

/** Steps do not say which host of a redirect they belong to. */
function readSteps(result: Result): Seen[] {
  const steps = (result.v === 1 ? [] : (result.steps ?? [])).filter(({ name }) => isIP(name) !== 0);
  const offered = steps.map(({ name }) => name);
  return steps
    .filter(({ outcome }) => outcome !== 'abstain')
    .map(({ name, failure, status }) => ({
      host: '',
      address: name,
      offered,
      failure: failure && markUnsafe(describeStepFailure(failure, status)),
    }));
}

function readOwnChoice(result: Result, check: CheckDefinition): Seen[] {
  const { response, failure } = result;
  if (!choosesAddress(check) || !response?.address || failure?.class.startsWith('dns_')) return [];
  const { address, addresses: offered, redirects } = response;
  const host = (URL.parse(redirects.at(-1) ?? '')?.hostname ?? readHost(check) ?? '').toLowerCase();
  // If none connects, all have failed.
  const tried = failure?.class.startsWith('connect_') ? new Set([address, ...offered]) : [address];
  const own = [...tried].map((one) => ({ host, address: one, offered, failure: reasonIn(result) }));
  const trials = readTrials(result).filter((one) => one.address !== address || one.host !== host);
  return [...trials, ...own];
}

function readTrials(result: Result): Seen[] {
  const findings = result.v === 1 ? [] : (result.findings ?? []);
  return findings.flatMap(({ code, values }) => {
    if (code !== ADDRESS_FINDING) return [];
    const { host = [], address = [], offered = [], failure, works = [] } = values;
    const at = { host: host.join(), offered };
    return [
      { ...at, address: address.join(), failure: failure ? markUnsafe(failure.join()) : null },
      ...works.map((one) => ({ ...at, address: one, failure: null })),
    ];
  });
}
