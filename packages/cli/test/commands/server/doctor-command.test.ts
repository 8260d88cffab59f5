import type { SystemResource } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { beforeEach, expect, test, vi } from 'vitest';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { fakeApi, problem, type FakeResponse } from '../../support/fake-api.ts';
import { scratchFolder, tm } from '../../support/harness.ts';
import { agent, AGENTS, NOW, SYSTEM } from '../../support/healthy-network.ts';

const CLOSED_PORT = await closedPort();

// With the real clock, a slow response looks like skew and the key ring eventually expires.
beforeEach(() => {
  vi.setSystemTime(NOW);
  return () => vi.useRealTimers();
});

const witnesses = { alive: ['a', 'b', 'c'], lost: [], revoked: [], spare: 1, blockedBy: null };
const answers = (system: SystemResource) => (asked: { url: string }) => {
  if (asked.url === '/v1/system') return { body: { ...system, at: new Date().toISOString() } };
  const data = /notices|gaps|join-tokens/.test(asked.url) ? [] : AGENTS;
  return { body: asked.url === '/v1/log/witnesses' ? witnesses : { data, nextCursor: null } };
};
const ask = async (answer: (asked: { url: string }) => FakeResponse, ...args: string[]) =>
  tm(['doctor', ...args], { env: { TM_URL: (await fakeApi(answer)).url, TM_TOKEN: 't' } });

test('blames no agent and no witness when it asks a coordinator that is cut off from them', async () => {
  const detail = 'connected to nats-1:4222, but no quorum of regions is heard over it';
  const checks = [...SYSTEM.health.checks, { name: 'broker', ok: false, detail } as const];
  const lost = { alive: [], lost: ['eu-1'], revoked: [] };
  const blockedBy = { ...lost, earlier: false, recoverable: true };
  const { stdout } = await ask((asked) => {
    if (asked.url === '/v1/log/witnesses') return { body: { ...lost, spare: 0, blockedBy } };
    if (/^\/v1\/agents(?:\?|$)/.test(asked.url))
      return { body: { data: [agent('eu-1', { state: 'lost' })], nextCursor: null } };
    return answers({ ...SYSTEM, health: { status: 'failing', checks } })(asked);
  });
  expect(stdout).toMatch(/fail +broker +connected to nats-1:4222/);
  expect(stdout).toMatch(/warn +agents +unknown while the broker is cut off from them/);
  expect(stdout).not.toMatch(/eu-1|agents delete/);
});

test('does not say that agents can sign a log which they refuse', async () => {
  const notice = {
    id: '019c13a0-0000-7000-8000-000000000000',
    topic: 'log.refused',
    subject: null,
    detail: 'Agents refuse to sign the transparency log',
    state: 'open',
    told: true,
    beganAt: NOW,
    endedAt: null,
  };
  const { stdout } = await ask((asked) =>
    asked.url.startsWith('/v1/notices')
      ? { body: { data: [notice], nextCursor: null } }
      : answers(SYSTEM)(asked),
  );
  expect(stdout).toMatch(/warn +log signers +3 agents can be reached, but the log is refused/);
});

test('lists each gap with its remedy, except that of unknown monitors, which have their own line', async () => {
  const gap = {
    id: 'nobody',
    kind: 'nobody',
    summary: '1 monitor notifies nobody',
    remedy: 'Fix or pause it.',
    from: null,
    monitors: ['shop'],
    slos: [],
    sources: [],
  };
  const ran = await ask((asked) =>
    asked.url.startsWith('/v1/gaps')
      ? { body: { data: [gap, { ...gap, kind: 'no_verdict' }], nextCursor: null } }
      : answers(SYSTEM)(asked),
  );
  expect(ran.stdout).toMatch(
    /warn +paging +1 monitor notifies nobody \(shop\)\n +try: Fix or pause it/,
  );
  expect(ran.stdout.match(/warn +paging/g)).toHaveLength(1);
});

test('reports a healthy network as text and as JSON', async () => {
  const ran = await ask(answers(SYSTEM));
  expect(ran).toMatchObject({ code: EXIT.ok, stderr: '' });
  expect(ran.stdout).toMatch(/^ok {4}api +http:\S+ answers for the network local in \d+ms\n/);
  expect(ran.stdout).toContain('3 agents can sign the log; 1 can still be lost');
  expect(ran.stdout).not.toMatch(/key ring|witness|vouch|judgement/);
  expect(ran.stdout).toMatch(/\nno problems found\n$/);
  const json = JSON.parse((await ask(answers(SYSTEM), '--json')).stdout) as { level: string };
  expect(json.level).toBe('ok');
});

test('exits with 1 on a failure, and prints advice', async () => {
  const ran = await ask(answers({ ...SYSTEM, broker: { connected: false, rttMs: null } }));
  expect(ran.code).toBe(EXIT.failed);
  expect(ran.stdout).toMatch(/fail {2}broker +the coordinator is not connected\n +try: start/);
  expect(ran.stdout).toMatch(/1 thing wrong, 1 warning\n$/);
});

test('exits with 5 when nothing responds, and still reports on this machine', async () => {
  const data = await scratchFolder();
  const url = `http://127.0.0.1:${CLOSED_PORT}`;
  // No process has this id: Linux ends at 2^22.
  const pids = { coordinator: 2 ** 22 + 1 };
  const stack = { apiUrl: url, coordinators: [{ url, pid: 1 }], natsUrl: '', pids, demo: null };
  await writeFile(join(data, 'stack.json'), JSON.stringify(stack));
  await writeFile(join(data, 'admin.token'), 'local-token');
  const ran = await tm(['doctor', '--data', data]);
  expect(ran.code).toBe(EXIT.unreachable);
  expect(ran.stdout).toMatch(/^fail {2}api .*refused \(api\.unreachable\)\n +try: /);
  expect(ran.stdout).toMatch(/\nfail {2}processes +not running: coordinator\n/);
  expect(ran.stdout).toMatch(/\n(?:ok|warn) +disk +[\d.]+ [MG]B free for /);
});

test('exits with 4 if the token lacks permission', async () => {
  expect((await ask(() => problem(403, 'auth.forbidden'))).code).toBe(EXIT.notAllowed);
});
