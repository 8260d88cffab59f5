/** Queries authoritative servers directly: the parent zone for the delegation, then the zone itself. */
import { randomInt } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { Finding } from '@trustmonitor/protocol';
import type { Answer, DecodedPacket } from 'dns-packet';
import { parse } from 'tldts';
import { withTimeLimit } from '@trustmonitor/timeouts';
import type { Guard } from '../guard.ts';
import { answersOf, rcodeOf } from '../dns/format-answers.ts';
import { isPublicName, splitPort } from '../net/host-name.ts';
import { askNameServer, type Question } from '../net/name-server.ts';
import type { ResolverSettings } from '../probe.ts';

/** Per zone; more would only repeat the result. */
const MAX_SERVERS = 3;
const QUERY_TIMEOUT_MS = 1_000;
const NO_ANSWER = 'no answer';

export interface NamesContext {
  readonly guard: Guard;
  readonly signal: AbortSignal;
  readonly resolver?: ResolverSettings;
  /** The result from this region's resolver: addresses, or its failure. */
  readonly resolved: readonly string[];
  /** Whether the resolver returned an error, which may be a DNSSEC failure. */
  readonly isRefused: boolean;
}

/** Null for a name that is not public, or whose parent zone cannot be queried. */
export async function compareNames(name: string, context: NamesContext): Promise<Finding | null> {
  const { domain: zone, publicSuffix } = parse(name);
  if (isIP(name) !== 0 || !isPublicName(name) || zone === null || publicSuffix === null)
    return null;
  const lookUp = new LookUp(context);
  const parents = await lookUp.serversOf(publicSuffix);
  const delegation = await lookUp.first(parents, { name: zone, type: 'NS' });
  if (delegation === null) return null;
  const parentNames = serversIn(delegation);
  if (parentNames.length === 0) {
    const authority = [summarize(delegation, [])];
    return findingOf(name, publicSuffix, context, { authority, servers: [] });
  }
  const servers = await lookUp.addressesOf(parentNames.slice(0, MAX_SERVERS), delegation);
  const [replies, own, unchecked] = await Promise.all([
    Promise.all(servers.map((server) => lookUp.address(server.address, name))),
    lookUp.first(servers, { name: zone, type: 'NS' }),
    context.isRefused ? lookUp.unchecked(name) : [],
  ]);
  const answers = replies.filter((answer) => answer !== null);
  if (answers.length < replies.length) return null;
  const zoneNames = own === null ? [] : answersOf(own, 'NS').map(lowered);
  return findingOf(name, zone, context, {
    // Servers that are blocked or have no address do not count as silent.
    authority: [...new Set(answers)].toSorted(),
    servers: servers.map(
      ({ host, address }, i) => `${host} ${address}: ${answers[i] ?? NO_ANSWER}`,
    ),
    parent_ns: parentNames,
    ...(zoneNames.length === 0 ? {} : { zone_ns: zoneNames }),
    ...(unchecked.length === 0 ? {} : { unchecked }),
  });
}

const lowered = (name: string): string => name.toLowerCase().replace(/\.$/, '');

function findingOf(
  name: string,
  zone: string,
  { resolved }: NamesContext,
  found: { readonly authority: readonly string[] } & Readonly<Record<string, readonly string[]>>,
): Finding {
  const resolver = resolved.length === 0 ? [NO_ANSWER] : [...resolved];
  const values = Object.entries({ name: [name], zone: [zone], resolver, ...found });
  const detail = `for ${name} the resolver says ${resolver.join(', ')}; the servers of ${zone}: ${found.authority.join(' or ') || 'not asked'}`;
  return {
    code: 'names',
    detail: detail.slice(0, 500),
    values: Object.fromEntries(
      values.map(([key, all]) => [key, all.slice(0, 16).map((text) => text.slice(0, 300))]),
    ),
  };
}

/** The name servers in an answer, or in the parent zone's referral (RFC 1034 section 4.3.2). */
function serversIn(packet: DecodedPacket): string[] {
  const referred = (packet.authorities ?? []).flatMap((one: Answer) =>
    one.type === 'NS' ? [one.data] : [],
  );
  const answered = answersOf(packet, 'NS');
  return [...new Set((answered.length > 0 ? answered : referred).map(lowered))].toSorted();
}

