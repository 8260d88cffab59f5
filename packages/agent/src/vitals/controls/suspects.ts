/** Which parts of the agent could have caused a failure. Pure. */
import { isIP } from 'node:net';
import {
  SELF_CHECK_HOST,
  isTargetsAnswer,
  isTurnedAway,
  type CheckDefinition,
  type FailureClass,
  type Result,
} from '@trustmonitor/protocol';
import type { Symptom } from './endpoints.ts';
import type { FailedLookup } from './resolver.ts';

export type Family = 'ipv4' | 'ipv6';

export interface Suspects {
  /** Null if the resolver has done its part. */
  readonly lookup: FailedLookup['kind'] | null;
  /** Those that were tried, the one that decides first. Empty if that is not known. */
  readonly families: readonly Family[];
  /** The addresses that were tried. */
  readonly addresses: readonly string[];
  /** Null if the target answered. */
  readonly symptom: Symptom | null;
}

/** These hide which lookup or connection failed. */
const OPAQUE: ReadonlySet<string> = new Set<FailureClass>([
  'plugin_critical',
  'step_failed',
  'oauth_unavailable',
]);

const SYMPTOMS: Readonly<Record<string, Symptom>> = {
  connect_timeout: 'silent',
  connect_unreachable: 'silent',
  read_timeout: 'silent',
  dns_timeout: 'silent',
  tls_handshake: 'silent',
  connect_refused: 'refused',
  connect_reset: 'refused',
  read_reset: 'refused',
} satisfies Partial<Record<FailureClass, Symptom>>;

export const getFamily = (address: string): Family => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

export function findSymptom({ class: name, attribution }: NonNullable<Result['failure']>) {
  return attribution === 'network' ? 'unrouted' : (SYMPTOMS[name] ?? null);
}

/** Null if nothing on the agent's side can explain the failure. */
export function findSuspects(
  attempt: Pick<Result, 'failure' | 'response' | 'phases'>,
  check: CheckDefinition,
): Suspects | null {
  const { failure, response, phases } = attempt;
  if (failure === null || failure.attribution === 'self') return null;
  if (isTargetsAnswer(attempt) || isTurnedAway(failure.class)) return null;
  const address = response?.address ?? null;
  // The self-check's failure is staged.
  if (address === SELF_CHECK_HOST) return null;
  const server = 'dns' in check ? check.dns.server : undefined;
  const isLookup = failure.attribution === 'resolver' || failure.class === 'dns_failure';
  const unseen = { families: [], addresses: [], symptom: 'silent' } as const;
  // A name server that the monitor names is a target like any other, once its address is known.
  if (isLookup && (typeof server !== 'string' || address === null))
    return failure.class === 'dns_nxdomain'
      ? { ...unseen, lookup: 'absent', symptom: null }
      : { ...unseen, lookup: 'error' };
  if (server === null || OPAQUE.has(failure.class)) return { ...unseen, lookup: 'unseen' };
  if (address === null) return { ...unseen, lookup: null };
  const isUnconnected = phases.connectUs === null || failure.class.startsWith('connect_');
  const addresses = [address, ...(isUnconnected ? (response?.addresses ?? []) : [])];
  // If no address connects, IPv4 decides: many working targets have a dead IPv6 address.
  const families = [...new Set(addresses.map(getFamily))].toSorted();
  return { lookup: null, families, addresses, symptom: findSymptom(failure) };
}
