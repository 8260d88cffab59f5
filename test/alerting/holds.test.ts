/** Where holds meet, with real agents, targets and time: what two phones and a pager get, and what people are shown. */
// @module-tag scenario
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../../packages/coordinator/test/support/api-client.ts';
import { startReceiver } from '../../packages/coordinator/test/support/receiver.ts';
import { startTwilio } from '../../packages/coordinator/test/support/services/twilio.ts';
import { callOk } from '../../packages/coordinator/test/support/sources.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { DESKTOP, review } from '../support/review-page.ts';

const chromium = findChromium();
const network = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });
const [FIRST, SECOND] = ['+15005550101', '+15005550102'];
const down = new Set<string>();
const passedAtMs = new Map<string, number>();

/** Monitors of one server. */
async function serve(names: readonly string[], more: object = {}) {
  const server = createServer(({ url = '' }, response) => {
    const name = url.slice(1);
    if (!down.has(name)) passedAtMs.set(name, Date.now());
    response.writeHead(down.has(name) ? 500 : 200).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return names.map((name) => ({
    name,
    url: `http://127.0.0.1:${port}/${name}`,
    interval: '10s',
    ...more,
  }));
}

test.skipIf(because('it needs chromium', chromium === null))(
  'each outage that nobody knows of rings, and no other',
  async () => {
    const api = new ApiClient(network.api.url, network.api.token);
    const [receiver, twilio] = [await startReceiver(), await startTwilio((url) => url)];
    onTestFinished(() => receiver.close());
    const monitors = [
      ...(await serve(['switch'], { alerts: [] })),
      ...(await serve(['till'], { dependsOn: ['switch'] })),
      ...(await serve(['blog', 'feed', 'shop'])),
      ...(await serve(['n1'])),
      ...(await serve(['n2'])),
      { name: 'site', type: 'composite', members: ['n1', 'n2'] },
    ];
    for (const channel of [
      { id: 'chat', type: 'slack', url: `${receiver.url}/chat` },
      { id: 'pd', type: 'pagerduty', routingKey: 'a'.repeat(32), apiUrl: receiver.url },
      { ...twilio.channel, id: 'sms', to: [FIRST] },
      { ...twilio.channel, id: 'second', to: [SECOND] },
    ])
      await callOk(api, 'PUT', `/v1/channels/${channel.id}`, channel);
    const routing = {
      notify: ['sms', 'pd', 'chat'],
      groupInterval: '0s',
      escalate: [{ after: '100s', notify: ['second'] }],
    };
    await callOk(api, 'POST', '/v1/apply', { monitors, routing });
    for (const { name } of monitors) await api.verdict(name, 'up');
    const listDown = (texts: readonly string[]) =>
      texts
        .flatMap((text) =>
          text.includes('acknowledged by') ? [] : (/^(\S+) is down/.exec(text)?.[1] ?? []),
        )
        .toSorted();
    const listRung = (to: string) =>
      listDown(twilio.sent.flatMap(({ form }) => (form['To'] === to ? (form['Body'] ?? []) : [])));
    const findOpen = async (name: string) => (await api.incidentOf(name, 'open')).id;

    for (const name of ['switch', 'till', 'blog', 'n1', 'n2']) down.add(name);
    for (const name of ['blog', 'site']) {
      await until(`the page for ${name}`, () => listRung(FIRST).includes(name));
      await callOk(api, 'POST', `/v1/incidents/${await findOpen(name)}/ack`, { group: true });
      down.add('feed');
    }
    const knownAtMs = Date.now();
    await callOk(api, 'POST', '/v1/maintenance', {
      id: 'repair',
      selector: { monitors: ['site'] },
      reason: 'Repair',
      from: new Date().toISOString(),
      until: new Date(Date.now() + 3_600_000).toISOString(),
    });
    await callOk(api, 'POST', '/v1/bulk', { match: { monitors: ['n1'] }, action: 'pause' });

    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP });
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    await page.request.post('/v1/session', { data: { token: network.api.token }, headers });
    for (const [name, why] of [
      ['feed', 'the page for blog'],
      ['n2', 'the composite site'],
    ] as const) {
      await page.goto(`/incidents/${await findOpen(name)}`);
      await page.getByText(`covered by ${why}`).first().waitFor();
      await review(page, `held-${name}`);
    }
    await page.goto('/monitors/switch');
    await page.getByRole('button', { name: 'Silence', exact: true }).click();
    await page.getByText('dependent monitors: till').waitFor();
    await review(page, 'held-silence');
    await page.goto('/maintenance');
    await page.getByRole('button', { name: 'Add maintenance' }).click();
    await page.getByLabel('Monitors', { exact: true }).fill('switch');
    await page.keyboard.press('Enter');
    await page.getByText('dependent monitors: till').waitFor();
    await page.keyboard.press('Tab');
    await review(page, 'held-maintenance');

    await until(
      'a check a minute after the fault',
      () => passedAtMs.get('shop')! > knownAtMs + 65_000,
    );
    down.add('shop');
    await until('its escalation', () => listRung(SECOND).includes('shop'));
    expect([listRung(FIRST), listRung(SECOND)]).toEqual([
      ['blog', 'shop', 'site', 'till'],
      ['shop', 'till'],
    ]);
    const triggered = receiver.messages.flatMap(({ body }) =>
      body['event_action'] === 'trigger' ? (body['payload'] as { summary: string }).summary : [],
    );
    expect(listDown(triggered)).toEqual(['blog', 'feed', 'shop', 'site', 'till']);
  },
);