/** `203.0.113.8`, `alias of cdn.example`, `NXDOMAIN`, or `NODATA`. */
function summarize(packet: DecodedPacket, addresses: readonly string[]): string {
  const rcode = rcodeOf(packet);
  if (rcode !== 'NOERROR') return rcode;
  if (addresses.length > 0) return addresses.join(', ');
  const [alias] = answersOf(packet, 'CNAME');
  if (alias !== undefined) return `alias of ${lowered(alias)}`;
  const isReferral = (packet.authorities ?? []).some(({ type }) => type === 'NS');
  return isReferral ? 'another zone' : 'NODATA';
}

interface Server {
  readonly host: string;
  readonly address: string;
}

class LookUp {
  readonly #context: NamesContext;
  readonly #resolver = new Resolver({ timeout: QUERY_TIMEOUT_MS, tries: 1 });

  constructor(context: NamesContext) {
    this.#context = context;
    const servers = context.resolver?.servers;
    if (servers !== undefined) this.#resolver.setServers(servers);
  }

  async serversOf(zone: string): Promise<Server[]> {
    const names = await this.#resolver.resolveNs(zone).catch(() => []);
    return this.addressesOf(names.slice(0, MAX_SERVERS).map(lowered));
  }

  /**
   * One allowed address per host. Glue records come first, since no resolver can find servers named
   * inside a zone that is down.
   */
  async addressesOf(hosts: readonly string[], referral?: DecodedPacket): Promise<Server[]> {
    const all = await Promise.all(
      hosts.map(async (host) => {
        const glue = (referral?.additionals ?? []).flatMap((one) =>
          one.type === 'A' && lowered(one.name) === host ? [one.data] : [],
        );
        const addresses =
          glue.length > 0 ? glue : await this.#resolver.resolve4(host).catch(() => []);
        const address = addresses.find((one) => this.#context.guard.refusal(one, host) === null);
        return address === undefined ? [] : [{ host, address }];
      }),
    );
    return all.flat();
  }

  /** Tries the servers in order, and returns the first response. */
  async first(
    servers: readonly Server[],
    question: Omit<Question, 'id'>,
  ): Promise<DecodedPacket | null> {
    for (const { address } of servers) {
      const packet = await this.#query(address, question);
      if (packet !== null) return packet;
    }
    return null;
  }

  /** Null if the overall budget ran out first. */
  async address(server: string, name: string): Promise<string | null> {
    const packet = await this.#query(server, { name, type: 'A' });
    if (packet === null) return this.#context.signal.aborted ? null : NO_ANSWER;
    const found = answersOf(packet, 'A');
    if (found.length > 0 || rcodeOf(packet) !== 'NOERROR') return summarize(packet, found);
    const ipv6 = await this.#query(server, { name, type: 'AAAA' });
    return summarize(packet, ipv6 === null ? [] : answersOf(ipv6, 'AAAA'));
  }

  /** The local resolver's answer without DNSSEC validation. The guard does not apply to it. */
  async unchecked(name: string): Promise<string[]> {
    const [server] = this.#resolver.getServers();
    if (server === undefined) return [];
    const { address, port } = splitPort(server);
    const question = { name, type: 'A', isUnchecked: true } as const;
    const packet = await this.#query(address, question, port);
    return packet === null ? [] : answersOf(packet, 'A');
  }

  #query(
    address: string,
    question: Omit<Question, 'id'>,
    port = this.#context.resolver?.authorityPort ?? 53,
  ): Promise<DecodedPacket | null> {
    return withTimeLimit(QUERY_TIMEOUT_MS, this.#context.signal, (signal) => {
      const aborted = new Promise<null>((resolve) => {
        signal.addEventListener('abort', () => resolve(null), { once: true });
      });
      const query = { id: randomInt(65_536), ...question };
      const reply = askNameServer({ address, port }, query, 'auto', signal);
      return Promise.race([reply.then(({ packet }) => packet).catch(() => null), aborted]);
    });
  }
}
