/** Which failures an agent's own fault explains, with real canaries and a real name server. */
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { emptyPhases, type Attempt } from '@trustmonitor/probes';
import {
  FAILURE_CLASSES,
  completeMonitor,
  type FailureClass,
  type Observation,
} from '@trustmonitor/protocol';
import { closedPort, startNameServer, type NameAnswer } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { createCanaries, tcpCanary } from '../../src/vitals/canaries.ts';
import { SelfTests, createTests } from '../../src/vitals/self-tests.ts';
import { createVitals } from '../../src/vitals/vitals.ts';
import { httpCheck, logTo, type LogLine } from '../kit/network.ts';
import { startTarget } from '../kit/target.ts';

let answer: NameAnswer = [];
const names = await startNameServer(() => answer);
const canary = await startTarget();
const dead = await closedPort();
afterAll(async () => {
  names.close();
  await canary.stop();
});

/** Gives up early only on a server that is meant to be silent. */
async function resolve(host: string) {
  const timeout = answer === 'silence' ? 200 : 60_000;
  const resolver = new Resolver({ timeout, maxTimeout: timeout, tries: 1 });
  resolver.setServers([names.server]);
  const addresses = isIP(host) === 0 ? await resolver.resolve4(host) : [host];
  return addresses.map((address) => ({ address, family: 4 }));
}

/** One name and two addresses, as the installer writes them. Loopback may lack IPv6, so a port stands in for it. */
function agentWith(fault: string, isPrivate = false, isRepeated = false) {
  answer = (['servfail', 'nxdomain', 'silence'] as const).find((one) => one === fault) ?? [
    '127.0.0.1',
  ];
  const portOf = (family: string) => (fault === family || fault === 'uplink' ? dead : canary.port);
  const canaries = ['canary.test', '127.0.0.1', '127.0.0.1'].map(
    (host) => ({ kind: 'tcp', host, port: portOf('ipv4') }) as const,
  );
  const selfTests = new SelfTests({
    ...createTests({ canaries, natsUrl: '' }, { servers: [names.server], resolve }),
    ipv6: createCanaries([tcpCanary('127.0.0.1', portOf('ipv6'))]),
    ...(fault === 'site' && { site: createCanaries([tcpCanary('127.0.0.1', dead)]) }),
  });
  const vitals = createVitals({
    selfTests,
    loopDelay: { worstUs: () => 0 },
    loopDelayLimitMs: 1,
    queued: () => 0,
    isPrivate: () => isPrivate,
  });
  const judge = (last: Attempt, check = httpCheck('https://shop.test/')) =>
    vitals.afterProbe({
      beganAt: performance.now(),
      check,
      last,
      timeoutMs: null,
      recheckCanaries: false,
      isRepeated,
    });
  return { selfTests, judge };
}

function failed(
  name: FailureClass,
  addresses: string[] = [],
  seen: Partial<Observation> = {},
): Attempt {
  return {
    outcome: 'down',
    failure: { class: name, attribution: FAILURE_CLASSES[name].attribution, detail: '' },
    phases: emptyPhases(),
    response: { address: addresses.at(-1) ?? null, addresses, redirects: [], ...seen },
  } as unknown as Attempt;
}

/** Never connected to. */
const [V4, V6] = ['192.0.2.1', '2001:db8::1'];
const FAILURES = {
  lookup: failed('dns_failure'),
  name: failed('dns_nxdomain'),
  v4: failed('connect_timeout', [V4]),
  v6: failed('connect_timeout', [V6]),
  both: failed('connect_timeout', [V4, V6]),
  private: failed('connect_timeout', ['fd00::1']),
  plugin: failed('plugin_critical'),
  plain503: failed('server_error', [V4]),
  certified503: failed('server_error', [V4], { tlsVerified: true }),
  stalled: failed('read_timeout', [V4], { tlsVerified: true }),
};

test.each([
  ['none', '', [], ''],
  ['servfail', 'agent_dns_failed', ['resolver'], 'lookup name plugin'],
  ['nxdomain', 'agent_dns_failed', ['resolver'], 'lookup name plugin'],
  ['silence', 'agent_dns_failed', ['resolver'], 'lookup name plugin'],
  ['ipv4', 'agent_route_failed', ['ipv4'], 'v4 both plugin plain503 stalled'],
  ['ipv6', 'agent_route_failed', ['ipv6'], 'v6'],
  ['uplink', 'agent_offline', ['uplink'], 'lookup name v4 v6 both private plugin plain503 stalled'],
])('the fault %s excuses only what it explains', async (fault, reason, reported, excused) => {
  const { selfTests, judge } = agentWith(fault);
  const judged = await Promise.all(
    Object.entries(FAILURES).map(async ([name, last]) => [name, (await judge(last)).unfit?.class]),
  );
  expect(judged).toEqual(
    Object.keys(FAILURES).map((name) => [
      name,
      excused.split(' ').includes(name) ? reason : undefined,
    ]),
  );
  expect(selfTests.report().map(({ kind }) => kind)).toEqual(reported);
});

test('a fault is reported with its cause until it is over, without another failed probe', async () => {
  const { selfTests, judge } = agentWith('servfail');
  await judge(FAILURES.lookup);
  expect(selfTests.report()[0]?.detail).toBe(
    'the resolver does not work: the name server answered SERVFAIL about canary.test',
  );
  answer = ['127.0.0.1'];
  await expect.poll(() => selfTests.report()).toEqual([]);
});

