import { join } from 'node:path';
import { freePort } from '@trustmonitor/testkit/targets';
import type { Attempt } from '../../../src/index.ts';
import { startDnsServer } from '../dns-server.ts';
import type { Machine } from '../machine.ts';
import { using } from '../probing.ts';
import { CA, openServers } from '../real-services.ts';
import { inCache } from '../servers.ts';
import { startSignedZones } from '../signed-zones.ts';
import { DELAY_MS, latencyRow, row, type Pair, type Subject } from './row.ts';

const FAR: Machine = {
  server: ['python3', join(import.meta.dirname, 'far-hosts.py'), `${DELAY_MS}`],
};
const POD: Machine = {
  resolvConf:
    'nameserver ::1\nsearch a.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n',
};
const AVAHI = inCache('avahi');

const numberIn = (pattern: RegExp, text: string): number => Number(pattern.exec(text)?.[1]);
const measured = ({ measurements = [] }: Attempt, name: string): number =>
  Number(measurements.find((one) => one.name === name)?.value);
const lossBeside = (ours: Attempt, output: string) =>
  [measured(ours, 'loss'), numberIn(/([\d.]+)% packet loss/, output), 0.5] as const;

const named = (host: string, machine: Machine): Pair => ({
  monitor: { type: 'tcp', host, port: 80 },
  client: `getent hosts ${host}`,
  machine,
});
const SAME_ADDRESS = {
  figures: ({ response }: Attempt, output: string) => [
    [numberIn(/\.(\d+)$/, response?.address ?? ''), numberIn(/\.(\d+) /, output), 0] as const,
  ],
};

function withAvahi(): Machine {
  const { servers } = openServers();
  const files = {
    passwd: 'avahi:x:0:0::/:\n',
    group: 'avahi:x:0:\n',
    'nsswitch.conf': 'hosts: files mdns4_minimal [NOTFOUND=return] dns\n',
  };
  const config = servers.write(
    'avahi.conf',
    '[server]\nhost-name=home\nenable-dbus=no\nuse-ipv6=no\n',
  );
  const before = [
    ...Object.entries(files).map(
      ([name, text]) => `mount --bind ${servers.write(name, text)} /etc/${name}`,
    ),
    'mount -t tmpfs tmpfs /run/',
    'ip addr add 10.9.0.1/32 dev lo',
    `export LD_LIBRARY_PATH=$(echo ${AVAHI}/lib/*-gnu ${AVAHI}/usr/lib/*-gnu | tr ' ' :)`,
  ];
  const server = [
    `${AVAHI}/usr/sbin/avahi-daemon`,
    '--no-drop-root',
    '--no-chroot',
    '--no-rlimits',
    '-f',
    config,
  ];
  return { ...POD, before: before.join(' && '), server };
}

