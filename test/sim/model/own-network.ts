/** An agent's resolver, IPv4 and IPv6. The product's own rule says which of them it tests after a failure. */
import { FAILURE_CLASSES, type CheckDefinition, type FailureClass } from '@trustmonitor/protocol';
import { findSuspects, type Family } from '../../../packages/agent/src/vitals/controls/suspects.ts';
import { Canaries } from './canaries.ts';

export type Part = Family | 'names';

/** The one target that has no IPv4 address. All others have both. */
export const IPV6_URL = 'https://v6.example.test/';

const isIpv6Only = (check: CheckDefinition): boolean => 'url' in check && check.url === IPV6_URL;

export class OwnNetwork {
  readonly broken = new Set<Part>();
  readonly #tests = { names: new Canaries(), ipv4: new Canaries(), ipv6: new Canaries() };

  /** How a request fails before it reaches the target, whose IPv6 is dead if it has IPv4. */
  failure(check: CheckDefinition): FailureClass | null {
    if (this.broken.has('names')) return 'dns_failure';
    return this.broken.has(isIpv6Only(check) ? 'ipv6' : 'ipv4') ? 'connect_timeout' : null;
  }

  /** The part whose test fails after this failure. */
  blame(
    name: FailureClass,
    check: CheckDefinition,
    beganAt: number,
    now: number,
  ): Part | undefined {
    const addresses = [...(isIpv6Only(check) ? [] : ['192.0.2.1']), '2001:db8::1'];
    const attempt = {
      failure: { class: name, attribution: FAILURE_CLASSES[name].attribution, detail: '' },
      phases: { connectUs: null },
      response: name === 'dns_failure' ? null : { address: addresses.at(-1), addresses },
    } as Parameters<typeof findSuspects>[0];
    const suspects = findSuspects(attempt, check);
    if (suspects === null) return undefined;
    const part = suspects.lookup === null ? (suspects.families[0] ?? 'ipv4') : 'names';
    return this.#tests[part].heard(!this.broken.has(part), beganAt, now) ? undefined : part;
  }
}
