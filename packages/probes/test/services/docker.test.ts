/** Containers, from a local server that answers as the Engine API is documented to. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listen, makeCertificate } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { createGuard } from '../../src/index.ts';
import { probeAt, using, wordFor } from '../support/probing.ts';

const RUNNING = { Status: 'running', Running: true, StartedAt: '2020-01-01T00:00:00.123456789Z' };
const STATES: Record<string, () => object> = {
  web: () => RUNNING,
  // Podman's, for a container without a health check.
  pod: () => ({ ...RUNNING, Health: { Status: '', Log: null } }),
  paused: () => ({ ...RUNNING, Status: 'paused', Paused: true }),
  looping: () => ({ ...RUNNING, Status: 'restarting', Restarting: true, ExitCode: 1 }),
  again: () => ({ ...RUNNING, StartedAt: new Date(Date.now() - 500).toISOString() }),
  killed: () => ({ Status: 'exited', Running: false, ExitCode: 137, OOMKilled: true }),
  starting: () => ({ ...RUNNING, Health: { Status: 'starting' } }),
  sick: () => ({ ...RUNNING, Health: { Status: 'unhealthy', Log: [{ Output: 'disk full\n' }] } }),
};

let requests = 0;
const engine: RequestListener = ({ url = '' }, response) => {
  requests += 1;
  const name = /^\/containers\/(\w+)\/json$/.exec(url)?.[1] ?? '';
  if (name === 'frozen') return;
  const State = STATES[name]?.();
  const found = { State, RestartCount: 5, Config: { Env: ['TOKEN=hush'] } };
  response.statusCode = State === undefined ? 404 : 200;
  response.end(JSON.stringify(State ? found : { message: `No such container: ${name}` }));
};

const folder = await mkdtemp(join(tmpdir(), 'tm-engine-'));
const socket = join(folder, 'engine.sock');
const local = createServer(engine).listen(socket);
await once(local, 'listening');
afterAll(async () => {
  local.close();
  await rm(folder, { recursive: true });
});
const allowed = { containerSockets: [socket] };

test.each([
  ['web', undefined],
  ['pod', undefined],
  ['paused', 'paused is paused'],
  ['looping', 'looping is restarting (exit code 1)'],
  ['again', 'again is restarting: it has just been started again, after 5 restarts'],
  ['killed', 'killed is not running: exited (exit code 137, out of memory)'],
  ['starting', 'starting is starting: its health check has not passed yet'],
  ['sick', 'sick is unhealthy: disk full'],
  ['none', 'No such container: none'],
])('the container %s', async (name, reason) => {
  const { outcome, failure } = await probeAt({ url: `docker://${name}` }, allowed);
  expect([outcome, failure?.detail]).toEqual([reason === undefined ? 'up' : 'down', reason]);
});

const FAILED = { Start: '2020-01-01T00:00:00Z', ExitCode: 1 };

test.each([
  ['within its start period and interval', 'up', 1_000, 0, []],
  ['after them', 'down', 1_300, 0, []],
  ['after many crashes', 'down', 60, 3, []],
  ['after a restart for being unhealthy', 'down', 60, 0, [FAILED, FAILED]],
])('a container that is starting %s is %s', async (_when, outcome, ageS, RestartCount, Log) => {
  const StartedAt = new Date(Date.now() - ageS * 1_000).toISOString();
  const State = { ...RUNNING, StartedAt, Health: { Status: 'starting', Log } };
  const Config = { Healthcheck: { StartPeriod: 600e9, Interval: 600e9 } };
  const body = JSON.stringify({ State, RestartCount, Config });
  const { port } = await using(listen(createServer((_, response) => response.end(body))));
  expect(await probeAt({ url: `docker://127.0.0.1:${port}/web` })).toMatchObject({ outcome });
});

test('assertions see the state, and not the environment', async () => {
  const { failure } = await probeAt({ url: 'podman://pod', assertions: ['body == ""'] }, allowed);
  expect(failure?.detail).toContain(
    JSON.stringify('{"status":"running","health":"none","restarts":5}'),
  );
});

test('a frozen engine is down', async () => {
  const attempt = await probeAt({ url: 'docker://frozen' }, { ...allowed, withinMs: 200 });
  expect(wordFor(attempt)).toBe('read_timeout');
});

test('a socket is used only if the agent’s owner has listed it', async () => {
  const before = requests;
  const named = { url: 'docker://web', docker: { socket } };
  const other = { containerSockets: [join(folder, 'other.sock')] };
  for (const attempt of [await probeAt(named), await probeAt(named, other)]) {
    expect(attempt.outcome).toBe('abstain');
    expect(attempt.failure?.detail).toContain('TM_CONTAINER_SOCKETS');
  }
  expect((await probeAt({ url: 'docker://web' }, other)).failure?.detail).toMatch(
    /does not exist$/,
  );
  expect(requests).toBe(before);
});

test('an engine on a host passes the guard, and its certificate is judged', async () => {
  const identity = {
    commonName: 'engine',
    names: ['127.0.0.1'],
    validFromDays: -88,
    validForDays: 2,
  };
  const { certificate, key } = makeCertificate(identity);
  const { port } = await using(listen(createSecureServer({ cert: certificate, key }, engine)));
  const url = `docker://127.0.0.1:${port}/web?tls=true`;
  expect(await probeAt({ url, docker: { tls: { ca: certificate } } })).toMatchObject({
    outcome: 'up',
    findings: [{ code: 'cert_validity' }],
  });
  expect(wordFor(await probeAt({ url }))).toBe('tls_cert_untrusted');
  expect(wordFor(await probeAt({ url }, { guard: createGuard({ allow: [] }) }))).toBe(
    'blocked_target',
  );
});
