/** Checks of real nginx and Apache, directly and through tinyproxy and Squid, have the verdict that curl gives. */
// @module-tag scenario
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import type { Attempt } from '../../src/index.ts';
import { askCurl, type CurlAnswer, type CurlRequest } from '../support/differential/curl.ts';
import { type DnsServer, startDnsServer } from '../support/dns-server.ts';
import { type Monitored, probeAt } from '../support/probing.ts';
import {
  LACKS_WEB_SERVERS,
  NAMES,
  PROXY_LOGIN,
  SITES,
  startWebServers,
  type WebServers,
} from '../support/web-servers.ts';

const CHOICES = {
  scheme: ['http', 'https'],
  /** The name is checked with `addresses: all`. */
  host: [SITES.origin.address, SITES.broken.address, 'origin.shop.test'],
  hostHeader: [null, 'www.shop.test'],
  serverName: [null, 'node.shop.test'],
  path: ['/end', '/relative', '/same-name', '/other-host', '/pool'],
  proxy: [null, 'tinyproxy', 'squid'],
  version: ['1.1', 'auto', '2'],
} as const;

type Row = { readonly [Name in keyof typeof CHOICES]: (typeof CHOICES)[Name][number] };

function isPossible({ scheme, host, hostHeader, serverName, path, proxy, version }: Row): boolean {
  if (scheme === 'http' && (serverName !== null || version !== '1.1')) return false;
  if (host in NAMES) return true;
  const needsName = path === '/same-name' && hostHeader === null;
  return path !== '/pool' && !(proxy === 'tinyproxy' && needsName);
}

const ROWS = (
  Object.entries(CHOICES).reduce<object[]>(
    (rows, [name, values]) => rows.flatMap((row) => values.map((one) => ({ ...row, [name]: one }))),
    [{}],
  ) as Row[]
)
  .filter(isPossible)
  .filter((_, index) => isLongRun || index % 7 === 0);

let web: WebServers;
let dns: DnsServer;

const proxyOf = (name: 'tinyproxy' | 'squid', password = PROXY_LOGIN.password): string =>
  `http://${PROXY_LOGIN.username}:${password}@127.0.0.1:${web.proxies[name]}`;

const probe = (monitored: Monitored): Promise<Attempt> =>
  probeAt(monitored, { withinMs: 10_000, resolver: { servers: [dns.address], hostsFile: null } });

function toMonitor(row: Row, port: number): Monitored {
  const { scheme, host, hostHeader, serverName, path, proxy, version } = row;
  return {
    url: `${scheme}://${host}:${port}${path}`,
    ...(host in NAMES && { addresses: 'all' }),
    http: {
      version,
      tls: { ca: web.authority.certificate, ...(serverName !== null && { serverName }) },
      ...(hostHeader !== null && { headers: { Host: hostHeader } }),
      ...(proxy !== null && { proxy: proxyOf(proxy) }),
    },
  };
}

const toCurlProxy = (proxy: string | null): string[] =>
  proxy === null ? ['noproxy = "*"'] : ['noproxy = ""', `proxy = "${proxy}"`];

/** One request for each way through the addresses. curl takes the TLS name from its URL. */
function toCurl(row: Row, port: number): CurlRequest[] {
  const { scheme, host, hostHeader, serverName, path, proxy, version } = row;
  const name = serverName ?? host;
  const pool = NAMES['pool.other.test']!.slice(0, path === '/pool' ? undefined : 1);
  return (NAMES[host] ?? [host]).flatMap((address) =>
    pool.map((member) => ({
      url: `${scheme}://${name}:${port}${path}`,
      isRouted: true,
      options: [
        `cacert = "${join(web.folder, 'ca.pem')}"`,
        version === '1.1' ? 'http1.1' : 'http2',
        `header = "Host: ${hostHeader ?? `${host}:${port}`}"`,
        ...(name === address ? [] : [`connect-to = "${name}::${address}:"`]),
        `connect-to = "www.shop.test::${hostHeader === null ? SITES.cdn.address : address}:"`,
        `connect-to = "pool.other.test::${member}:"`,
        ...toCurlProxy(proxy && proxyOf(proxy)),
      ],
    })),
  );
}

/** The statuses at the end of each way; `none` for a way without an answer. */
const summarize = (verdict: string, statuses: readonly (number | null)[]): string =>
  `${verdict} ${[...new Set(statuses.map((status) => String(status ?? 'none')))].toSorted().join()}`;

function judgeOurs({ outcome, steps, response }: Attempt): string {
  const isPartial = outcome === 'up' && steps?.some((step) => step.outcome === 'down');
  const statuses = steps?.map(({ status }) => status) ?? [response?.status ?? null];
  return summarize(isPartial ? 'partial' : outcome, statuses);
}

function judgeCurls(answers: readonly CurlAnswer[]): string {
  const statuses = answers.map(({ exitCode, status }) => (exitCode === 0 ? status : null));
  const up = statuses.filter((status) => status !== null && status < 400).length;
  return summarize(up === 0 ? 'down' : up < answers.length ? 'partial' : 'up', statuses);
}

