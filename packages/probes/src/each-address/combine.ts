/**
 * Reports the attempts at several addresses as one, which has the worst of each.
 *
 * It is up if any address is. Its steps list the failing ones, which make the round `partial`.
 */
import { isIP } from 'node:net';
import {
  failureWords,
  isPostQuantum,
  type Bounds,
  type Step,
  type Warning,
} from '@trustmonitor/protocol';
import { excerpt, MAX_DETAIL } from '../failure.ts';
import { MAX_ADDRESSES } from '../net/resolve.ts';
import { joinExpiring } from '../net/validity.ts';
import type { Attempt } from '../probe.ts';
import { MAX_WARNING_CHARS, MAX_WARNINGS } from '../run.ts';
import { boundsOf, timesWithin } from '../timing.ts';

export interface Part {
  /** The address at which the attempt ended, or the host that it could not resolve. */
  readonly name: string;
  readonly attempt: Attempt;
}

const UNMEASURED: ReadonlySet<string> = new Set([
  'blocked',
  'rate_limited',
  'job_late',
  'job_expired',
  'agent_overloaded',
  'internal_error',
]);

/** These raise a warning of the monitor, so others must not crowd them out. */
const RAISING: ReadonlySet<string> = new Set(['cert_revoked', 'warn_failed']);
const MAX_NAMED = 3;

/** Down only if every address that could be checked is. `lookup` has what belongs to no address. */
export function combine(unordered: readonly Part[], lookup: Attempt): Attempt {
  const parts = unordered.toSorted(byAddress);
  const by = (outcome: Attempt['outcome']): Part[] =>
    parts.filter(({ attempt }) => attempt.outcome === outcome);
  const [up, down, abstaining] = [by('up'), by('down'), by('abstain')];
  // An address that this agent could not measure may be the one that serves users.
  const unjudged = abstaining.find(({ attempt }) => UNMEASURED.has(attempt.failure?.class ?? ''));
  const main = findSlowest(up) ?? unjudged ?? findSlowest(down) ?? abstaining[0];
  if (main === undefined) return lookup;
  const { attempt } = main;
  const listed = listOnce([...abstaining, ...up, ...down]);
  const steps = listed.map(toStep);
  const failed = steps.filter(({ outcome }) => outcome === 'down');
  let { failure } = attempt;
  if (failure !== null && attempt.outcome === 'down' && failed.length > 1) {
    const detail = `each of ${failed.length} addresses fails: ${listFailures(failed)}`;
    failure = { ...failure, detail: excerpt(detail, MAX_DETAIL) };
  }
  const { response } = (findWorstCertificate(up) ?? main).attempt;
  const addresses = steps.map(({ name }) => name).filter((name) => isIP(name) !== 0);
  const findings = joinExpiring(
    [],
    up.flatMap((part) => part.attempt.findings ?? []),
  );
  const warnings = [...joinWarnings(up.length > 0 ? up : [main]), ...lookup.warnings];
  // Not the slowest: if addresses serve different values, each round would bring another.
  const values = up[0]?.attempt.values;
  return {
    ...attempt,
    ...(up.length > 0 && timesWithin(boundSlowest(up.map((part) => boundsOf(part.attempt))))),
    ...(values && { values }),
    keyExchange: findWeakestKeyExchange(up),
    startedAtMs: lookup.startedAtMs,
    timeoutMs: Math.max(...steps.map(({ timeoutMs }) => timeoutMs)),
    failure,
    response: response && { ...response, addresses: addresses.slice(0, MAX_ADDRESSES) },
    warnings: warnings.slice(0, MAX_WARNINGS),
    steps,
    stepBounds: listed.map((part) => boundsOf(part.attempt)),
    ...(findings.length > 0 && { findings }),
  };
}

/** IPv4 first. A fixed order keeps the words the same from one round to the next. */
const byAddress = (a: Pick<Part, 'name'>, b: Pick<Part, 'name'>): number =>
  isIP(a.name) - isIP(b.name) || (a.name < b.name ? -1 : Number(a.name > b.name));

const findSlowest = (parts: readonly Part[]): Part | undefined =>
  parts.toSorted((a, b) => b.attempt.durationMs - a.attempt.durationMs)[0];

/** An address whose time is in doubt may have been the slowest. */
const boundSlowest = (all: readonly Bounds[]): Bounds =>
  all.reduce((a, b) => ({
    least: b.least.totalUs > a.least.totalUs ? b.least : a.least,
    most: b.most.totalUs > a.most.totalUs ? b.most : a.most,
  }));

/** A name is post-quantum only if all its addresses are. */
function findWeakestKeyExchange(up: readonly Part[]): string | undefined {
  const all = up.flatMap(({ attempt }) => attempt.keyExchange ?? []);
  return all.find((one) => !isPostQuantum(one)) ?? all[0];
}

/** A revoked one, or else the first to expire. Of the addresses that share it, the slowest. */
function findWorstCertificate(up: readonly Part[]): Part | undefined {
  const rank = ({ attempt: { response, warnings } }: Part): string => {
    const chain = response?.certificates ?? [];
    const [end = 'never'] = chain.map(({ notAfter }) => notAfter).toSorted();
    const isRevoked = warnings.some(({ code }) => code === 'cert_revoked');
    return `${isRevoked ? 0 : 1} ${end} ${chain[0]?.sha256}`;
  };
  const [worst] = up.map(rank).toSorted();
  return findSlowest(up.filter((part) => rank(part) === worst));
}

/** One for each flaw, with the addresses that have it. A `warn` line is one flaw, whatever the values were. */
function joinWarnings(parts: readonly Part[]): Warning[] {
  const flaws = new Map<string, Warning & { readonly names: Set<string> }>();
  for (const { name, attempt } of parts) {
    for (const { code, detail } of attempt.warnings) {
      const key = `${code} ${detail.split(', but ', 1).join()}`;
      const flaw = flaws.getOrInsertComputed(key, () => ({ code, detail, names: new Set() }));
      flaw.names.add(name);
    }
  }
  return [...flaws.values()]
    .toSorted((a, b) => Number(RAISING.has(b.code)) - Number(RAISING.has(a.code)))
    .map(({ code, detail, names }) => {
      const place = excerpt(describePlace([...names]), 120);
      return { code, detail: excerpt(detail, MAX_WARNING_CHARS - place.length) + place };
    });
}

function describePlace([first, ...others]: readonly string[]): string {
  if (others.length === 0) return ` (at ${first})`;
  const also = others.length < MAX_NAMED ? others.join(' and ') : `${others.length} more addresses`;
  return ` (at ${first}, and also at ${also})`;
}

/** Of several attempts that ended at one address, the last in the list. */
const listOnce = (parts: readonly Part[]): Part[] =>
  [...new Map(parts.map((part) => [part.name, part])).values()].toSorted(byAddress);

function toStep({ name, attempt: { outcome, timeoutMs, phases, response, failure } }: Part): Step {
  // A redirect's status says nothing about the address that it led to.
  const isUnanswered = failure !== null && /^(?:dns|connect|tls)_/.test(failure.class);
  const status = isUnanswered ? null : (response?.status ?? null);
  return { name: excerpt(name, 100), outcome, timeoutMs, phases, status, failure };
}

const listFailures = (steps: readonly Step[]): string =>
  steps.map(({ name, failure }) => `${name}: ${failureWords(failure?.class ?? '')}`).join('; ');
