/** `discover docker --print`: which monitors labels and host rules give. */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { DockerDaemon } from '../../../../test/support/docker-daemon.ts';
import { findMonitors } from '../../src/discovery/wanted.ts';
import { EXIT } from '../../../cli-base/src/exit.ts';
import { scratchFolder, tm } from '../support/harness.ts';

type Labels = Record<string, string>;

async function print(daemon: DockerDaemon, ...args: string[]) {
  const env = { ...daemon.env, PRIVATE: 'of the discoverer' };
  const ran = await tm(['discover', 'docker', '--print', ...args], { env });
  const { monitors } = parse(ran.stdout) as { monitors: Record<string, unknown>[] };
  return { ...ran, monitors, urls: monitors.map(({ url }) => url) };
}

async function printOne(labels: Labels, ...args: string[]) {
  const daemon = await DockerDaemon.start();
  daemon.run('web', labels);
  return print(daemon, ...args);
}

const rule = (text: string, more: Labels = {}): Labels => ({
  'traefik.http.routers.web.rule': text,
  ...more,
});
const SHOP = 'Host(`shop.example.com`)';

test.each<[Labels, string[], string?]>([
  [rule(SHOP), ['http://shop.example.com/']],
  [
    rule(SHOP, { 'Traefik.HTTP.routers.web.TLS.certResolver': 'le' }),
    ['https://shop.example.com/'],
  ],
  [
    rule(SHOP, { 'traefik.http.routers.web.entrypoints': 'websecure' }),
    ['https://shop.example.com/'],
  ],
  [
    rule(SHOP, { 'traefik.http.routers.s.rule': SHOP, 'traefik.http.routers.s.tls': 'true' }),
    ['https://shop.example.com/'],
  ],
  [
    rule('Host(`a.example.com`, "b.example.com")'),
    ['http://a.example.com/', 'http://b.example.com/'],
  ],
  [
    rule('Host(`a.example.com`) || Host(`b.example.com`) && (PathPrefix(`/x`) || Path(`/y`))'),
    ['http://a.example.com/', 'http://b.example.com/x', 'http://b.example.com/y'],
  ],
  [rule(`${SHOP} && !PathPrefix(\`/admin\`) && Method(\`GET\`)`), ['http://shop.example.com/']],
  [rule(`${SHOP} && Header(\`X-Canary\`, \`1\`)`), [], 'it needs Header'],
  [rule('HostRegexp(`.+`)'), [], 'it needs HostRegexp'],
  [rule('PathPrefix(`/x`)'), [], 'names no single host'],
  [rule('Host(`shop.example.com`'), [], 'cannot be read'],
  [rule('('.repeat(4_000)), [], 'cannot be read'],
  [{ 'traefik.enable': 'true' }, [], 'traefik.enable is not checked'],
  [
    { 'traefik.enable': 'true', 'trustmonitor.url': 'https://a.example.com/' },
    ['https://a.example.com/'],
  ],
  [rule(SHOP, { 'traefik.enable': 'false' }), []],
  [rule(SHOP, { 'trustmonitor.discover': 'false' }), []],
  [rule(SHOP, { 'com.docker.compose.oneoff': 'True' }), []],
  [rule('Host(`a.localhost`, `nas.lan`, `nas.home.arpa`, `192.168.1.4`, `web`)'), []],
  [
    { caddy: 'a.example.com, http://b.example.com c.example.com:8443' },
    ['https://a.example.com/', 'http://b.example.com/', 'https://c.example.com:8443/'],
  ],
  [
    { caddy_0: '(gzip)', caddy_1: 'a.example.com', 'caddy_1.handle_path': '/api/*' },
    ['https://a.example.com/api/'],
  ],
  [{ caddy: '*.example.com' }, [], '*.example.com names no single host'],
])('--all reads the routes of case %#', async (labels, urls, note = 'Found') => {
  const printed = await printOne(labels, '--all');
  expect([printed.code, printed.urls]).toEqual([0, urls]);
  expect(printed.stderr).toContain(note);
});

