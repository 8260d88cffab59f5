/** Whether an agent blames a target or its own line. */
import { setImmediate } from 'node:timers/promises';
import { SELF_CHECK_HOST, type Step } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { failed, startControls, up } from './kit.ts';

const [SHOP, BLOG, WIKI] = ['203.0.113.1', '203.0.113.2', '203.0.113.3'];
const [SHOP6, NAS, PRINTER] = ['2001:db8::1', '10.255.0.7', '10.255.0.8'];
const OUTSIDE = ['1.1.1.1', '9.9.9.9'];
const isOutside = (address: string): boolean => OUTSIDE.includes(address);
const SILENT = failed('connect_timeout', SHOP);
const REFUSED = failed('connect_refused', SHOP);

test('another monitor is asked first, and no outside address while that answers', async () => {
  const agent = await startControls();
  await agent.hears(SHOP, BLOG);
  expect(agent.asked).toEqual([]);
  agent.fails = (address) => (address === SHOP ? 'silent' : null);
  expect(await agent.blames(SILENT)).toBe('target');
  expect(agent.asked).toEqual([BLOG]);
});

test('a check that has passed since saves the control, and one from before does not', async () => {
  const agent = await startControls();
  const beganAt = performance.now();
  await agent.hears(BLOG);
  expect(await agent.blames(SILENT, 'shop.test', beganAt)).toBe('target');
  expect(agent.asked).toEqual([]);
  agent.fails = () => 'silent';
  expect(await agent.blames(SILENT)).toBe('uplink');
});

test.each([
  ['one monitor', [SHOP]],
  ['three monitors', [SHOP, BLOG, WIKI]],
])('with %s, a lost line is ours, and a provider that fails is not', async (_, sites) => {
  for (const [symptom, last] of [
    ['silent', SILENT],
    ['refused', REFUSED],
  ] as const) {
    const [lost, twin] = [await startControls(), await startControls()];
    await Promise.all([lost.hears(...sites), twin.hears(...sites)]);
    lost.fails = () => symptom;
    twin.fails = (address) => (isOutside(address) ? null : symptom);
    expect([await lost.blames(last), await twin.blames(last)]).toEqual(['uplink', 'target']);
    expect([lost.listFaults(), twin.listFaults()]).toEqual([['uplink'], []]);
  }
});

test('“network unreachable” is the target’s only if the way works, and this machine has a route', async () => {
  const failure = { class: 'connect_unreachable', attribution: 'network', detail: '' } as const;
  const unrouted = (address: string) =>
    ({ ...failed(failure.class, address), outcome: 'abstain', failure }) as const;
  const agent = await startControls();
  await agent.hears(SHOP);
  agent.fails = (address) => (isOutside(address) ? null : 'unrouted');
  expect(await agent.blames(unrouted(SHOP))).toBe('target');
  expect(await agent.blames(unrouted(SHOP6))).toBe('nobody');
  agent.hasRoute = false;
  expect(await agent.blames(unrouted(SHOP))).toBe('nobody');
  agent.fails = () => 'unrouted';
  expect(await agent.blames(unrouted(SHOP))).toBe('uplink');
});

test('a restart without a line forgets nothing', async () => {
  const agent = await startControls();
  await agent.hears(SHOP);
  agent.fails = () => 'silent';
  await agent.restart();
  expect(await agent.blames(SILENT)).toBe('uplink');
});

test('without the internet, every failure counts, and nothing outside is asked', async () => {
  const agent = await startControls();
  agent.fails = () => 'silent';
  await agent.hears(NAS, PRINTER);
  expect(await agent.blames(SILENT)).toBe('target');
  expect(await agent.blames(failed('connect_timeout', NAS))).toBe('target');
  expect(agent.asked).toEqual([]);
});

test.each([
  ['is refused while they are silent', 'silent', REFUSED],
  ['is silent while they have no route', 'unrouted', SILENT],
  ['answers 503', 'silent', failed('server_error', SHOP)],
] as const)('untried canaries have no say if the only target %s', async (_, symptom, last) => {
  const agent = await startControls();
  await agent.hears(SHOP);
  agent.fails = () => symptom;
  expect(await agent.blames(last)).toBe('target');
});

test('canaries that stay silent while the target is up have no say from then on', async () => {
  const agent = await startControls();
  await agent.hears(SHOP);
  agent.fails = () => 'silent';
  expect(await agent.blames(SILENT)).toBe('uplink');
  await agent.hears(SHOP);
  await agent.restart();
  expect(await agent.blames(SILENT)).toBe('target');
});

test('a vote does not wait again for a control that has no say, or it would miss every round', async () => {
  const answers = [Promise.resolve([{ symptom: 'silent', detail: 'no answer' }] as const)];
  const askEndpoint = () => answers.shift() ?? new Promise<never>(() => undefined);
  const agent = await startControls({ canaries: [], askEndpoint });
  await agent.hears(SHOP);
  expect(await agent.blames(SILENT)).toBe('target');
  expect(await agent.blames(SILENT)).toBe('target');
});