export const NETWORK_SUBJECTS: readonly Subject[] = [
  {
    name: 'the kernel beside ping',
    type: 'icmp',
    programs: ['ping', 'python3', '/dev/net/tun'],
    needsNamespaces: true,
    async rows() {
      const pair = (host: string): Pair => ({
        monitor: { type: 'icmp', host, timeout: '3s', icmp: { count: 6 } },
        client: `ping -n -c 6 -i 0.2 -W 1 ${host}`,
        machine: FAR,
      });
      const figures = (ours: Attempt, output: string) => [
        lossBeside(ours, output),
        [ours.durationMs, numberIn(/= [\d.]+\/([\d.]+)/, output), 20] as const,
        [measured(ours, 'jitter') * 1_000, numberIn(/\/([\d.]+) ms/, output), 20] as const,
      ];
      await row('far', 'up', pair('10.9.0.2'), { figures });
      await row('losing a third', 'up', pair('10.9.0.3'), { figures });
      await row('dead', 'down', pair('10.9.0.4'), { figures: (...both) => [lossBeside(...both)] });
    },
  },
  {
    name: 'the kernel beside curl and nc',
    type: 'tcp',
    programs: ['curl', 'nc.openbsd', 'python3', '/dev/net/tun'],
    needsNamespaces: true,
    async rows() {
      await row(
        'open',
        'up',
        {
          monitor: { type: 'tcp', host: '10.9.0.2:80' },
          client: "curl -s --noproxy '*' -w '%{time_connect}' 10.9.0.2",
          machine: FAR,
        },
        {
          figures: ({ durationMs }, output) => [[durationMs, Number(output) * 1_000, DELAY_MS / 2]],
        },
      );
      await row(
        'closed',
        'down',
        {
          monitor: { type: 'tcp', host: '10.9.0.2:81' },
          client: 'nc.openbsd -z 10.9.0.2 81',
          machine: FAR,
        },
        { words: /ECONNREFUSED/ },
      );
    },
  },
  {
    name: 'names in a pod beside getent',
    type: 'tcp',
    programs: ['getent'],
    needsNamespaces: true,
    async rows() {
      await row('a namespace like a top-level domain', 'up', named('api.prod', POD), SAME_ADDRESS);
      await row('a pod in it', 'up', named('db-0.db.prod', POD), SAME_ADDRESS);
      await row('a service whose name is public too', 'up', named('web.test', POD), SAME_ADDRESS);
      await row('nowhere', 'down', named('api.staging', POD), {
        words: / api\.staging does not exist$/,
      });
      await row(
        'without mDNS',
        'down',
        named('home.local', { ...POD, before: 'mount --bind /dev/null /etc/nsswitch.conf' }),
        { words: / home\.local does not exist.*IP address/ },
      );
      const resolvConf = 'nameserver ::1\nsearch corp.test\noptions ndots:5\n';
      await row('a lost domain under a wildcard', 'down', named('shop.example', { resolvConf }), {
        words: /does not exist/,
        differs: ['up', 'The domain’s users do not have this search list.'],
      });
    },
  },
  {
    name: 'Avahi beside getent',
    type: 'tcp',
    programs: ['getent', `${AVAHI}/usr/sbin/avahi-daemon`],
    needsNamespaces: true,
    rows: () => row('announced', 'up', named('home.local', withAvahi()), SAME_ADDRESS),
  },
  {
    name: 'OpenSSL beside s_client',
    type: 'tls',
    programs: ['openssl'],
    async rows() {
      const { servers, files } = openServers();
      const port = await freePort();
      const service = servers.start([
        'openssl',
        's_server',
        '-www',
        '-accept',
        `127.0.0.1:${port}`,
        '-cert',
        files.both,
      ]);
      const pair = (at: number, serverName = 'localhost'): Pair => ({
        monitor: { type: 'tls', host: `127.0.0.1:${at}`, tls: { ca: CA, serverName } },
        client: `openssl s_client -connect 127.0.0.1:${at} -CAfile ${files.ca} -verify_return_error -verify_hostname ${serverName}`,
      });
      await row('trusted', 'up', pair(port));
      await latencyRow(port, pair);
      await row('another name', 'down', pair(port, 'other.test'), { words: /not for other/ });
      await service.close();
      await row('closed', 'down', pair(port), { words: new RegExp(`:${port}`) });
    },
  },
  {
    name: 'a scripted name server beside dig',
    type: 'dns',
    programs: ['dig'],
    async rows() {
      const replies = {
        shop: { answers: [{ type: 'A', name: 'shop', data: '192.0.2.1' }] },
        gone: { rcode: 3 },
        broken: { rcode: 2 },
        empty: {},
      } as const;
      const { address } = await using(startDnsServer(({ name }) => replies[name as 'shop']));
      const port = numberIn(/:(\d+)/, address);
      const pair = (at: number, host = 'shop'): Pair => ({
        monitor: { type: 'dns', host, dns: { server: `127.0.0.1:${at}` } },
        client: `dig +short @127.0.0.1 -p ${at} ${host} | grep 192`,
      });
      await row('an address', 'up', pair(port));
      await latencyRow(port, pair);
      for (const host of ['gone', 'broken', 'empty']) await row(host, 'down', pair(port, host));
    },
  },
  {
    name: 'NSD and Unbound beside delv',
    type: 'dnssec',
    programs: ['delv', 'nsd', 'unbound', 'ldns-signzone'],
    async rows() {
      const zones = await using(
        startSignedZones([
          { name: 'old.lab.', valid: [-30, -2] },
          { name: 'lab.', records: 'ns A 127.0.0.1' },
          { name: '.', records: '' },
        ]),
      );
      const pair = (at: number, host = 'ns.lab'): Pair => ({
        monitor: {
          type: 'dnssec',
          host,
          dnssec: { server: `127.0.0.1:${at}`, trustAnchors: [zones.anchors.get('.')!] },
        },
        client: `delv -a ${zones.delvAnchors} @127.0.0.1 -p ${at} ${host} | grep '^; fully validated'`,
      });
      await row('signed', 'up', pair(zones.resolver));
      await latencyRow(zones.resolver, pair);
      await row('expired', 'down', pair(zones.resolver, 'old.lab'), { words: /expired/ });
    },
  },
];
