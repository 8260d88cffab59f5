import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, get, type IncomingMessage, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  closedPort,
  listen,
  makeAuthority,
  makeCertificate,
  startFullTarget,
  startHttpTarget,
  startSmallHelloFront,
  type HttpTargetOptions,
} from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { OutboundClient, type ClientOptions } from '../src/index.ts';
import { chooseProxy } from '../src/proxy.ts';

const issuer = makeAuthority();
const identity = makeCertificate({ commonName: 'hook.test', names: ['hook.test'], issuer });
const LOGIN = `Basic ${Buffer.from('me:p@ss').toString('base64')}`;

function clientWith(options: ClientOptions): OutboundClient {
  const resolve = () => Promise.resolve([{ address: '127.0.0.1', family: 4 }]);
  const client = new OutboundClient({ env: {}, resolve, ...options });
  onTestFinished(() => client.close());
  return client;
}

const echoHost: RequestListener = (request, response) => response.end(request.headers.host);

async function receiver(handler = echoHost, options?: HttpTargetOptions) {
  const target = await startHttpTarget(handler, options);
  onTestFinished(() => target.close());
  return target;
}

/** Requires a login, and leads every tunnel to `port` of this machine. */
async function proxyTo(port: number) {
  const asked: string[] = [];
  const admits = ({ method, url, headers }: IncomingMessage): boolean => {
    asked.push(`${method} ${url}`);
    return headers['proxy-authorization'] === LOGIN;
  };
  const server = createServer((request, response) => {
    response.writeHead(admits(request) ? 200 : 407).end(request.headers.host);
  }).on('connect', (request, socket) => {
    if (!admits(request)) return void socket.end('HTTP/1.1 407 No\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(connect(port, '127.0.0.1').on('error', () => socket.destroy())).pipe(socket);
  });
  const proxy = await listen(server);
  onTestFinished(() => proxy.close());
  const url = `http://me:p%40ss@127.0.0.1:${proxy.port}`;
  return { asked, url, env: { HTTPS_PROXY: url, http_proxy: url } };
}

const read = async (client: OutboundClient, url: string) => (await client.request(url)).body.text();

test('HTTPS is tunnelled through the proxy, and HTTP is forwarded', async () => {
  const proxy = await proxyTo((await receiver(echoHost, { identity })).port);
  const client = clientWith({ env: proxy.env, ca: issuer.certificate });
  expect(await read(client, 'https://hook.test/secret')).toBe('hook.test');
  expect(await read(client, 'http://hook.test:10080/a?b')).toBe('hook.test:10080');
  expect(proxy.asked).toEqual(['CONNECT hook.test:443', 'GET http://hook.test:10080/a?b']);
  await expect(read(client, 'https://other.test/')).rejects.toThrow(/TLS with other.test: .*altn/);
});

test.each(['https', 'http'])('a proxy’s refusal of %s is named as the proxy’s', async (scheme) => {
  const url = (await proxyTo(await closedPort())).url.replace('p%40ss', 'wrong');
  const client = clientWith({ env: { HTTPS_PROXY: url, HTTP_PROXY: url } });
  await expect(read(client, `${scheme}://hook.test/secret`)).rejects.toThrow(
    /^the proxy 127\.0\.0\.1:\d+ answers HTTP 407 for hook\.test(:443)?; check the user name/,
  );
});

test('a guard holds through a proxy, which gets only the checked address', async () => {
  const proxy = await proxyTo((await receiver()).port);
  const guard = {
    refusal: (_address: string, host: string) => (host === 'hook.test' ? null : 'no'),
  };
  const client = clientWith({ env: proxy.env, guard });
  await expect(read(client, 'http://inner.test/')).rejects.toThrow('no public address');
  await expect(read(client, 'https://inner.test/')).rejects.toThrow('no public address');
  expect(await read(client, 'http://hook.test/')).toBe('hook.test');
  expect(proxy.asked).toEqual(['CONNECT 127.0.0.1:80']);
});

test.each([
  ['*', 'https://a.test', true],
  ['b.test, A.test', 'https://x.a.test', true],
  ['.a.test', 'https://a.test', true],
  ['a.test', 'https://xa.test', false],
  ['a.test:8443', 'https://a.test', false],
  ['a.test:443', 'https://a.test', true],
  ['10.0.0.0/8', 'https://10.1.2.3', true],
  ['10.0.0.0/8,10.0.0.0/99', 'https://192.0.2.1', false],
  ['fd00::/8', 'https://[fd00::1]', true],
  ['[fd00::1]:443', 'https://[fd00::1]', true],
  ['', 'https://localhost', true],
  ['', 'https://[::1]', true],
  ['', 'https://a.test', false],
])('NO_PROXY=%s and %s: direct is %s', (NO_PROXY, url, isDirect) => {
  const proxy = chooseProxy(new URL(url), { HTTPS_PROXY: 'proxy.test:3128', NO_PROXY });
  expect(proxy?.href).toBe(isDirect ? undefined : 'http://proxy.test:3128/');
});

test('a private authority is trusted once its file is named', async () => {
  const url = `https://hook.test:${(await receiver(echoHost, { identity })).port}/`;
  await expect(read(clientWith({}), url)).rejects.toThrow(/unknown authority.*TM_OUTBOUND_CA_FILE/);
  const folder = await mkdtemp(join(tmpdir(), 'outbound-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'ca.pem');
  const client = clientWith({ env: { TM_OUTBOUND_CA_FILE: file } });
  await expect(read(client, url)).rejects.toThrow(`cannot read TM_OUTBOUND_CA_FILE ${file}`);
  await writeFile(file, issuer.certificate);
  expect(await read(client, url)).toContain('hook.test');
});

test('a firewall that resets a large ClientHello is passed, also through a proxy', async () => {
  const front = await startSmallHelloFront((await receiver(echoHost, { identity })).port);
  onTestFinished(() => front.close());
  for (const env of [{}, (await proxyTo(front.port)).env]) {
    const client = clientWith({ env, ca: issuer.certificate });
    expect(await read(client, `https://hook.test:${front.port}/`)).toContain('hook.test');
  }
});

const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 1_024 });
const short = makeCertificate({
  commonName: 'hook.test',
  names: ['hook.test'],
  issuer,
  keyOf: { ...identity, privateKey },
});

test.each([
  ['only a post-quantum key exchange', identity, { ecdhCurve: 'X25519MLKEM768' }],
  ['only P-521', identity, { ecdhCurve: 'P-521' }],
  ['an RSA key of 1,024 bits', short, { ciphers: 'DEFAULT:@SECLEVEL=1' }],
])('a receiver with %s is reached', async (_what, { key, certificate: cert }, options) => {
  const target = await listen(createHttpsServer({ key, cert, ...options }, echoHost));
  onTestFinished(() => target.close());
  const client = clientWith({ ca: issuer.certificate });
  expect(await read(client, `https://hook.test:${target.port}/`)).toContain('hook.test');
});

test('redirects are followed only on request, and credentials stay with their origin', async () => {
  const end = await receiver(({ method, headers }, out) =>
    out.end(`${method} ${headers.authorization}`),
  );
  const start = await receiver((_in, out) => out.writeHead(307, { location: end.url }).end());
  const request = { method: 'POST', headers: { authorization: 'secret' } };
  const client = clientWith({});
  expect((await client.request(start.url, request)).status).toBe(307);
  const reply = await client.request(start.url, { ...request, followRedirects: true });
  expect(await reply.body.text()).toBe('POST undefined');
});

test('a signal ends a request that is still connecting', async () => {
  const target = await startFullTarget();
  onTestFinished(() => target.close());
  const request = clientWith({}).request(`http://127.0.0.1:${target.port}/secret`, {
    signal: AbortSignal.timeout(50),
  });
  await expect(request).rejects.toThrow(/^127\.0\.0\.1:\d+: no answer in time \(ETIMEDOUT\)$/);
});

test('libraries on node:http use the proxy too', async () => {
  const proxy = await proxyTo((await receiver()).port);
  const agent = clientWith({ env: proxy.env }).nodeAgent('http:');
  onTestFinished(() => agent.destroy());
  const [response] = (await once(get('http://hook.test', { agent }), 'response')) as [
    IncomingMessage,
  ];
  expect(await text(response)).toBe('hook.test');
  expect(proxy.asked).toEqual(['CONNECT hook.test:80']);
});

test('another client, with its guard, follows a redirect to another host and all after it', async () => {
  const asked: string[] = [];
  const { port } = await receiver(({ url = '' }, response) => {
    asked.push(url);
    const location = { '/here': '/end', '/away': `http://other.test:${port}/end` }[url];
    response
      .writeHead(location === undefined ? 200 : 302, location === undefined ? {} : { location })
      .end();
  });
  const client = clientWith({ otherHosts: clientWith({ guard: { refusal: () => 'private' } }) });
  const follow = (path: string) =>
    client.request(`http://hook.test:${port}${path}`, { followRedirects: true });
  expect((await follow('/here')).status).toBe(200);
  await expect(follow('/away')).rejects.toMatchObject({ code: 'EFORBIDDEN' });
  expect(asked).toEqual(['/here', '/end', '/away']);
});

test('a guard that trusts the proxy leaves names to it, and still checks addresses', async () => {
  const proxy = await proxyTo((await receiver()).port);
  const guard = { trustsProxy: true, refusal: () => 'private' };
  const client = new OutboundClient({ env: proxy.env, guard });
  onTestFinished(() => client.close());
  expect(await read(client, 'http://hook.test/')).toBe('hook.test');
  for (const url of ['http://192.0.2.1/', 'https://192.0.2.1/']) {
    await expect(client.request(url)).rejects.toMatchObject({ code: 'EFORBIDDEN' });
  }
  expect(proxy.asked).toEqual(['GET http://hook.test/']);
});