describe.skipIf(because('a web server, a proxy or curl is missing', LACKS_WEB_SERVERS))(
  'real servers',
  () => {
    beforeAll(async () => {
      dns = await startDnsServer(({ name, type }) => ({
        answers: type === 'A' ? (NAMES[name] ?? []).map((data) => ({ type, name, data })) : [],
      }));
      web = await startWebServers();
      return () => web.close();
    });
    afterAll(() => dns.close());

    test.each(['nginx', 'apache'] as const)(
      'redirects, addresses, names, proxies and versions at %s',
      async (server) => {
        const requests = ROWS.map((row) => toCurl(row, web[server][row.scheme]));
        const answers = await askCurl(requests.flat());
        const verdicts = new Set<string>();
        const wrong: object[] = [];
        for (const [index, row] of ROWS.entries()) {
          const attempt = await probe(toMonitor(row, web[server][row.scheme]));
          const [ours, curl] = [
            judgeOurs(attempt),
            judgeCurls(answers.splice(0, requests[index]!.length)),
          ];
          verdicts.add(curl);
          if (ours !== curl)
            wrong.push({ row: JSON.stringify(row), ours, curl, why: attempt.failure?.detail });
        }
        expect(wrong.slice(0, 5), `${wrong.length} of ${ROWS.length} differ`).toEqual([]);
        expect([...verdicts].toSorted()).toEqual([
          ...['down 500', 'down none', 'partial 200,500', 'partial 202,502'],
          ...['up 200', 'up 202', 'up 203'],
        ]);
      },
    );

    describe.each(['tinyproxy', 'squid'] as const)('%s', (name) => {
      test.each(['http', 'https'])(
        'cannot reach a target over %s, which is down',
        async (scheme) => {
          const url = `${scheme}://127.0.0.1:${await closedPort()}/`;
          const [curl] = await askCurl([
            { url, isRouted: true, options: toCurlProxy(proxyOf(name)) },
          ]);
          expect(judgeCurls([curl!])).toMatch(/^down/);
          expect(await probe({ url, http: { proxy: proxyOf(name) } })).toMatchObject({
            outcome: 'down',
            failure: { class: 'connect_unreachable', detail: expect.stringContaining('the proxy') },
          });
        },
      );

      test.each(['http', 'https'])(
        'refuses a request over %s, and the agent abstains',
        async (scheme) => {
          const url = `${scheme}://unknown.test:${web.deniedPort}/`;
          expect(await probe({ url, http: { proxy: proxyOf(name) } })).toMatchObject({
            outcome: 'abstain',
            failure: { detail: expect.stringContaining('status 403') },
          });
        },
      );

      test("passes on the target's 401, which is down", async () => {
        const url = `http://${SITES.origin.address}:${web.nginx.http}/private`;
        expect(judgeOurs(await probe({ url, http: { proxy: proxyOf(name) } }))).toBe('down 401');
      });
    });

    test('a target that breaks off its headers is down behind tinyproxy', async () => {
      const server = createServer((socket) =>
        socket
          .on('error', () => undefined)
          .once('data', () => socket.end('HTTP/1.1 200 OK\r\nA: b\r\n')),
      );
      await once(server.listen(0, '127.0.0.1'), 'listening');
      onTestFinished(() => void server.close());
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
      expect(await probe({ url, http: { proxy: proxyOf('tinyproxy') } })).toMatchObject({
        outcome: 'down',
        failure: { detail: expect.stringContaining('Could not retrieve all the headers') },
      });
    });

    test.each(['http', 'https'] as const)(
      'a wrong password for the proxy abstains over %s',
      async (scheme) => {
        const url = `${scheme}://${SITES.origin.address}:${web.nginx[scheme]}/end`;
        expect(await probe({ url, http: { proxy: proxyOf('tinyproxy', 'wrong') } })).toMatchObject({
          outcome: 'abstain',
          failure: { detail: expect.stringContaining('check its username and password') },
        });
      },
    );

    test('a path of Apache that needs a client certificate is up with TLS 1.2, and 1.3 says so', async () => {
      const { certificate, key } = web.client;
      const [{ address }, port] = [SITES.origin, web.apache.https];
      const tls = {
        ca: web.authority.certificate,
        serverName: 'www.shop.test',
        client: { certificate, key },
      };
      const url = `https://${address}:${port}/secure`;
      const options = [
        ...[
          `cacert = "${join(web.folder, 'ca.pem')}"`,
          `cert = "${join(web.folder, 'client.pem')}"`,
        ],
        ...[`connect-to = "::${address}:"`, 'tls-max = 1.2', ...toCurlProxy(null)],
      ];
      const curl = await askCurl([
        { url: `https://www.shop.test:${port}/secure`, isRouted: true, options },
      ]);
      expect(judgeCurls(curl)).toBe('up 200');
      const older = await probe({
        url,
        http: { version: 'auto', tls: { ...tls, maxVersion: '1.2' } },
      });
      expect(older).toMatchObject({ outcome: 'up', response: { httpVersion: '1.1' } });
      const newer = await probe({ url, http: { tls } });
      expect(newer.failure?.detail).toMatch(/status was 403; .*`maxVersion: '1.2'`/);
    });
  },
);
