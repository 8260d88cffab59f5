/** Whether an agent blames a site or its own network for a refused TLS hello. Every server is real, behind a firewall. */
import { createGuard, runCheck } from '@trustmonitor/probes';
import { completeMonitor } from '@trustmonitor/protocol';
import {
  makeCertificate,
  startHelloFilter,
  startHttpTarget,
  type HelloFilter,
} from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { startControls } from './kit.ts';

const HOSTS = ['127.0.0.1', '127.0.0.2'] as const;
const identity = makeCertificate({ commonName: 'shop', names: [...HOSTS] });

/** A site, and another server that is a monitored site or a canary. */
async function start(others: HelloFilter['action'], role: 'site' | 'canary') {
  const server = await startHttpTarget(
    (_, response) => response.setHeader('content-type', 'text/html').end(),
    { identity },
  );
  const site = await startHelloFilter(server.port, 'reset', HOSTS[0]);
  const other = await startHelloFilter(server.port, others, HOSTS[1]);
  onTestFinished(async () => {
    await Promise.all([site, other, server].map((one) => one.close()));
  });
  const canary = { kind: 'tcp', host: other.host, port: other.port } as const;
  const agent = await startControls({ canaries: role === 'canary' ? [canary] : [] });
  const probe = async ({ host, port }: HelloFilter): Promise<string> => {
    const http = { tls: { ca: identity.certificate } };
    const { check } = completeMonitor({
      name: 'Shop',
      url: `https://${host}:${port}/`,
      timeout: '30s',
      retries: 0,
      http,
    });
    const [attempt] = await runCheck(check, {
      deadlineAt: performance.now() + 120_000,
      signal: new AbortController().signal,
      guard: createGuard({ allow: ['127.0.0.0/8'] }),
      helloWatch: agent.controls.hellos,
    });
    return [attempt!.outcome, ...attempt!.warnings.map(({ code }) => code)].join();
  };
  return { site, other, agent, probe };
}

test.each(['site', 'canary'] as const)(
  'a site is down if another %s takes the hello that it refuses',
  async (role) => {
    const { site, other, agent, probe } = await start('pass', role);
    if (role === 'site') expect(await probe(other)).toBe('up');
    expect([await probe(site), agent.listFaults()]).toEqual(['down', []]);
  },
);

test('a site is no control of itself', async () => {
  const { site, agent, probe } = await start('reset', 'site');
  expect([await probe(site), await probe(site), agent.listFaults()]).toEqual(['down', 'down', []]);
});

test('the agent blames itself if a site that took the hello now refuses it too', async () => {
  const { site, other, agent, probe } = await start('pass', 'site');
  await probe(other);
  other.action = 'reset';
  expect([await probe(site), await probe(other), agent.listFaults()]).toEqual([
    'up',
    'up',
    ['tls-hello'],
  ]);
});

test('while a canary refuses it too, checks send only the plain hello, until a retest passes', async () => {
  const { site, other, agent, probe } = await start('reset', 'canary');
  expect([await probe(site), agent.listFaults()]).toEqual(['up', ['tls-hello']]);
  const before = site.connections;
  expect([await probe(site), site.connections - before]).toEqual(['up', 1]);

  other.action = 'pass';
  agent.controls.hellos.retest(0);
  await expect.poll(agent.listFaults).toEqual([]);
  expect(await probe(site)).toBe('down');
});
