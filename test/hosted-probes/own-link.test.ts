/** One machine in a network namespace, behind a router that drops its packets. Globalping and the target are outside. */
// @module-tag scenario
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFailed, test } from 'vitest';
import { GlobalpingServer } from '../../packages/coordinator/test/support/globalping.ts';
import { startInternet, whyNoInternet } from '@trustmonitor/testkit/internet';
import { startReceiver } from '../support/receiver.ts';
import { startTarget } from '../support/target.ts';
import { startOneMachine } from './support/one-machine.ts';

const there = whyNoInternet() === null ? await start() : null;
const inNamespaces = test.skipIf(because('needs namespaces and nftables', there === null));

/** The receiver stays reachable, like a phone in the same house, so that any false page would arrive. */
async function start() {
  const internet = await startInternet(['home']);
  const [globalping, target, receiver] = await Promise.all([
    GlobalpingServer.start(),
    startTarget(),
    startReceiver(),
  ]);
  afterAll(() => Promise.all([globalping.close(), target.close(), receiver.close()]));
  const settings = {
    TM_GLOBALPING_URL: await internet.reach('canary', globalping.url),
    TM_BORROWED_TARGETS: '198.19.0.0/16',
  };
  const machine = await startOneMachine({
    host: internet.addressOf('home'),
    settings,
    wrapper: internet.wrapper('home'),
  });
  expect(await machine.cli('globalping', 'on')).toContain('Globalping is on');
  const [url, webhook] = [
    await internet.reach('target', target.url),
    await internet.reach('broker', receiver.url),
  ];
  const soon = { warnings: { region: '0s' } };
  await machine.watch('shop', url, webhook, soon);
  const pages = () => receiver.notifications.filter(({ type }) => type.startsWith('incident.'));
  const warned = (words: string) =>
    until(
      words,
      () => receiver.notifications.find(({ summary }) => summary.includes(words)) ?? null,
    );
  const heal = async (): Promise<void> => {
    internet.heal('home');
    await until('the warning to end', async () => {
      const { body } = await machine.api.call<{ data: unknown[] }>(
        'GET',
        '/v1/warnings?state=open',
      );
      return body.data.length === 0 &&
        (await machine.api.monitor('shop')).secondOpinion === undefined
        ? true
        : null;
    });
  };
  return { internet, globalping, target, machine, pages, warned, heal };
}

inNamespaces(
  'with its own link cut, it pages nobody, and names the link',
  { tags: 'long' },
  async () => {
    const { internet, globalping, machine, pages, warned, heal } = there!;
    onTestFailed(machine.showLog);
    internet.swallow('home', 'target', 'canary');
    await warned(`The link of ${machine.region} is down`);
    expect((await machine.api.monitor('shop')).verdict).toBe('unknown');
    expect(globalping.used).toBe(0);
    await heal();
    expect(pages()).toEqual([]);
  },
);

inNamespaces('with only its way to the target cut, it pages nobody', { tags: 'long' }, async () => {
  const { internet, machine, pages, warned, heal } = there!;
  onTestFailed(machine.showLog);
  internet.swallow('home', 'target');
  await warned(`The link of ${machine.region} has a problem`);
  await heal();
  expect(pages()).toEqual([]);
});

inNamespaces(
  'with the target down it pages once, confirmed by three groups, and the evidence verifies',
  async () => {
    const { globalping, target, machine, pages } = there!;
    onTestFailed(machine.showLog);
    target.fail('all');
    const { incident, summary } = await until('the page', () => pages()[0] ?? null);
    expect(summary).toBe('shop is down: 3 of 3 networks agree, 2 of them relayed by Globalping');
    target.fail([]);
    await until('the recovery', () => pages()[1] ?? null);
    const { passed, grade } = await machine.verify(incident, '--require-rule');
    expect([passed, grade.level]).toEqual([true, 2]);
    expect(grade.notes).toContain(
      "Votes relayed from globalping are the operator's word: no agent signed them.",
    );
    expect(pages().map(({ type }) => type)).toEqual(['incident.opened', 'incident.resolved']);
    expect(globalping.violations).toEqual([]);
  },
);