test('takes only labelled containers by default, one monitor for all replicas', async () => {
  const daemon = await DockerDaemon.start();
  const service = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'web' };
  const labelled = (path: string) => rule(SHOP, { ...service, 'trustmonitor.path': path });
  daemon.run('shop-web-1', labelled('/old'));
  daemon.run('shop-web-2', labelled('/healthz'));
  daemon.run('shop-web-3', labelled('/failed'), 'exited');
  daemon.run('blog', { caddy: 'blog.example.com' });
  daemon.run('forgotten', { caddy: 'old.example.com' }, 'exited');
  daemon.run('bare', null);
  expect((await print(daemon)).monitors).toEqual([
    {
      id: 'shop-example-com',
      name: 'shop.example.com',
      group: 'shop',
      labels: { 'discovered-from': 'container shop/web' },
      url: 'http://shop.example.com/healthz',
    },
  ]);
  const { urls, monitors } = await print(daemon, '--all');
  expect(urls).toEqual(['https://blog.example.com/', 'http://shop.example.com/healthz']);
  expect(monitors[0]?.assertions).toEqual(['status in 200..403, 405']);
});

test('labels are the fields of a monitor, and the file is valid and holds no secret', async () => {
  const { monitors, stdout, stderr } = await printOne({
    caddy: 'shop.example.com',
    'trustmonitor.name': '404',
    'trustmonitor.retries': '3',
    'trustmonitor.regions': '[eu-*, us-east]',
    'trustmonitor.assertions': 'status == 200\nbody contains "${PRIVATE}"\n',
    'trustmonitor.labels.app.tier': '007',
    'trustmonitor.http.followRedirects': 'false',
    'trustmonitor.http.headers.authorization': 'Bearer hunter2',
    'trustmonitor.monitors.db.type': 'tcp',
    'trustmonitor.monitors.db.host': 'db.example.com',
    'trustmonitor.monitors.db.port': '5432',
    'trustmonitor.monitors.cert.type': 'tls',
  });
  expect(monitors).toMatchObject([
    {
      name: '404',
      retries: 3,
      regions: ['eu-*', 'us-east'],
      assertions: ['status == 200', 'body contains "$${PRIVATE}"'],
      labels: { 'app.tier': '007' },
      http: { followRedirects: false },
    },
    { id: 'shop-example-com-cert', type: 'tls', host: 'shop.example.com' },
    { id: 'web-db', type: 'tcp', host: 'db.example.com', port: 5432 },
  ]);
  expect(stdout + stderr).not.toMatch(/hunter2|of the discoverer/);
  const file = join(await scratchFolder(), 'monitors.yaml');
  await writeFile(file, stdout);
  expect((await tm(['validate', file])).code).toBe(0);
});

test.each([
  ['intervall', '5s', 'intervall: is not a known field, did you mean "interval"?'],
  ['interval', 'often', 'interval: '],
  ['discover', 'yes', 'discover: must be true or false'],
  ['path', 'healthz', 'path: must start with a slash'],
  ['port', 'web', 'port: '],
  ['port', '99999', 'port: '],
  ['type', 'htpp', 'type: '],
  ['regions', '[eu', 'regions: not valid YAML'],
  ['__proto__.x', '1', '__proto__.x: is not a field'],
  ['constructor.name', '1', 'constructor: is not a known field'],
  ['labels.discovery-missing', 'true', 'labels.discovery-missing: is reserved'],
  ['maintenance', '[]', 'maintenance: belongs in a monitors file'],
  ['runbook', 'x'.repeat(70_000), 'runbook: has more than 65,536 characters'],
])('a bad label %s is reported on its container, and stops no other', async (key, value, text) => {
  const daemon = await DockerDaemon.start();
  daemon.run('bad', { caddy: 'bad.example.com', [`trustmonitor.${key}`]: value });
  daemon.run('good', { 'trustmonitor.url': 'https://good.example.com/' });
  const { code, urls, stderr } = await print(daemon);
  expect(stderr).toContain(`container bad: trustmonitor.${text}`);
  expect([code, urls]).toEqual([EXIT.usage, ['https://good.example.com/']]);
});

