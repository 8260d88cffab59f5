/** On call in a real browser: from an empty page to a rotation, and from a phone's alert to acknowledged. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { UserLink } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import type { Page } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { DESKTOP, PHONE, review } from '../support/review-page.ts';
import { startTarget } from '../support/target.ts';
import { TaskMeter } from '../support/task-meter.ts';
import { ON_TRIGGER } from '../support/triggered-outages.ts';

const chromium = findChromium();

interface Published {
  readonly title: string;
  readonly actions: readonly {
    readonly action: string;
    readonly label: string;
    readonly url: string;
  }[];
}

describe.skipIf(because('it needs chromium', chromium === null))('on call', async () => {
  if (chromium === null) return;
  const { api, adminTokenFile } = await startNetwork({
    members: [{ region: 'eu-west', group: 'one' }],
  });
  const published: Published[] = [];
  const ntfy = createServer((request, response) => {
    void json(request).then((body) => response.end(String(published.push(body as Published))));
  });
  const ntfyPort = await freePort();
  await once(ntfy.listen(ntfyPort, '127.0.0.1'), 'listening');
  const [browser, meter] = [await startChromium(chromium), new TaskMeter()];
  const targets: Awaited<ReturnType<typeof startTarget>>[] = [];
  const faults: string[] = [];
  afterAll(async () => {
    process.stdout.write(meter.table);
    await browser.close();
    for (const target of targets) await target.close();
    ntfy.close();
  });

  async function cli(...args: string[]): Promise<string> {
    const all = [CLI, ...args, '--url', api.url, '--token-file', adminTokenFile];
    return (await promisify(execFile)(process.execPath, all)).stdout.trim();
  }

  async function device(): Promise<Page> {
    const context = await browser.newContext({
      baseURL: api.url,
      viewport: DESKTOP,
      timezoneId: 'Europe/Berlin',
    });
    await meter.watch(context);
    const page = await context.newPage();
    page.on('pageerror', (error) => faults.push(error.message));
    return page;
  }

  const press = (page: Page, name: string) =>
    page.getByRole('button', { name, exact: true }).first().click();
  const shows = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor();
  /** Links name the public URL, whose port is not known before the coordinator listens. */
  const pathOf = (url: string): string => new URL(url).pathname;
  const ada = await device();

  async function alertOf(name: string): Promise<Published['actions'][number]> {
    // Each on its own server, so that their outages are no group.
    const target = await startTarget();
    targets.push(target);
    target.fail('all');
    await api.call('POST', '/v1/monitors', { name, url: target.url, ...ON_TRIGGER });
    const alert = await until(`an alert of ${name}`, () =>
      published.find(({ title }) => title.includes(name)),
    );
    expect(alert.actions[0]).toMatchObject({ action: 'http', label: 'Acknowledge' });
    return alert.actions[0]!;
  }

  test('a weekly rotation of three with escalation after 10 minutes takes no YAML', async () => {
    const links: string[] = [];
    for (const name of ['Ada', 'Ben', 'Cy']) {
      const invitation = { email: `${name}@example.com`, name, roles: [{ role: 'admin' }] };
      links.push((await api.call<UserLink>('POST', '/v1/users', invitation)).body.url);
    }
    const data = {
      link: links[0]?.split('#join=')[1],
      password: 'a long enough password',
      trusted: true,
    };
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    expect((await ada.request.post('/v1/session/join', { data, headers })).status()).toBe(201);
    await ada.goto('/');
    const clicks = await meter.measure('a weekly rotation of three with escalation', async () => {
      await ada.getByRole('link', { name: 'On call' }).click();
      await press(ada, 'Add rotation');
      for (const name of ['Ada', 'Ben', 'Cy']) await ada.getByRole('checkbox', { name }).check();
      await press(ada, 'Create rotation');
      await shows(ada, 'On call now');
    });
    expect(clicks).toBe(6);
    expect((await api.call('GET', '/v1/routing')).body).toMatchObject({
      notify: ['channels:all', 'rotation:primary'],
      escalate: [{ afterMs: 600_000, notify: ['rotation:primary/next'] }],
    });
    await shows(ada, 'Ada has no personal channel');
    await press(ada, 'Edit rotation');
    await ada.getByLabel('Add it to the default escalation').check();
    await review(ada, 'on-call-form');
    await press(ada, 'Cancel');

    await press(ada, 'Add channel');
    await ada.getByLabel('Notify me by').selectOption('channel');
    await ada.getByLabel('Type').selectOption('ntfy');
    await ada.getByLabel(/^URL/i).fill(`http://127.0.0.1:${ntfyPort}`);
    await ada.getByLabel('Topic').fill('ada');
    await press(ada, 'Test and add');
    await press(ada, 'Send test');
    await shows(ada, 'Test sent.');
    await press(ada, 'Add override');
    await ada.getByLabel('Who takes over').selectOption('Ada');
    await press(ada, 'Save override');
    await shows(ada, 'Override by Ada');
    await review(ada, 'on-call');
  });

  test("a scanner's browser acknowledges nothing; the recipient's does, signed out, with the tap on the link", async () => {
    const link = pathOf((await alertOf('Checkout')).url);
    const scanner = await device();
    onTestFinished(() => scanner.context().close());
    const refused = scanner.waitForResponse((one) => one.url().endsWith('/session'));
    await scanner.goto(link);
    expect((await refused).status()).toBe(401);
    await scanner.reload();
    await shows(scanner, 'Not acknowledged yet');
    await scanner.getByRole('textbox').fill('123');
    await press(scanner, 'Acknowledge');
    await shows(scanner, 'That was another number');
    await review(scanner, 'on-call-link');

    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    expect((await ada.request.delete('/v1/session', { headers })).status()).toBe(204);
    await ada.setViewportSize(PHONE);
    const taps = await meter.measure(
      'from an alert on a phone to acknowledged, after the link',
      async () => {
        await ada.goto(link);
        await shows(ada, 'Acknowledged by Ada');
      },
    );
    expect(taps).toBe(0);
    await review(ada, 'on-call-acknowledged');

    await scanner.goto(pathOf((await alertOf('Search')).url));
    await scanner.getByRole('textbox').fill(await scanner.locator('label b').innerText());
    await press(scanner, 'Acknowledge');
    await shows(scanner, 'Acknowledged by Ada');
    expect(faults).toEqual([]);
  });

  test("a team's editor opens the team's reports, and declares an incident on its page", async () => {
    const select = { monitors: ['checkout'] };
    await api.call('PUT', '/v1/teams/pay', { selector: select });
    await api.call('PUT', '/v1/status-pages/pay', {
      id: 'pay',
      title: 'Payments',
      groups: [{ name: 'Pay', select }],
    });
    const invitation = { email: 'di@example.com', roles: [{ role: 'editor', team: 'pay' }] };
    const { url } = (await api.call<UserLink>('POST', '/v1/users', invitation)).body;
    const di = await device();
    onTestFinished(() => di.context().close());
    const data = { link: url.split('#join=')[1], password: 'a long enough password' };
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    await di.request.post('/v1/session/join', { data, headers });
    const refused: string[] = [];
    di.on('response', (one) => {
      if (one.status() === 403) refused.push(one.url());
    });
    for (const [path, text] of [
      ['/reports', 'Checkout'],
      ['/status-pages', 'Payments'],
    ] as const) {
      await di.goto(path);
      await di.getByRole('main').getByText(text).first().waitFor({ state: 'attached' });
    }
    await di.goto('/incidents/declare');
    await di.getByRole('textbox').first().fill('Refunds are late');
    await di.getByRole('textbox').first().press('Enter');
    await di.waitForURL(/\/incidents\/declared\//);
    await shows(di, 'Refunds are late');
    expect([refused, faults]).toEqual([[], []]);
  });

  test('the command line says who it is, overrides it, and exports what it can apply', async () => {
    await cli('on-call', 'override', 'primary', 'cy@example.com', '--for', '2h');
    expect(await cli('on-call')).toMatch(/primary +Cy \(override\) .* Ada .*; backup: Ben/);
    const file = join(dirname(adminTokenFile), 'on-call.yaml');
    const exported = await cli('export', '--all');
    expect(exported).toContain('rotations:');
    await writeFile(file, exported);
    await cli('apply', file);
    expect(await cli('on-call', 'show', 'primary')).toContain('cy@example.com');
  });

  test('an acknowledgement gets an end and is taken back, and a calendar becomes turns', async () => {
    const data = { email: 'ada@example.com', password: 'a long enough password' };
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    expect((await ada.request.post('/v1/session/password', { data, headers })).ok()).toBe(true);
    const { id } = JSON.parse(await cli('incidents', 'unack', 'search', '--json')) as {
      id: string;
    };
    await cli('incidents', 'ack', id, '--for', '2h');
    expect(await cli('incidents', 'show', id)).toMatch(/Acknowledged.* by .* until/);
    await ada.goto(`/incidents/${id}`);
    await ada.getByLabel('Notify again in').selectOption('4h');
    await ada
      .locator('.incident-head')
      .getByText(/by Ada.*, until/)
      .waitFor();
    await review(ada, 'on-call-until');
    await press(ada, 'Unacknowledge');
    await ada.getByRole('button', { name: 'Acknowledge', exact: true }).waitFor();

    const events = Array.from({ length: 9 }, (_, i) => {
      const day = new Date(Date.now() + (7 * i - 2) * 86_400_000)
        .toISOString()
        .slice(0, 10)
        .replaceAll('-', '');
      return `SUMMARY:On call: ${i % 2 === 0 ? 'Ben' : 'Cy'}\nDTSTART:${day}\nDURATION:P7D`;
    });
    const body = [...events, 'SUMMARY:Team day'].map((one) => `BEGIN:VEVENT\n${one}\nEND:VEVENT\n`);
    const feed = createServer((_, response) =>
      response.end(`BEGIN:VCALENDAR\n${body.join('')}END:VCALENDAR`),
    );
    const port = await freePort();
    await once(feed.listen(port, '127.0.0.1'), 'listening');
    onTestFinished(() => void feed.close());
    await api.call('PUT', '/v1/rotations/old', {
      id: 'old',
      timezone: 'UTC',
      ical: `http://127.0.0.1:${port}/`,
    });
    expect(await cli('on-call', 'convert', 'old')).toMatch(/- ben@example.com\n +- cy@example.com/);
    await ada.goto('/on-call');
    await shows(ada, '"Team day" in line 47');
    await ada.getByLabel('Notify me when my shift starts').check();
    await press(ada, 'Convert to turns');
    await shows(ada, 'Turns of 7d');
    await review(ada, 'on-call-convert');
    await press(ada, 'Save turns');
    await ada.getByText('Team day').waitFor({ state: 'detached' });
    expect(await (await ada.request.get('/v1/on-call/me', { headers })).json()).toMatchObject({
      notifyAtShiftStart: true,
    });
    expect(faults).toEqual([]);
  });

  test('a channel that is added beside an earlier list of all channels gets alerts, and an edit names its handover', async () => {
    const url = `http://127.0.0.1:${ntfyPort}/hook`;
    const route = (notify: string[]) =>
      api.call('PUT', '/v1/routing', { notify }, { 'if-match': '*' });
    await api.call('POST', '/v1/channels', { id: 'ops', type: 'webhook', url });
    await route(['rotation:primary']);
    await ada.goto('/notifications?form=channel');
    await shows(ada, 'No routing rule names this channel');
    await review(ada, 'on-call-unrouted');
    await route(['ops', 'rotation:primary']);
    await ada.getByLabel('Type', { exact: true }).selectOption('slack');
    await ada.getByLabel('URL', { exact: true }).fill(url);
    await press(ada, 'Add channel');
    await shows(ada, 'All shared channels');
    expect((await api.call('GET', '/v1/routing')).body).toMatchObject({
      notify: ['channels:all', 'rotation:primary'],
    });

    const people = ['ben@example.com', 'cy@example.com'];
    const start = new Date(Date.now() - 86_400_000).toISOString().slice(0, 16);
    await api.call('PUT', '/v1/rotations/a', { id: 'a', timezone: 'UTC', start, people });
    await ada.goto('/on-call');
    await press(ada, 'Edit rotation');
    await ada.getByRole('group', { name: 'People' }).getByLabel('Ben').uncheck();
    await shows(ada, 'On call in a changes at once, from ben@example.com to cy@example.com.');
    await review(ada, 'on-call-handover');
  });
});
