/** What an agent tests of itself, and the failures that none of it can explain. */
import { FAILURE_CLASSES, failureClassV1 } from '../votes/failure.ts';
import type { Result } from './result.ts';

/** A test that fails is a `Shortage` of this kind in keepalives. `uplink`: neither family gets out. */
export const SELF_TESTS = ['resolver', 'ipv4', 'ipv6', 'uplink', 'proxy', 'tls-hello'] as const;
export type SelfTest = (typeof SELF_TESTS)[number];

/**
 * Whether the failure is an answer that came under the target's valid certificate. No resolver, route or portal on the
 * agent's side can make one up. They can delay one, and they can break what a browser loads after the page.
 */
export function isTargetsAnswer({
  failure,
  response,
}: Pick<Result, 'failure' | 'response'>): boolean {
  if (failure?.attribution !== 'target' || response?.tlsVerified !== true) return false;
  if (response.redirects.some((url) => url.startsWith('http:'))) return false;
  if (failure.class === 'latency_exceeded' || failure.class === 'step_failed') return false;
  return FAILURE_CLASSES[failureClassV1(failure.class)].kind === 'application';
}
