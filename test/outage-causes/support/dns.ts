/** The lab's DNS: NSD for the root, the registry of `example` and the zones, and Unbound in each region. */
import type { ChildProcess } from 'node:child_process';
import { REGIONS, type Lab, type Region } from './lab.ts';

const REGISTRY = '10.128.0.53';
/** A name server that has no zones. */
export const EMPTY_SERVER = '10.128.0.54';
/** The one domain whose key the resolvers trust. */
const SIGNED_DOMAIN = 'signed.example';

export interface Domain {
  readonly name: string;
  /** Address of its name server. */
  readonly server: string;
}

const zoneText = (origin: string, records: readonly string[]): string =>
  [`$ORIGIN ${origin}`, '$TTL 1', '@ SOA ns admin 1 60 60 60 1', '@ NS ns', ...records, ''].join(
    '\n',
  );

export class Dns {
  readonly #lab: Lab;
  readonly #delegations = new Map<string, string>();
  readonly #servers: ChildProcess[] = [];
  readonly #key: string;

  constructor(lab: Lab, domains: readonly Domain[]) {
    this.#lab = lab;
    this.#key = lab.run('servers', `ldns-keygen -a ED25519 -k ${SIGNED_DOMAIN}`);
    const root = [`ns A ${REGISTRY}`, 'example NS ns.example', `ns.example A ${REGISTRY}`];
    lab.write('..zone', zoneText('.', root));
    lab.write('root.hints', `. 3600 NS ns.\nns. 3600 A ${REGISTRY}\n`);
    for (const domain of domains) {
      this.delegate(domain.name, domain.server);
      this.publish(domain, []);
    }
    this.#serve('registry', [REGISTRY], ['.', 'example']);
    this.#serve(
      'hoster',
      domains.map(({ server }) => server),
      domains.map(({ name }) => name),
    );
    this.#serve('empty', [EMPTY_SERVER], []);
    for (const region of REGIONS) this.#resolveIn(region);
  }

  /** At the registry; null deletes the domain. */
  delegate(name: string, server: string | null): void {
    if (server === null) this.#delegations.delete(name);
    else this.#delegations.set(name, `${name}. NS ns.${name}.\nns.${name}. A ${server}`);
    const records = [`ns A ${REGISTRY}`, ...this.#delegations.values()];
    this.#lab.write('example.zone', zoneText('example.', records));
    this.#servers[0]?.kill('SIGHUP');
  }

  /** Replaces the records of a zone. */
  publish({ name, server }: Domain, records: readonly string[], { isExpired = false } = {}): void {
    let text = zoneText(`${name}.`, [`ns A ${server}`, ...records]);
    if (name === SIGNED_DOMAIN) {
      const dates = isExpired ? '-i 20200101 -e 20200201 ' : '';
      this.#lab.write('unsigned', text);
      text = `${this.#lab.run('servers', `ldns-signzone ${dates}-f - unsigned ${this.#key}`)}\n`;
    }
    this.#lab.write(`${name}.zone`, text);
    this.#servers[1]?.kill('SIGHUP');
  }

  /** A command of unbound-control(8) for the resolver of a region. */
  control(region: Region, command: string): void {
    this.#lab.run(region, `unbound-control -c unbound-${region}.conf ${command}`);
  }

  #serve(name: string, addresses: readonly string[], zones: readonly string[]): void {
    const lab = this.#lab;
    const config = `server:
      ${addresses.map((address) => `ip-address: ${address}`).join('\n')}
      zonesdir: "${lab.folder}"
      xfrdir: "${lab.folder}"
      zonelistfile: "${name}.list"
      logfile: "${lab.folder}/${name}.log"
      xfrdfile: ""
      pidfile: ""
      database: ""
      username: ""
      rrl-ratelimit: 0
    remote-control:
      control-enable: no
    ${zones.map((zone) => `zone:\n name: "${zone}"\n zonefile: "${zone}.zone"\n`).join('')}`;
    this.#servers.push(lab.start('servers', 'nsd', '-d', '-c', lab.write(`${name}.conf`, config)));
  }

  #resolveIn(region: Region): void {
    const lab = this.#lab;
    const config = `server:
      interface: 127.0.0.1
      do-ip6: no
      directory: "${lab.folder}"
      root-hints: "root.hints"
      trust-anchor-file: "${this.#key}.key"
      module-config: "validator iterator"
      infra-host-ttl: 5
      verbosity: 0
      logfile: "unbound-${region}.log"
      chroot: ""
      pidfile: ""
      username: ""
    remote-control:
      control-enable: yes
      control-interface: "${lab.folder}/${region}.control"\n`;
    lab.start(region, 'unbound', '-d', '-c', lab.write(`unbound-${region}.conf`, config));
  }
}
