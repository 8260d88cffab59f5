/**
 * A small internet. Each agent runs in a network namespace behind a separate router, so that faults affect packets in
 * the kernel rather than connections in a proxy:
 *
 *     an agent's namespace --- its router's namespace --(delay)-- this machine: broker, targets, canaries, name server
 */
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeAuthority, makeCertificate } from '@trustmonitor/servers';
import { afterAll } from 'vitest';
import { startFaultProxy } from '../faults/index.ts';
import { startNameServer, withResolver, type NameAnswer } from '../targets/name-server.ts';
import {
  addressOf,
  asIpv6,
  layWay,
  moveAddress,
  takeNet,
  within,
  type Net,
  type Outside,
  type Place,
} from './namespaces.ts';

export { whyNoInternet, whyNoWideInternet } from './namespaces.ts';

/** Either needs `whyNoWideInternet`. */
export interface InternetOptions {
  /** From a region to everything else. */
  readonly roundTripsMs?: Readonly<Record<string, number>>;
  readonly hasIpv6?: boolean;
}

/** Call at the top level of a test file, outside hooks. Cleanup is automatic. */
export async function startInternet(
  regions: readonly string[],
  { roundTripsMs = {}, hasIpv6 = false }: InternetOptions = {},
): Promise<Internet> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-internet-'));
  const undo: Net['undo'] = [() => rm(folder, { recursive: true, force: true })];
  afterAll(() => undoAll(undo));
  try {
    const net = takeNet({ hasIpv6, folder, undo });
    const places = new Map<string, Place>();
    for (const [i, region] of regions.entries())
      places.set(region, await layWay(net, i, roundTripsMs[region] ?? 0));
    return await new Internet(net, places).startNames();
  } catch (error) {
    // Hooks do not run if the test file fails to load.
    await undoAll(undo);
    throw error;
  }
}

export class Internet {
  readonly #net: Net;
  readonly #places: Map<string, Place>;
  readonly #authority = makeAuthority();
  readonly #zone = new Map<string, NameAnswer>();
  readonly #brokenResolvers = new Map<string, NameAnswer>();
  #moves = 0;

  constructor(net: Net, places: Map<string, Place>) {
    this.#net = net;
    this.#places = places;
  }

  async startNames(): Promise<this> {
    const { id, folder, undo } = this.#net;
    const host = addressOf(id, 'names');
    const server = await startNameServer(
      (name, caller) =>
        this.#brokenResolvers.get(this.#regionAt(caller)) ?? this.#zone.get(name) ?? 'nxdomain',
      { host, port: 53 },
    );
    undo.push(() => server.close());
    await writeFile(join(folder, 'resolv.conf'), `nameserver ${host}\n`);
    return this;
  }

