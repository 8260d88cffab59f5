/** Probes on machines with an unusual set-up, each made of namespaces that have loopback only. */
// @module-tag scenario
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeCertificate } from '@trustmonitor/testkit/targets';
import { because } from '@trustmonitor/testkit';
import { afterAll, describe, expect, test } from 'vitest';
import { hasNamespaces, runOn, type Machine } from './support/machine.ts';
import type { Monitored } from './support/probing.ts';

const folder = await mkdtemp(join(tmpdir(), 'tm-machine-'));
afterAll(() => rm(folder, { recursive: true }));
const hasGnutls = spawnSync('which', ['gnutls-serv']).status === 0;

async function probeOn(machine: Machine, ...monitors: Monitored[]): Promise<string[]> {
  return (await runOn(machine, ...monitors)).map(({ attempt: { outcome, failure, warnings } }) =>
    [outcome, failure?.class ?? warnings.map(({ code }) => code)].flat().join(' '),
  );
}

const WIKI = { url: 'http://wiki.corp.test/' };
const RECORD = { type: 'dns', host: 'wiki.corp.test' } as const;

describe.skipIf(because('needs namespaces', !hasNamespaces))(
  'with user namespaces and iproute2',
  () => {
    test('the search list completes short names, but not missing public ones', async () => {
      const resolvConf = 'search corp.test\noptions ndots:5\nnameserver ::1\n';
      const outcomes = await probeOn(
        { resolvConf },
        { url: 'http://wiki/' },
        { url: 'http://www.shop.example/' },
      );
      expect(outcomes).toEqual(['up', 'down dns_nxdomain']);
    });

    test('the second name server is used when the first is down', async () => {
      const resolvConf = 'nameserver 127.0.0.53\nnameserver ::1\n';
      const outcomes = await probeOn({ resolvConf }, WIKI, RECORD);
      expect(outcomes.map((line) => line.split(' ')[0])).toEqual(['up', 'up']);
    });

    test('an agent without IPv4 uses IPv6, and abstains where it cannot', async () => {
      const before = 'ip addr del 127.0.0.1/8 dev lo';
      const outcomes = await probeOn({ before }, WIKI, { ...WIKI, ipFamily: 'ipv4' });
      expect(outcomes).toEqual(['up', 'abstain connect_unreachable']);
    });

    test('an agent without file descriptors abstains', async () => {
      const host = '127.0.0.1';
      const monitors: Monitored[] = [
        WIKI,
        RECORD,
        { url: `http://${host}/` },
        { type: 'tls', host, port: 80 },
        { type: 'icmp', host },
      ];
      const outcomes = await probeOn({ before: 'ulimit -n 1024', usesUpFiles: true }, ...monitors);
      expect(outcomes).toEqual(monitors.map(() => 'abstain agent_overloaded'));
    });

    test.skipIf(because('GnuTLS is not installed', !hasGnutls))(
      'gnutls-serv without secure renegotiation is up, with a warning',
      async () => {
        const { certificate: ca, key } = makeCertificate({
          commonName: 'old',
          names: ['127.0.0.1'],
        });
        const pem = join(folder, 'server.pem');
        await writeFile(pem, `${ca}\n${key}`);
        const priority = 'NORMAL:-VERS-ALL:+VERS-TLS1.2:%DISABLE_SAFE_RENEGOTIATION';
        const server = [
          'gnutls-serv',
          '--http',
          '--port=443',
          `--x509certfile=${pem}`,
          `--x509keyfile=${pem}`,
          `--priority=${priority}`,
        ];
        const url = 'https://127.0.0.1/';
        const outcomes = await probeOn(
          { server },
          { url, http: { tls: { ca } } },
          { url, http: { tls: { ca, legacyRenegotiation: false } } },
        );
        expect(outcomes).toEqual(['up tls_legacy_renegotiation', 'down tls_handshake']);
      },
    );
  },
);