test('reports a label without a route, and two monitors with one id', async () => {
  const daemon = await DockerDaemon.start();
  daemon.run('a', { 'trustmonitor.discover': 'true' });
  daemon.run('b', { caddy: 'x-y.example.com', 'trustmonitor.discover': 'true' });
  daemon.run('c', { caddy: 'x.y.example.com', 'trustmonitor.discover': 'true' });
  daemon.run('d', { caddy: 'x-y.example.com', 'trustmonitor.discover': 'true' });
  expect((await print(daemon)).stderr.split('\n')).toEqual([
    'container a: has no route to check; set trustmonitor.url',
    'container c: container b has the monitor x-y-example-com; set trustmonitor.id',
    'Found 1 monitor.',
    '',
  ]);
});

test('prints no file if Docker cannot be read', async () => {
  const daemon = await DockerDaemon.start();
  const run = (env = daemon.env) => tm(['discover', 'docker', '--print'], { env });
  daemon.denied = ['/containers/json'];
  expect(await run()).toMatchObject({ code: EXIT.notAllowed, stdout: '' });
  await daemon.stop();
  expect(await run()).toMatchObject({ code: EXIT.unreachable, stdout: '' });
  expect((await run({ DOCKER_HOST: 'ssh://host.invalid' })).stderr).toContain('ssh -L');
});

test('reaches a daemon over TLS with a client certificate, and verifies it', async () => {
  const [daemon, folder, issuer] = [
    await DockerDaemon.start(),
    await scratchFolder(),
    makeAuthority(),
  ];
  daemon.run('web', { 'trustmonitor.url': 'https://shop.example.com/' });
  const { certificate: cert, key } = makeCertificate({
    commonName: 'both',
    names: ['127.0.0.1'],
    issuer,
  });
  const server = createServer(
    { cert, key, ca: issuer.certificate, requestCert: true },
    (socket) => {
      pipeline(socket, connect(daemon.socket), socket, () => undefined);
    },
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const DOCKER_HOST = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { DOCKER_HOST, DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: folder };
  const run = async (ca: string) => {
    for (const [name, pem] of Object.entries({ ca, cert, key }))
      await writeFile(join(folder, `${name}.pem`), pem);
    return tm(['discover', 'docker', '--print'], { env });
  };
  expect((await run(issuer.certificate)).stdout).toContain('https://shop.example.com/');
  expect(await run(makeAuthority('Other').certificate)).toMatchObject({
    code: EXIT.unreachable,
    stdout: '',
  });
});

test('reports a label in the spelling of Kubernetes, with what to write', async () => {
  const { code, stderr, urls } = await printOne(rule(SHOP, { 'trustmonitor/path': '/healthz' }));
  expect([code, urls]).toEqual([EXIT.usage, []]);
  expect(stderr).toContain('web: trustmonitor/path: is ignored; write trustmonitor.path');
});

test("Kubernetes reports Docker's spelling and labels, but no twin and no other domain", () => {
  const labels = {
    'trustmonitor.path': '/healthz',
    'trustmonitor.url': 'https://shop.example.com/',
    'trustmonitor/url': 'https://shop.example.com/',
    'trustmonitor.example.com/team': 'shop',
  };
  const misplaced = ['app', 'trustmonitor.interval'];
  const object = { kind: 'Ingress', name: 'a/shop', labels, misplaced, routes: [], skipped: [] };
  const found = findMonitors([object], { prefix: 'trustmonitor/', all: false, stored: new Map() });
  expect(found.problems.map(({ text }) => text)).toEqual([
    'trustmonitor.path: is ignored; write trustmonitor/path',
    'trustmonitor.interval: is ignored as a label; write the annotation trustmonitor/interval',
  ]);
  expect(found.wanted).toHaveLength(1);
});
