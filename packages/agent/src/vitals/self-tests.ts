/**
 * The agent's tests of itself: its resolver, IPv4, IPv6, and its uplink, which is dead if neither family gets out.
 *
 *     working -- a probe fails, and so does a test of a part that it needed --> failing
 *     failing -- the test, repeated every RETEST_MS, passes -----------------> working
 *
 * Keepalives name the failing parts. Nothing is tested while all probes succeed.
 */
import { isIP } from 'node:net';
import { whyUnresolved } from '@trustmonitor/probes';
import type { SelfTest } from '@trustmonitor/protocol';
import type { AgentConfig } from '../config.ts';
import {
  canariesOf,
  createCanaries,
  hostOf,
  type Canaries,
  type CanaryQuery,
  type Resolve,
} from './canaries.ts';
import { nameServerCanary } from './name-servers.ts';
import type { Suspect } from './suspects.ts';

export interface OwnFault {
  readonly kind: SelfTest;
  readonly detail: string;
}

type Tests = Readonly<Record<Suspect, Canaries>>;

const RETEST_MS = 5_000;
const MAX_DETAIL = 300;

const PARTS: Readonly<Record<Suspect | 'uplink', readonly [SelfTest, string]>> = {
  names: ['resolver', 'the resolver does not work'],
  nameServers: ['resolver', 'the resolver does not work'],
  ipv4: ['ipv4', 'IPv4 does not work'],
  ipv6: ['ipv6', 'IPv6 does not work'],
  uplink: ['uplink', 'canaries do not answer'],
};

function describeFault(part: keyof typeof PARTS, cause: string): OwnFault {
  const [kind, words] = PARTS[part];
  return { kind, detail: `${words}: ${cause}`.slice(0, MAX_DETAIL) };
}

/** `dns` replaces the system's resolver. */
export function createTests(
  { canaries, natsUrl }: Pick<AgentConfig, 'canaries' | 'natsUrl'>,
  dns?: { readonly servers: readonly string[]; readonly resolve: Resolve },
): Tests {
  const { ipv4, ipv6 } = canariesOf(canaries, natsUrl, dns?.resolve);
  const names = canaries.map(hostOf).filter((host) => isIP(host) === 0);
  return {
    names: createCanaries([(signal) => whyUnresolved(names, signal, dns?.servers)]),
    nameServers: createCanaries([nameServerCanary(dns?.servers)]),
    ipv4: createCanaries(ipv4),
    ipv6: createCanaries(ipv6),
  };
}

/** Null as soon as either family gets out. */
export async function testUplink(tests: Tests, query?: CanaryQuery): Promise<OwnFault | null> {
  const asked = [tests.ipv4.ask(query), tests.ipv6.ask(query)] as const;
  if ((await Promise.race(asked)).state === 'ok') return null;
  const reports = await Promise.all(asked);
  if (reports.some(({ state }) => state === 'ok')) return null;
  const failed = reports.find(({ state }) => state === 'failed');
  if (failed !== undefined) return describeFault('uplink', failed.detail);
  // All canaries are names, and none could be tried.
  return (await testPart(tests, 'names', query)) ?? describeFault('uplink', reports[0].detail);
}

async function testPart(
  tests: Tests,
  part: Suspect,
  query?: CanaryQuery,
): Promise<OwnFault | null> {
  const { state, detail } = await tests[part].ask(query);
  return state === 'failed' ? describeFault(part, detail) : null;
}

export class SelfTests {
  readonly #tests: Tests;
  readonly #failing = new Map<SelfTest, { fault: OwnFault; suspects: readonly Suspect[] }>();
  #retestAt = 0;

  constructor(tests: Tests) {
    this.#tests = tests;
  }

  /** The fault of the uplink, or else of one of the suspects; null if they all work. */
  async findFault(suspects: readonly Suspect[], query?: CanaryQuery): Promise<OwnFault | null> {
    const found = await Promise.all([
      testUplink(this.#tests, query),
      ...suspects.map((part) => testPart(this.#tests, part, query)),
    ]);
    const fault = found.find((one) => one !== null) ?? null;
    if (fault !== null) this.#failing.set(fault.kind, { fault, suspects });
    return fault;
  }

  /** For each keepalive. Starts the retests that are due, whose results a later one reports. */
  report(): OwnFault[] {
    if (performance.now() >= this.#retestAt) {
      this.#retestAt = performance.now() + RETEST_MS;
      for (const [kind, { suspects }] of this.#failing) void this.#retest(kind, suspects);
    }
    return [...this.#failing.values()].map(({ fault }) => fault);
  }

  async #retest(kind: SelfTest, suspects: readonly Suspect[]): Promise<void> {
    const own = suspects.filter((part) => PARTS[part][0] === kind);
    // No probe is judged, so an outage that has just ended does not count.
    const fault = await this.findFault(own, { probeBeganAt: Infinity });
    // Behind a dead uplink, no other part has recovered.
    if (fault?.kind !== kind && fault?.kind !== 'uplink') this.#failing.delete(kind);
  }
}