  /** The command prefix that runs a region's agent in its namespace. */
  wrapper(region: string): readonly string[] {
    const place = this.#places.get(region);
    if (place === undefined) return [];
    return [
      'ip',
      'netns',
      'exec',
      place.agent,
      ...withResolver(join(this.#net.folder, 'resolv.conf')),
    ];
  }

  /** Starts canaries, one name and two addresses. Returns the settings that agents need here. */
  async prepareAgents(): Promise<Record<string, string>> {
    const { id, folder } = this.#net;
    const named = await this.host('canary.test', () => 200, { at: 'canary' });
    const direct = `tcp://${addressOf(id, 'canary')}:${new URL(named).port}`;
    const authority = join(folder, 'authority.pem');
    await writeFile(authority, this.#authority.certificate);
    return {
      TM_CANARIES: [named, direct, direct].join(),
      TM_ALLOW_TARGETS: '198.19.0.0/16,2001:2::/48',
      NODE_EXTRA_CA_CERTS: authority,
    };
  }

  /** Serves a name over HTTPS, with a status that depends on the region that the packets come from. Returns its URL. */
  async host(
    name: string,
    statusFor: (region: string) => number,
    { at = 'target', isIpv6Only = false }: { at?: Outside; isIpv6Only?: boolean } = {},
  ): Promise<string> {
    const { id, hasIpv6, undo } = this.#net;
    const ipv4 = addressOf(id, at);
    const addresses = [...(isIpv6Only ? [] : [ipv4]), ...(hasIpv6 ? [asIpv6(ipv4)] : [])];
    const { certificate: cert, key } = makeCertificate({
      commonName: name,
      names: [name],
      issuer: this.#authority,
      validForDays: 90,
    });
    let port = 0;
    for (const address of addresses) {
      const server = createServer({ cert, key }, ({ socket }, response) => {
        response.writeHead(statusFor(this.#regionAt(socket.remoteAddress))).end();
      });
      await once(server.listen(port, address), 'listening');
      undo.push(() => server.close().closeAllConnections());
      ({ port } = server.address() as AddressInfo);
    }
    this.#zone.set(name, addresses);
    return `https://${name}:${port}/`;
  }

  /** The address of a region's namespace. */
  addressOf(region: string): string {
    return this.#placeOf(region).address;
  }

  /** The address of this machine at which agents find a service. */
  locate(outside: Outside): string {
    return addressOf(this.#net.id, outside);
  }

  /** The URL of a server on loopback, as agents reach it. */
  async reach(outside: Outside, url: string): Promise<string> {
    const { hostname: host, port } = new URL(url);
    const way = await startFaultProxy(
      { host, port: Number(port) },
      addressOf(this.#net.id, outside),
    );
    this.#net.undo.push(() => way.close());
    return way.through(url);
  }

  /** Makes the region's router silently drop packets to these services. */
  swallow(region: string, ...outside: readonly Outside[]): void {
    for (const address of outside.map((one) => addressOf(this.#net.id, one))) {
      this.#drop(region, `ip daddr ${address}`);
      this.#drop(region, `ip6 daddr ${asIpv6(address)}`);
    }
  }

  /** Drops the packets of the region's open connections to the server, as a NAT that forgot them. New ones work. */
  stall(region: string): void {
    const open = within(
      this.#placeOf(region).agent,
      `ss -Htn state established dst ${this.locate('broker')}`,
    );
    const ports = [...open.matchAll(/^\d+\s+\d+\s+\S+:(\d+)/gm)].map(([, port]) => port);
    if (ports.length === 0) throw new Error(`${region} has no connection to the server`);
    for (const side of ['sport', 'dport']) this.#drop(region, `tcp ${side} { ${ports.join()} }`);
  }

  /** Drops larger packets without an ICMP error, as a tunnel may: an MTU black hole. */
  shrink(region: string, mtuBytes: number): void {
    this.#drop(region, `meta length > ${mtuBytes}`);
  }

  /** Gives the region a new IPv4 address, as a new lease does. */
  readdress(region: string): void {
    this.#places.set(region, moveAddress(this.#net, this.#placeOf(region), this.#moves++));
  }

  /** Limits the send buffers of the region's new connections, so that little traffic fills them. */
  limitSendBuffers(region: string, bytes: number): void {
    within(
      this.#placeOf(region).agent,
      `sysctl -qw net.ipv4.tcp_wmem=${bytes}\t${bytes}\t${bytes}`,
    );
  }

  /** The agent keeps its IPv6 route, but nothing comes back. */
  swallowIpv6(region: string): void {
    this.#drop(region, 'meta nfproto ipv6');
  }

  /** Gives the region this answer for every name. */
  breakResolver(region: string, answer: NameAnswer): void {
    this.#brokenResolvers.set(region, answer);
  }

  /** Makes the region's router randomly drop this share of outgoing packets. */
  lose(region: string, percent: number): void {
    this.#drop(region, `iifname inner numgen random mod 100 < ${percent} counter`);
  }

  /** Number of packets that `lose` has dropped. */
  lostBy(region: string): number {
    const rules = within(this.#placeOf(region).router, 'nft list chain inet tm forward');
    return Number(/counter packets (\d+)/.exec(rules)?.[1] ?? 0);
  }

  heal(region: string): void {
    within(this.#placeOf(region).router, 'nft flush chain inet tm forward');
    this.#brokenResolvers.delete(region);
  }

  #drop(region: string, match: string): void {
    within(this.#placeOf(region).router, `nft add rule inet tm forward ${match} drop`);
  }

  #placeOf(region: string): Place {
    const place = this.#places.get(region);
    if (place === undefined) throw new RangeError(`this internet has no region ${region}`);
    return place;
  }

  #regionAt(caller = ''): string {
    const isThere = ({ address }: Place): boolean => [address, asIpv6(address)].includes(caller);
    return [...this.#places].find(([, place]) => isThere(place))?.[0] ?? '';
  }
}

/** Runs each step once in reverse order, even if one fails. */
async function undoAll(undo: (() => unknown)[]): Promise<void> {
  const errors: unknown[] = [];
  for (const step of undo.splice(0).toReversed()) {
    await Promise.resolve()
      .then(step)
      .catch((error: unknown) => errors.push(error));
  }
  if (errors.length > 0) throw new AggregateError(errors, 'namespaces are left over');
}
