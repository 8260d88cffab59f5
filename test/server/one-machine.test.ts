/**
 * A server that is installed without regions behind nginx, under a sub-path, and an agent that can
 * reach nothing of it but that port, through a forward proxy.
 */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { appendFile, chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RootFile } from '@trustmonitor/protocol';
import { makeAuthority, makeCertificate } from '@trustmonitor/servers';
import { because, testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { verifyAny } from '../../packages/evidence/test/fixture/failed.ts';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { succeed, trustmonitor } from '../support/installed.ts';
import {
  lacksProxies,
  startNginx,
  startTinyproxy,
  withHosts,
  type RunningProxy,
} from '../support/proxies.ts';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';
import { startTarget, type Target } from '../support/target.ts';

const chromium = findChromium();
const isMissing =
  chromium === null || lacksProxies('nginx', 'tinyproxy') || process.getuid?.() !== 0;
/** For all but the forward proxy, this name is a loopback address where nothing listens. */
const HOST = 'monitor.test';

describe.skipIf(because('it needs root, chromium, nginx and tinyproxy', isMissing))(
  'one machine',
  async () => {
    if (isMissing) return;
    const folder = await mkdtemp(join(tmpdir(), 'tm-one-machine-'));
    reapAtExit(folder);
    const at = (...names: readonly string[]): string => join(folder, ...names);
    const [http = 0, https = 0, forward = 0, postgres = 0] = await Promise.all(
      Array.from({ length: 4 }, freePort),
    );
    const publicUrl = `https://${HOST}:${https}/uptime`;
    const SERVER = ['--root', at('server')];
    const data = at('server/var/lib/trustmonitor');
    const command = (...args: string[]) => succeed([...args, '--data', data]);
    let said = '';
    let api: ApiClient;
    let target: Target;
    let nginx: RunningProxy | undefined;
    let tinyproxy: RunningProxy | undefined;

    async function proxyWith(headers: string): Promise<void> {
      await nginx?.stop();
      const server = `server { listen 127.0.0.1:${https} ssl;
      ssl_certificate ${at('proxy.pem')}; ssl_certificate_key ${at('proxy.key')};
      location /uptime/ { proxy_pass http://127.0.0.1:${http}/; ${headers} } location / { return 404; } }`;
      nginx = await startNginx(at('nginx'), https, server);
    }

    /** The header lines of the nginx example in the docs. */
    async function documentedHeaders(): Promise<string> {
      const page = await readFile(new URL('../../docs/proxies.md', import.meta.url), 'utf8');
      return (page.match(/^ +proxy_(?!pass).*;$/gm) ?? []).join('\n');
    }

    /** As `sudo` does, the shell after the pipe gets no proxy settings. */
    function runLine(line: string) {
      const env = {
        HTTPS_PROXY: `http://agent:secret@127.0.0.1:${forward}`,
        CURL_CA_BUNDLE: at('company.pem'),
        TM_ROOT: at('agent'),
        TM_AGENT: 'eu-west-1',
      };
      return run(['sh', '-c', line.replace('sudo sh', 'env -u HTTPS_PROXY sh')], env);
    }

    function run(words: readonly string[], env = {}) {
      const [program = '', ...args] = [...withHosts(at('hosts')), ...words];
      const options = { env: { PATH: process.env['PATH'], ...env } };
      return new Promise<{ code: unknown; said: string }>((done) => {
        execFile(program, args, options, (error, stdout, stderr) => {
          done({ code: error?.code ?? 0, said: stderr + stdout });
        });
      });
    }

    async function server(words: readonly string[], env = {}): Promise<string> {
      const ran = await run([process.execPath, CLI, 'server', ...words, ...SERVER], env);
      expect(ran.code, ran.said).toBe(0);
      return ran.said;
    }

    async function restartWith(...settings: readonly string[]): Promise<void> {
      await appendFile(at('server/etc/trustmonitor/server.env'), `${settings.join('\n')}\n`);
      await server(['restart']);
    }

    async function provenOutage(id: string) {
      // A region that misses the first round of a private target is left out of the next ones.
      const monitor = { id, url: target.url, interval: '15s', timeout: '14s' };
      const quick = { confirm: { rounds: 1, after: '0s' } };
      expect((await api.call('POST', '/v1/monitors', { ...monitor, ...quick })).status).toBe(201);
      const incident = await until('an incident', async () => (await api.incidents(id)).data[0]);
      const bundle = await api.evidence(incident.id);
      const root = JSON.parse(await readFile(join(data, 'root.json'), 'utf8')) as RootFile;
      const { checks } = verifyAny(bundle, root);
      expect(checks.filter(({ ok }) => !ok)).toEqual([]);
      return { regions: incident.regions, details: checks.map(({ detail }) => detail).join('\n') };
    }

    beforeAll(async () => {
      // PostgreSQL runs as another user when this is root, and has to reach its data.
      await chmod(folder, 0o755);
      target = await startTarget();
      target.fail('all');
      const issuer = makeAuthority('Company');
      const { certificate, key } = makeCertificate({ commonName: HOST, names: [HOST], issuer });
      await writeFile(at('company.pem'), issuer.certificate);
      await writeFile(at('proxy.pem'), certificate);
      await writeFile(at('proxy.key'), key);
      await writeFile(at('hosts'), `127.0.0.1 localhost\n127.0.0.2 ${HOST}\n`);
      const hosts = at('hosts-of-proxy');
      await writeFile(hosts, `127.0.0.1 ${HOST}\n`);
      const rules = `ConnectPort ${https}\nBasicAuth agent secret`;
      tinyproxy = await startTinyproxy(at('tinyproxy'), forward, rules, hosts);
      await mkdir(at('agent/etc/trustmonitor'), { recursive: true });
      await writeFile(at('agent/etc/trustmonitor/agent.env'), 'TM_ALLOW_TARGETS=127.0.0.0/8\n');
      const install = ['install', '--url', publicUrl, '--behind-proxy'];
      said = await server([...install, '--postgres-port', `${postgres}`], {
        TM_HTTP_ADDR: `127.0.0.1:${http}`,
        TM_NATS_SERVER: await testNatsBinary(),
      });
      const token = (await readFile(join(data, 'admin.token'), 'utf8')).trim();
      api = new ApiClient(`http://127.0.0.1:${http}`, token);
    });

    afterAll(async () => {
      await runLine(`${at('agent/usr/local/bin/trustmonitor-agent')} stop`);
      await trustmonitor(['server', 'stop', ...SERVER]);
      await Promise.all([nginx?.stop(), tinyproxy?.stop(), target.close()]);
      await rm(folder, { recursive: true, force: true });
    });

    test('the installer prints a link for other machines, and opens no port for the broker', async () => {
      expect(said).toContain(`Sign in to the console: ${publicUrl}/#sign-in=`);
      expect(said).toContain('Get a second opinion');
      expect((await command('console')).said).toMatch(`${publicUrl}/#sign-in=`);
      expect(await readFile(join(data, 'nats/nats.conf'), 'utf8')).toContain('host: "127.0.0.1"');
    });

    test('its own agent finds an outage of a private target, and the evidence verifies', async () => {
      expect((await provenOutage('alone')).regions).toEqual(['local']);
    });

    let line = '';

    test('the console says how to allow a forbidden target, and adds a region', async () => {
      await restartWith('TM_ALLOW_TARGETS=');
      const browser = await startChromium(chromium);
      try {
        const page = await browser.newPage();
        const { hash } = new URL((await command('console')).said.trim());
        await page.goto(`${api.url}/monitors/alone${hash}`);
        await page.getByText('add 127.0.0.1 to TM_ALLOW_TARGETS').waitFor();
        // With a TLS port of its own, the server pins its key in the line; the proxy has another.
        const tls = [
          `TM_TLS_ADDR=127.0.0.1:${await freePort()}`,
          `TM_TLS_CERT_FILE=${join(data, 'tls/server.pem')}`,
          `TM_TLS_KEY_FILE=${join(data, 'tls/server.key')}`,
        ];
        await restartWith('TM_ALLOW_TARGETS=127.0.0.1', ...tls);
        await page.goto(`${api.url}/regions`);
        await page.getByLabel('New region').fill('eu-west');
        await page.getByLabel('Voting group').fill('hetzner');
        await page.getByRole('button', { name: 'Add region' }).click();
        await page.getByText('from 1 of 1 to 2 of 2').waitFor();
        await page.getByRole('button', { name: 'Add eu-west' }).click();
        line = await page.getByText('| sudo sh').innerText();
      } finally {
        await browser.close();
      }
      expect(line).toContain('--pinnedpubkey');
    });

    test('the line fails, and keeps its token, while the proxy is down or passes no WebSocket', async () => {
      expect(await runLine(line)).toMatchObject({ code: 1 });
      await proxyWith('');
      expect(await runLine(line)).toEqual({
        code: 1,
        said: expect.stringMatching(/reverse proxy must pass[^]*token was not used/) as string,
      });
      expect((await api.agents()).data.map(({ agent }) => agent)).toEqual(['local-1']);
    });

    test('an agent joins through both proxies, votes and witnesses', async () => {
      await proxyWith(await documentedHeaders());
      expect(await runLine(line)).toEqual({
        code: 0,
        said: expect.stringMatching(/eu-west votes\n$/) as string,
      });
      await until('its witness key', async () => {
        const rings = await command('keys', 'list');
        return /agent-witness.*eu-west-1|eu-west-1.*agent-witness/.test(rings.said) || null;
      });
      await command('keys', 'vouch');
      const added = await command('regions', 'add', 'us-east', '--voting-group', 'aws');
      expect(added.stdout.toString()).toMatch(/^\(curl .* \| sudo sh\n$/);
      const { regions, details } = await provenOutage('together');
      expect(regions.toSorted()).toEqual(['eu-west', 'local']);
      expect(details).toContain('2 witness cosignatures: local-1, eu-west-1');
    });

    test('both agents are back after a restore, and evidence goes on', async () => {
      await server(['backup', at('saved.age')]);
      const keys = ['--key', at('server/var/lib/trustmonitor/backup.key')];
      keys.push('--root-key', at('server/etc/trustmonitor/offline/root.key'));
      await server(['restore', at('saved.age'), '--replace', ...keys]);
      await until('both regions', async () => {
        const check = await trustmonitor(['check', target.url, '--quorum', 'all', '--data', data]);
        return check.said.includes('2 down') || null;
      });
      expect((await provenOutage('restored')).details).toContain('2 witness cosignatures');
    });

    test('an own agent that was revoked stays away', async () => {
      const alive = async () =>
        (await api.agents()).data
          .filter(({ state }) => state === 'alive')
          .map(({ agent }) => agent);
      await command('agents', 'delete', 'local-1');
      await server(['restart']);
      await expect.poll(alive).toEqual(['eu-west-1']);
      const stack = await readFile(join(data, 'stack.json'), 'utf8');
      expect(stack).not.toContain('local-1');
    });
  },
);
