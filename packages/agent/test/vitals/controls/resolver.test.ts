/** Whether an agent blames a name or its resolver, with real lookups at a real name server. */
import { createGuard, runCheck } from '@trustmonitor/probes';
import { startNameServer, type NameAnswer } from '@trustmonitor/testkit/targets';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { ControlsOptions } from '../../../src/vitals/controls/controls.ts';
import { httpCheck } from '../../kit/network.ts';
import { startTarget } from '../../kit/target.ts';
import { startControls } from './kit.ts';

const target = await startTarget();
afterAll(() => target.stop());

const isMadeUp = (name: string): boolean => name.startsWith('trustmonitor-');
const healthy = (name: string): NameAnswer => (name.endsWith('.test') ? ['127.0.0.1'] : 'nxdomain');

async function startAgent(hosts: string[], options: Partial<ControlsOptions> = {}) {
  const resolver = { answer: healthy, queries: [] as string[] };
  const names = await startNameServer((name) => {
    resolver.queries.push(name);
    return resolver.answer(name);
  });
  onTestFinished(() => names.close());
  const { controls, listFaults } = await startControls({ ...options, nameServers: [names.server] });
  /** `up`, `down`, or the agent's own fault. */
  const probe = async (host: string): Promise<string> => {
    const retries = { count: 2, backoffMs: 1, classes: ['dns_failure' as const] };
    const check = httpCheck(`http://${host}:${target.port}/`, { retries, timeoutMs: 60_000 });
    const beganAt = performance.now();
    const attempts = await runCheck(check, {
      deadlineAt: beganAt + 120_000,
      signal: new AbortController().signal,
      guard: createGuard({ allow: ['127.0.0.0/8'] }),
      resolver: { servers: [names.server], hostsFile: null },
      resolverWatch: controls.resolver,
    });
    const last = attempts.at(-1)!;
    return (await controls.judge({ beganAt, check, last }))?.fault?.kind ?? last.outcome;
  };
  await controls.resolver.testCanaries();
  for (const host of hosts) expect(await probe(host)).toBe('up');
  await expect.poll(() => resolver.queries.some(isMadeUp)).toBe(true);
  // One more exchange, so that the answer about the made-up name has been read.
  await probe(hosts[0]!);
  return { resolver, probe, listFaults };
}

test.each([
  ['refused', ['shop.test']],
  ['servfail', ['shop.test']],
  ['refused', ['shop.test', 'blog.test']],
  ['servfail', ['shop.test', 'blog.test']],
] as const)('%s for every name is ours, with the monitors %s', async (answer, hosts) => {
  const { resolver, probe, listFaults } = await startAgent([...hosts]);
  resolver.answer = () => answer;
  for (const host of hosts) expect(await probe(host)).toBe('resolver');
  expect(listFaults()).toEqual(['resolver']);
  resolver.answer = healthy;
  for (const host of hosts) expect(await probe(host)).toBe('up');
  await expect.poll(listFaults).toEqual([]);
});

test.each(['refused', 'servfail', 'nxdomain'] as const)(
  '%s for one name among working ones is an outage',
  async (answer) => {
    const { resolver, probe, listFaults } = await startAgent(['shop.test', 'blog.test']);
    resolver.answer = (name) => (name === 'shop.test' ? answer : healthy(name));
    expect(await probe('shop.test')).toBe('down');
    expect(listFaults()).toEqual([]);
  },
);

test.each(['servfail', 'nxdomain'] as const)(
  '%s for all monitors is an outage while the resolver works: they share a domain',
  async (answer) => {
    const { resolver, probe } = await startAgent(['shop.test', 'blog.test']);
    resolver.answer = (name) => (name.endsWith('.test') ? answer : healthy(name));
    expect([await probe('shop.test'), await probe('blog.test')]).toEqual(['down', 'down']);
  },
);

test('a resolver that denies a canary’s name too is at fault', async () => {
  const canaries = [{ kind: 'tcp', host: 'canary.test', port: 1 }] as const;
  const { resolver, probe } = await startAgent(['shop.test'], { canaries });
  resolver.answer = () => 'nxdomain';
  expect(await probe('shop.test')).toBe('resolver');
});

test('a resolver that answers only from its cache is at fault for the other names', async () => {
  const { resolver, probe } = await startAgent(['blog.test']);
  resolver.answer = (name) => (name === 'blog.test' ? healthy(name) : 'servfail');
  expect([await probe('shop.test'), await probe('blog.test')]).toEqual(['resolver', 'up']);
});

test('a rate limit is ours although some names pass', async () => {
  const { resolver, probe } = await startAgent(['a.test', 'b.test', 'c.test']);
  resolver.answer = (name) => (/^[ab]\./.test(name) ? 'refused' : healthy(name));
  await probe('a.test');
  const votes = [await probe('b.test'), await probe('c.test'), await probe('a.test')];
  expect(votes).toEqual(['resolver', 'up', 'resolver']);
});

test.each(['refused', 'servfail'] as const)('%s does not multiply the queries', async (answer) => {
  const hosts = Array.from({ length: 20 }, (_, i) => `site${i}.test`);
  const { resolver, probe } = await startAgent(hosts);
  resolver.answer = () => answer;
  await probe(hosts[0]!);
  resolver.queries.length = 0;
  for (const host of hosts) await probe(host);
  // One for each address family, as while all is well.
  expect(resolver.queries).toHaveLength(2 * hosts.length);
});
