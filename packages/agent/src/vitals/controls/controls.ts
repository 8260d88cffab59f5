/**
 * The agent's controls: before it blames a target, something else must have answered over the same way.
 *
 *     a public target        the way over its address family (`way.ts`). The uplink is lost if neither family gets out.
 *     one behind a proxy     the way through that proxy (`proxies.ts`)
 *     a silent local target  this machine, the private canaries, and the other machines of its network
 *     a failed lookup        the resolver (`resolver.ts`), and the uplink if the name is public
 *     a refused TLS hello    the same hello at other servers (`hellos.ts`), which the probe asks for while it runs
 *
 * Keepalives name the parts that are failing.
 */
import { isIP } from 'node:net';
import type { Attempt, Guard } from '@trustmonitor/probes';
import {
  lastOriginOf,
  type CheckDefinition,
  type Failure,
  type Secrets,
  type SelfTest,
  type SelfTestResult,
  type Step,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { CanaryTarget } from '../../config.ts';
import { asLine } from '../../diagnostics/line.ts';
import { isLocalAddress, isOwnAddress } from '../addresses.ts';
import { Control, describeMisses, type Report } from './control.ts';
import { askEndpoint, askOwnMachine, hasRoute, locate, type AskEndpoint } from './endpoints.ts';
import { HelloControl } from './hellos.ts';
import type { Memory } from './memory.ts';
import { OwnNetwork } from './own-network.ts';
import { Proxies, findProxy } from './proxies.ts';
import { ResolverControl } from './resolver.ts';
import { Site, listHosts } from './site.ts';
import { findSuspects, findSymptom, getFamily, type Family, type Suspects } from './suspects.ts';
import { Way, type FailedProbe } from './way.ts';

export interface OwnFault {
  readonly kind: SelfTest;
  readonly detail: string;
}

export interface Judgement {
  readonly fault: OwnFault | null;
  /** The probe could not tell whose failure it saw, and the controls show that it is the target's. */
  readonly isTargets?: boolean;
}

export interface ControlsOptions {
  /** `TM_CANARIES`; null if it is not set. */
  readonly canaries: readonly CanaryTarget[] | null;
  readonly memory: Memory;
  readonly guard: Guard;
  readonly isPrivate: () => boolean;
  /** Replace the network and the system's name servers. */
  readonly askEndpoint?: AskEndpoint;
  readonly hasRoute?: typeof hasRoute;
  readonly nameServers?: readonly string[];
}

/** A finished probe. */
export interface Observed {
  /** By the monotonic clock. */
  readonly beganAt: number;
  readonly check: CheckDefinition;
  readonly last: Attempt;
  readonly secrets?: Secrets | undefined;
  /** The agent is cut off. */
  readonly isRepeated?: boolean | undefined;
}

/** Cloudflare's and Quad9's resolvers, which are near to every network. The README lists them. */
const OUTSIDE = onHttpsPort(['1.1.1.1', '9.9.9.9', '2606:4700:4700::1111', '2620:fe::fe']);
/** The same by name, which also tests a proxy's resolver. */
const OUTSIDE_BY_NAME = onHttpsPort(['one.one.one.one', 'dns.quad9.net']);

function onHttpsPort(hosts: readonly string[]): CanaryTarget[] {
  return hosts.map((host) => ({ kind: 'tcp', host, port: 443 }));
}

const MAX_DETAIL = 300;

const PARTS = {
  resolver: ['resolver', 'the resolver does not work'],
  ipv4: ['ipv4', 'IPv4 does not work'],
  ipv6: ['ipv6', 'IPv6 does not work'],
  proxy: ['proxy', 'a proxy does not get through'],
  hello: [
    'tls-hello',
    'only a small TLS hello gets through, so checks offer no post-quantum key share',
  ],
  uplink: ['uplink', 'the internet cannot be reached'],
  site: ['uplink', 'the local network cannot be reached'],
  machine: ['uplink', 'the machine cannot open connections'],
} as const satisfies Record<string, readonly [SelfTest, string]>;

function describeFault(part: keyof typeof PARTS, cause: string): OwnFault {
  const [kind, words] = PARTS[part];
  return { kind, detail: `${words}: ${cause}`.slice(0, MAX_DETAIL) };
}

const toFault = (part: keyof typeof PARTS, { state, detail }: Report): OwnFault | null =>
  state === 'failed' ? describeFault(part, detail) : null;

export class Controls {
  readonly resolver: ResolverControl;
  readonly hellos: HelloControl;
  readonly #options: ControlsOptions;
  readonly #ways: Readonly<Record<Family | 'site' | 'neighbours', Way>>;
  readonly #proxies: Proxies;
  readonly #machine = new Control(askOwnMachine);
  readonly #site = new Site();
  readonly #ownNetwork = new OwnNetwork();

  constructor(options: ControlsOptions) {
    this.#options = options;
    const { canaries, memory, nameServers: servers } = options;
    const shared = { askEndpoint: options.askEndpoint ?? askEndpoint, onLearnt: memory.noteChange };
    const over = (family: Family): Way =>
      new Way({
        ...shared,
        canaries: canaries ?? OUTSIDE,
        isOnWay: (address) => getFamily(address) === family && !isLocalAddress(address),
        memory: memory.known[family],
      });
    const local = (name: 'site' | 'neighbours', own: readonly CanaryTarget[]): Way =>
      new Way({ ...shared, canaries: own, isOnWay: isLocalAddress, memory: memory.known[name] });
    this.#ways = {
      ipv4: over('ipv4'),
      ipv6: over('ipv6'),
      site: local('site', canaries ?? []),
      neighbours: local('neighbours', []),
    };
    this.#proxies = new Proxies({ ...options, canaries: canaries ?? OUTSIDE_BY_NAME });
    this.hellos = new HelloControl({
      guard: options.guard,
      canaries: {
        internet: canaries ?? OUTSIDE,
        local: canaries ?? [],
        proxy: canaries ?? OUTSIDE_BY_NAME,
      },
    });
    const names = (canaries ?? [])
      .map((one) => locate(one).host)
      .filter((host) => isIP(host) === 0);
    this.resolver = new ResolverControl({
      ...shared,
      canaries: names,
      memory: memory.known.resolver,
      servers,
    });
  }

  /** Saves what it has learnt. */
  close(): Promise<void> {
    return this.#options.memory.flush();
  }

  /** Canaries that somebody has chosen are asked at once, which shows a mistake and gives them their say. Never rejects. */
  async testChosenCanaries(log: Pick<Logger, 'info' | 'warn'>): Promise<void> {
    if ((this.#options.canaries ?? []).length === 0) return;
    const { ipv4, ipv6, site } = this.#ways;
    const [answers] = await Promise.all([
      Promise.all([ipv4, ipv6, site].map((way) => way.testCanaries())),
      this.resolver.testCanaries(),
    ]);
    const reason = describeMisses(answers.flatMap((misses) => misses ?? []));
    if (answers.includes(null)) log.info('the connectivity checks pass');
    else log.warn({ reason }, 'none of the addresses in TM_CANARIES answers');
  }

  /** Call after every probe. Null if it needs no control. */
  async judge(observed: Observed): Promise<Judgement | null> {
    const { beganAt, check, last, isRepeated } = observed;
    const isPrivate = this.#options.isPrivate();
    const needsSignOfLife =
      isRepeated === true && isPrivate && !this.#ownNetwork.note(last, check, beganAt);
    if (last.outcome === 'up') this.#noteUp(observed);
    const suspects = findSuspects(last, check);
    if (suspects === null) return null;
    const hosts = listHosts(last, check).map((host) => host.toLowerCase().replace(/\.$/, ''));
    // A plugin may connect anywhere, except at a site that may have no internet.
    const isAnywhere = hosts.length === 0 && suspects.lookup === 'unseen' && !isPrivate;
    const isLocal = !isAnywhere && this.#site.contains(last, check);
    const probe = { ...suspects, beganAt };
    const proxy = isLocal ? null : this.#findProxyWay(observed);
    if (proxy !== null && suspects.lookup !== 'absent') {
      // The proxy's own address says nothing about the target's, and it words every fault as it likes.
      const symptom = probe.symptom === null ? null : 'silent';
      return { fault: toFault('proxy', await proxy.judge({ beganAt, addresses: hosts, symptom })) };
    }
    const judgeWay = () =>
      isLocal ? this.#judgeLocal(probe, needsSignOfLife) : this.#judgePublic(probe);
    const { lookup: kind } = suspects;
    if (
      !isLocal &&
      last.failure?.class === 'connect_unreachable' &&
      (await this.#isFarRouter(probe))
    )
      return { fault: null, isTargets: true };
    if (kind === null || (isLocal && kind === 'unseen')) return { fault: await judgeWay() };
    const judgeResolver = async () =>
      toFault('resolver', await this.resolver.judge({ beganAt, hosts, kind, isLocal }));
    if (isLocal) return { fault: await judgeResolver() };
    // A resolver that is known to fail is no reason to connect to other servers.
    if (this.resolver.isFailing && this.#ways.ipv4.control.fault === null)
      return { fault: (await judgeResolver()) ?? (await judgeWay()) };
    const [way, resolver] = await Promise.all([judgeWay(), judgeResolver()]);
    return { fault: way ?? resolver };
  }

  /** For one address of a target that is up at another. Only its family is in doubt, and only if nothing answered there. */
  async judgeAddress(step: Step, beganAt: number): Promise<OwnFault | null> {
    const { name: address, failure } = step;
    if (isIP(address) === 0 || isLocalAddress(address)) return null;
    const way = this.#ways[getFamily(address)];
    if (step.outcome === 'up') way.noteUp(beganAt, address, () => null);
    if (step.outcome !== 'down' || step.status !== null) return null;
    const symptom = failure ? findSymptom(failure) : 'silent';
    return toFault(getFamily(address), await way.judge({ beganAt, addresses: [address], symptom }));
  }

  /** For the trial of an address that no verdict depends on, so it is blamed only if its family is known to work. */
  async isWayOpen(address: string, failure: Failure, beganAt: number): Promise<boolean> {
    if (isLocalAddress(address)) return true;
    const way = this.#ways[getFamily(address)];
    const symptom = findSymptom(failure);
    const { state } = await way.judge({ beganAt, addresses: [address], symptom });
    if (state === 'untested') way.explore();
    return state === 'ok';
  }

  /** For each keepalive. Starts the retests that are due, whose results a later one reports. */
  report(): OwnFault[] {
    for (const { control } of [...Object.values(this.#ways), ...this.#proxies.ways.values()])
      control.retest();
    this.#machine.retest();
    this.resolver.retest();
    this.hellos.retest();
    return this.#listFaults();
  }

  /** The last result of each test, also where a failure has cost no vote. */
  listResults(): SelfTestResult[] {
    const faults = this.#listFaults();
    const { ipv4, ipv6, site } = this.#ways;
    const summarise = (test: SelfTest, parts: readonly { latest: Report }[]): SelfTestResult => {
      const fault = faults.find(({ kind }) => kind === test);
      if (fault !== undefined) return { test, state: 'failed', detail: asLine(fault.detail) };
      const find = (state: Report['state']) => parts.find(({ latest }) => latest.state === state);
      const best = (find('ok') ?? find('failed'))?.latest;
      return { test, state: best?.state ?? 'untested', detail: asLine(best?.detail ?? '') };
    };
    return [
      summarise('uplink', [ipv4.control, ipv6.control, site.control]),
      summarise('resolver', [this.resolver]),
      summarise('ipv4', [ipv4.control]),
      summarise('ipv6', [ipv6.control]),
    ];
  }

  #findProxyWay({ check, secrets = {} }: Observed): Way | null {
    const proxy = findProxy(check);
    return proxy === undefined ? null : this.#proxies.getWay({ proxy, secrets });
  }

  #noteUp(observed: Observed): void {
    const { beganAt, check, last } = observed;
    const address = last.response?.address ?? null;
    // Such a check is up when nothing answers.
    if (check.expect === 'down') return;
    this.#site.learn(last, check);
    const proxy = this.#findProxyWay(observed);
    if (proxy !== null && check.type === 'http' && !this.#site.contains(last, check)) {
      const { host, port } = locate({ kind: 'http', url: check.url });
      proxy.noteUp(beganAt, host, () => port);
    }
    // A DNS check that names no server has reached only the resolver.
    if (address === null || isOwnAddress(address) || ('dns' in check && check.dns.server === null))
      return;
    const way = this.#ways[isLocalAddress(address) ? 'neighbours' : getFamily(address)];
    way.noteUp(beganAt, address, () => findPort(last, check));
  }

  /** The kernel has one error for a missing route, whether it is this machine's, its router's, or one near the target. */
  async #isFarRouter(probe: Suspects & FailedProbe): Promise<boolean> {
    const [family] = probe.families;
    const address = probe.addresses.find((one) => getFamily(one) === family);
    if (probe.symptom !== 'unrouted' || family === undefined || address === undefined) return false;
    const { state } = await this.#ways[family].judge(probe);
    return state === 'ok' && (this.#options.hasRoute ?? hasRoute)(address);
  }

  async #judgePublic(probe: Suspects & FailedProbe): Promise<OwnFault | null> {
    const judge = (family: Family): Promise<Report> => this.#ways[family].judge(probe);
    const [first = 'ipv4', second] = probe.families;
    const other = first === 'ipv4' ? 'ipv6' : 'ipv4';
    const report = await judge(first);
    if (report.state === 'ok') return null;
    const isOtherTried = second !== undefined || probe.families.length === 0;
    if (report.state === 'untested')
      return isOtherTried ? toFault(other, await judge(other)) : null;
    const { state } = await judge(other);
    // Many machines have no IPv6, while one without IPv4 may just have had no such target.
    const isUplink = state === 'failed' || (state === 'untested' && first === 'ipv4');
    return toFault(isUplink ? 'uplink' : first, report);
  }

  /** Any answer from the local network shows that the way there works. */
  async #judgeLocal(
    probe: Suspects & FailedProbe,
    needsSignOfLife: boolean,
  ): Promise<OwnFault | null> {
    if (probe.symptom !== 'silent' && probe.symptom !== 'unrouted') return null;
    const { site, neighbours, ipv4, ipv6 } = this.#ways;
    const [machine, chosen] = await Promise.all([
      this.#machine.judge(probe.beganAt, () => true),
      site.judge({ ...probe, symptom: null }),
    ]);
    if (machine.state === 'failed') return toFault('machine', machine);
    if (chosen.state !== 'untested') return toFault('site', chosen);
    if (probe.addresses.some(isOwnAddress)) return null;
    // The machines of a site may share a switch or a fuse, so their silence is ours only if the internet is gone too.
    const isCutOff = ipv4.control.fault !== null && probe.addresses.length > 0;
    if (!isCutOff && !needsSignOfLife) return null;
    const others = await neighbours.judge(probe);
    if (others.state === 'ok' || !needsSignOfLife) return toFault('site', others);
    const lines = await Promise.all([ipv4.judge(probe), ipv6.judge(probe)]);
    if (lines.some(({ state }) => state === 'ok')) return null;
    return describeFault('site', 'no other machine has answered');
  }

  /** Behind a lost uplink, no other part can be judged. */
  #listFaults(): OwnFault[] {
    const { ipv4, ipv6, site } = this.#ways;
    const hasIpv6 = ipv6.control.latest.state === 'ok';
    const causes = [
      ['machine', this.#machine.fault],
      ['site', site.control.fault],
      [hasIpv6 ? 'ipv4' : 'uplink', ipv4.control.fault],
      ['ipv6', ipv6.control.fault],
      ['resolver', this.resolver.fault],
      ['hello', this.hellos.fault],
      [
        'proxy',
        this.#proxies.ways
          .values()
          .map(({ control }) => control.fault)
          .find(Boolean) ?? null,
      ],
    ] as const;
    const faults = causes.flatMap(([part, cause]) =>
      cause === null ? [] : describeFault(part, cause),
    );
    return faults[0]?.kind === 'uplink' ? faults.slice(0, 1) : faults;
  }
}

/** Null unless a bare connection is harmless there: a database may ban a client that never logs in. */
function findPort(attempt: Attempt, check: CheckDefinition): number | null {
  if (check.type === 'tcp' || check.type === 'tls') return check.port;
  const origin = lastOriginOf(check, attempt);
  if (origin === null || !/^(http|ws)s?:/.test(origin) || !URL.canParse(origin)) return null;
  return locate({ kind: 'http', url: origin }).port;
}