test('TM_CANARIES replaces the outside addresses', async () => {
  const agent = await startControls({ canaries: [{ kind: 'tcp', host: WIKI, port: 443 }] });
  await agent.controls.testChosenCanaries({ info: () => undefined, warn: () => undefined });
  agent.fails = () => 'silent';
  expect(await agent.blames(REFUSED)).toBe('uplink');
  expect(agent.asked).toEqual([WIKI, WIKI]);
});

test('a fault ends without another check, and excuses a probe that began before that', async () => {
  const agent = await startControls();
  await agent.hears(SHOP, BLOG);
  agent.fails = () => 'silent';
  expect(await agent.blames(SILENT)).toBe('uplink');
  const beganAt = performance.now();
  agent.fails = (address) => (address === SHOP ? 'silent' : null);
  await expect.poll(agent.listFaults).toEqual([]);
  expect(await agent.blames(SILENT, 'shop.test', beganAt)).toBe('uplink');
  expect(await agent.blames(SILENT)).toBe('target');
});

test('a thousand failures share one run', async () => {
  const agent = await startControls();
  await agent.hears(SHOP, BLOG);
  const beganAt = performance.now();
  await Promise.all(Array.from({ length: 1_000 }, () => agent.blames(REFUSED, 'a.test', beganAt)));
  expect(agent.asked.length).toBeLessThan(5);
});

test('a lost IPv6 excuses only what depends on it', async () => {
  const agent = await startControls();
  await agent.hears(SHOP, BLOG, SHOP6);
  agent.fails = (address) => (address.includes(':') ? 'silent' : null);
  const both = failed('connect_timeout', SHOP6, { addresses: [SHOP, SHOP6] });
  expect(await agent.blames(failed('connect_timeout', SHOP6))).toBe('ipv6');
  expect([await agent.blames(SILENT), await agent.blames(both)]).toEqual(['target', 'target']);
  expect(agent.listFaults()).toEqual(['ipv6']);
  const judge = (name: string) =>
    agent.controls.judgeAddress({ name, outcome: 'down', status: null } as Step, performance.now());
  expect([await judge(SHOP), await judge(SHOP6)]).toMatchObject([null, { kind: 'ipv6' }]);
});

test.each([
  ['a silent local address', failed('connect_timeout', NAS), 'nas.test', 'target'],
  ['a silent address of this machine', failed('connect_timeout', '127.0.0.1'), 'a.test', 'target'],
  ['a step on a private host', failed('step_failed'), NAS, 'target'],
  ['an internal name that is gone', failed('dns_nxdomain'), 'erp.corp', 'target'],
  [
    'a 503 under a valid certificate',
    failed('server_error', SHOP, { tlsVerified: true }),
    'a.test',
    'target',
  ],
  ['the staged failure', failed('connect_unreachable', SELF_CHECK_HOST), SELF_CHECK_HOST, 'target'],
  ['a public name that is gone', failed('dns_nxdomain'), 'shop.test', 'uplink'],
  ['a step on a public host', failed('step_failed'), 'shop.test', 'uplink'],
  [
    'a public name that leads to the router',
    failed('server_error', PRINTER),
    'site0.test',
    'uplink',
  ],
])('without a line, it judges %s', async (_, last, host, blamed) => {
  const agent = await startControls();
  await agent.hears(SHOP, BLOG, NAS);
  agent.fails = () => 'silent';
  expect(await agent.blames(SILENT)).toBe('uplink');
  expect(await agent.blames(last, host)).toBe(blamed);
});

test('silent neighbours are an outage, unless the line is gone too', async () => {
  const agent = await startControls();
  await agent.hears(SHOP, NAS, PRINTER);
  agent.fails = () => 'silent';
  expect(await agent.blames(failed('connect_timeout', NAS))).toBe('target');
  expect(await agent.blames(SILENT)).toBe('uplink');
  expect(await agent.blames(failed('connect_timeout', NAS))).toBe('uplink');
});

test('an office that is cut off blames a silent target only while another machine answers', async () => {
  const agent = await startControls({ isPrivate: () => true });
  agent.isRepeated = true;
  agent.fails = () => 'silent';
  const silent = failed('connect_timeout', NAS);
  expect(await agent.blames(silent)).toBe('uplink');
  agent.fails = () => null;
  await agent.blames(up(PRINTER));
  expect(await agent.blames(silent)).toBe('target');
});

test.each([true, false])('a trial of IPv6 counts once IPv6 is known to work: %s', async (works) => {
  const agent = await startControls();
  await agent.hears(SHOP);
  agent.fails = (address) => (works || !address.includes(':') ? null : 'silent');
  const isOpen = () => agent.controls.isWayOpen(SHOP6, SILENT.failure!, performance.now());
  expect(await isOpen()).toBe(false);
  await setImmediate();
  expect([await isOpen(), agent.listFaults()]).toEqual([works, []]);
  if (!works) expect(agent.asked).toHaveLength(2);
});
