/** Running requests end when the caller loses permission, at every coordinator. */
import type { CreatedToken, SessionResource } from '@trustmonitor/protocol';
import { ONE_OFF } from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { quick, type ApiClient } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
const { sql } = network;
await network.start();
const first = network.api;
await network.start();
const second = network.api;
beforeEach(() => network.showLogsOnFailure());

const OURS = { 'x-trustmonitor-console': '1' };
type Headers = Record<string, string>;

interface Caller {
  readonly headers: Headers;
  /** Revokes the permission through the other coordinator. */
  readonly lose: () => Promise<unknown>;
}

async function newToken(scopes: readonly string[] = ['admin']): Promise<CreatedToken> {
  const body = { name: 'leaving', scopes };
  return (await first.call<CreatedToken>('POST', '/v1/tokens', { body })).body;
}

const LOSSES: Readonly<Record<string, () => Promise<Caller>>> = {
  'the token is revoked': async () => {
    const { id, token } = await newToken();
    const lose = () => second.call('DELETE', `/v1/tokens/${id}`);
    return { headers: { authorization: `Bearer ${token}` }, lose };
  },
  'the token expires': async () => {
    const { id, token } = await newToken();
    const lose = () => sql.rows('update token set expires_at = now() where uid = $1', [id]);
    return { headers: { authorization: `Bearer ${token}` }, lose };
  },
  'the token loses the scope': async () => {
    const { id, token } = await newToken();
    const lose = () => sql.rows(`update token set scopes = '{gate:read}' where uid = $1`, [id]);
    return { headers: { authorization: `Bearer ${token}` }, lose };
  },
  'another tab signs out': async () => {
    const { token } = await newToken();
    const begun = await first.as(null).call<SessionResource>('POST', '/v1/session', {
      body: { token },
      headers: OURS,
    });
    const headers = { cookie: begun.headers.get('set-cookie')!.split(';')[0]!, ...OURS };
    return { headers, lose: () => second.as(null).call('DELETE', '/v1/session', { headers }) };
  },
};

/** Sends a request and collects the response until the connection closes. */
function listen(
  api: ApiClient,
  request: { method: string; path: string; body?: unknown },
  headers: Headers,
): { readonly text: () => string; readonly ended: () => boolean; readonly socket: Socket } {
  const { hostname, port } = new URL(api.url);
  const socket = connect({ host: hostname, port: Number(port) });
  onTestFinished(() => void socket.destroy());
  let text = '';
  let isOver = false;
  socket.on('error', () => undefined);
  socket.on('close', () => (isOver = true));
  socket.on('data', (chunk: Buffer) => (text += chunk.toString('utf8')));
  const body = request.body === undefined ? '' : JSON.stringify(request.body);
  const all = {
    host: hostname,
    'content-length': String(Buffer.byteLength(body)),
    ...(body === '' ? {} : { 'content-type': 'application/json' }),
    ...headers,
  };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}`);
  socket.write(
    `${request.method} ${request.path} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n${body}`,
  );
  return { text: () => text, ended: () => isOver, socket };
}

// More than the buffers between two sockets hold.
const http = { method: 'POST', body: 'x'.repeat(60_000) };
await first.create('big', { enabled: false, http });
await sql.rows(
  `insert into monitor_revision (monitor, revision, definition, check_digest, sealed_secrets)
   select monitor, number, definition, check_digest, sealed_secrets
     from monitor_revision, generate_series(2, 200) number`,
);

/** The kernel's state of the server's socket (proc(5)): 01 is established. */
async function isOpenAtServer({ localPort = 0, remotePort = 0 }: Socket): Promise<boolean> {
  const port = (number: number): string => number.toString(16).toUpperCase().padStart(4, '0');
  const ends = new RegExp(`:${port(remotePort)} [0-9A-F]+:${port(localPort)} 01 `);
  return ends.test(await readFile('/proc/net/tcp', 'utf8'));
}

const onLinux = test.skipIf(because('needs Linux', process.platform !== 'linux'));

onLinux.each(Object.keys(LOSSES))(
  'when %s, all running requests of the caller end',
  async (loss) => {
    network.vote(ONE_OFF, {});
    const { headers, lose } = await LOSSES[loss]!();
    const open = (api: ApiClient, method: string, path: string, body?: unknown) =>
      listen(api, { method, path, body }, headers);
    // Opened first: it is slow to start, and the check below has a timeout.
    const download = open(first, 'GET', '/v1/monitors/big/revisions?limit=200');
    // Pause at once: a finished download cannot be aborted.
    download.socket.once('data', () => download.socket.pause());
    await until('the download', () => download.text().includes('HTTP/1.1 200'));
    const streams = [first, second].map((api) => open(api, 'GET', '/v1/events'));
    const once = { url: 'https://silent.example/', timeout: '30s' };
    const check = open(first, 'POST', '/v1/checks', once);
    const release = await sql.hold('lock table monitor_revision in exclusive mode');
    onTestFinished(release);
    const change = { monitors: [quick('late', { enabled: false })] };
    const apply = open(first, 'POST', '/v1/apply', change);

    for (const { text } of streams) await until('the stream', () => text().includes('retry:'));
    await until('the check', () => check.text().includes('check.started'));
    await until('the change to wait', () =>
      sql.countBlocked("relation = 'monitor_revision'::regclass"),
    );
    await lose();

    for (const { text } of streams) {
      // The stream gives the reason and ends cleanly.
      await until('its end', () => /event: stream\.ended\ndata: .*\n\n\r\n0\r\n/.test(text()));
    }
    await until('the end of the check', () => check.text().endsWith('\r\n0\r\n\r\n'));
    expect(check.text()).not.toContain('check.verdict');
    await until('the cut', async () => !(await isOpenAtServer(download.socket)));
    download.socket.resume();
    await until('the end of the download', download.ended);
    const declared = Number(/content-length: (\d+)/i.exec(download.text())?.[1]);
    expect(download.text().length).toBeLessThan(declared);
    await until('the refusal', () => /HTTP\/1\.1 40[13] /.test(apply.text()));
    await release();
    // An apply by the same owner waits for it.
    expect((await first.call('POST', '/v1/apply', { body: { monitors: [] } })).status).toBe(200);
    expect(await sql.count('monitor', "id = 'late'")).toBe(0);
    expect([401, 403]).toContain(
      (await first.as(null).call('GET', '/v1/events', { headers })).status,
    );
  },
);