test('with `addresses: all`, only the addresses of the broken family are excused', async () => {
  const steps = [V4, V6].map((name) => ({ name, outcome: 'down', status: null }));
  const partly = { outcome: 'up', failure: null, steps } as unknown as Attempt;
  const check = { ...httpCheck('https://shop.test/'), addresses: 'all' } as const;
  expect(await agentWith('ipv6').judge(partly, check)).toMatchObject({
    unfit: null,
    steps: [{ outcome: 'down' }, { outcome: 'abstain', failure: { class: 'agent_route_failed' } }],
  });
});

test('a silent canary does not hold back a majority', async () => {
  const live = tcpCanary('127.0.0.1', canary.port);
  const report = await createCanaries([live, () => new Promise(() => undefined), live]).ask();
  expect(report.state).toBe('ok');
});

const ERP = '10.9.0.20';
const TO_LOGIN = { redirects: ['https://login.test/'] };

test.each([
  ['a 503 at a private address', failed('server_error', [ERP]), 'erp.test', true],
  ['a silent private address', failed('connect_timeout', [ERP]), 'erp.test', true],
  ['a silent private IPv6 address', FAILURES.private, 'erp.test', true],
  ['a step on a private host', failed('step_failed'), ERP, true],
  ['an internal name that is gone', FAILURES.name, 'erp.corp', true],
  ['a short name that is gone', FAILURES.name, 'erp', true],
  ['a public address', FAILURES.v4, 'erp.corp', false],
  ['a public name', FAILURES.lookup, 'shop.test', false],
  ['a redirect to a public name', failed('dns_failure', [ERP], TO_LOGIN), ERP, false],
])('a private region without an uplink judges %s', async (_, last, host, counts) => {
  const { selfTests, judge } = agentWith('uplink', true);
  const { unfit } = await judge(last, httpCheck(`http://${host}/`));
  expect(unfit?.class).toBe(counts ? undefined : 'agent_offline');
  expect(selfTests.report()).toHaveLength(counts ? 0 : 1);
});

test('a name is inside the site while it last led there', async () => {
  const { judge } = agentWith('uplink', true);
  await judge({ ...failed('server_error', [ERP]), outcome: 'up', failure: null });
  expect((await judge(FAILURES.name)).unfit).toBeNull();
  await judge(FAILURES.v4);
  expect((await judge(FAILURES.name)).unfit?.class).toBe('agent_offline');
});

test('a dead canary inside the site excuses silence there, but no answer', async () => {
  const { judge } = agentWith('site', true);
  expect((await judge(failed('connect_timeout', [ERP]))).unfit?.class).toBe('agent_offline');
  expect((await judge(failed('server_error', [ERP]))).unfit).toBeNull();
});

test.each([
  ['uplink', false, ['uplink'], /abstains on failures until/],
  ['uplink', true, [], /outside its own network/],
  ['site', true, [], /silent targets in its own network/],
  ['ipv6', false, [], /canaries answer/],
])('the start finds the fault %s; private: %s', async (fault, isPrivate, reported, words) => {
  const { selfTests } = agentWith(fault);
  const lines: LogLine[] = [];
  await selfTests.testAtStart(isPrivate, logTo(lines));
  expect(selfTests.report().map(({ kind }) => kind)).toEqual(reported);
  expect(lines[0]?.msg).toMatch(words);
});

test('an office that is cut off blames a silent target only while another machine answers', async () => {
  const [nas, silent] = [httpCheck('http://nas.lan/'), failed('connect_timeout', ['10.255.0.7'])];
  expect((await agentWith('none', true, true).judge(silent, nas)).unfit).toBeNull();
  const { judge } = agentWith('uplink', true, true);
  const abstains = async () => (await judge(silent, nas)).unfit !== null;
  const hear = (address: string) => judge(failed('server_error', [address], { status: 503 }));
  expect(await abstains()).toBe(true);
  await hear('127.0.0.1');
  expect(await abstains()).toBe(true);
  expect((await hear('10.255.0.8')).unfit).toBeNull();
  expect([await abstains(), await abstains()]).toEqual([false, true]);
});

test('behind the site’s proxy, the target’s host says whether it is inside', async () => {
  const { judge } = agentWith('uplink', true);
  const through = async (url: string) => {
    const { check } = completeMonitor({
      id: 'a',
      name: 'a',
      url,
      http: { proxy: `http://${ERP}:3128` },
    });
    return (await judge(failed('connect_unreachable', [ERP]), check)).unfit?.class;
  };
  expect(await through('https://shop.test/')).toBe('agent_offline');
  expect(await through('https://erp.corp/')).toBeUndefined();
});

test('a timeout needs an answer of the canaries from after it began, but waits for no second silence', async () => {
  const answers = [null, null, 'silent'];
  let [checks, now] = [0, 0];
  const ipv4 = createCanaries([() => Promise.resolve(answers[checks++] ?? null)], () => now);
  const none = createCanaries([]);
  const vitals = createVitals({
    selfTests: new SelfTests({ ipv4, ipv6: none, names: none, nameServers: none, site: none }),
    loopDelay: { worstUs: () => 0 },
    loopDelayLimitMs: 1,
    queued: () => 0,
    isPrivate: () => false,
  });
  const judge = async (last: Attempt, beganAt: number) => {
    now = beganAt + 300;
    const check = httpCheck('https://shop.test/');
    const probed = { beganAt, check, last, timeoutMs: null, recheckCanaries: false };
    return [(await vitals.afterProbe(probed)).unfit?.class, checks];
  };
  await ipv4.ask();
  expect(await judge(FAILURES.plain503, 50)).toEqual([undefined, 1]);
  expect(await judge(FAILURES.v4, 100)).toEqual([undefined, 2]);
  expect(await judge(FAILURES.v4, 300)).toEqual([undefined, 2]);
  expect(await judge(FAILURES.stalled, 500)).toEqual(['agent_offline', 3]);
  expect(await judge(FAILURES.v4, 900)).toEqual(['agent_offline', 3]);
});
