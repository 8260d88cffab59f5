/** What the person on call sees first, on the demo's stack: the rotation, then an outage from its alert to its proof. */
// @module-tag scenario
// @module-tag soak
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import {
  DAY_MS,
  type OnCallResource,
  type SourceResource,
  type UserLink,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import type { Locator } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startReceiver } from '../support/receiver.ts';
import { DESKTOP, PHONE, expectInFirstScreen, review } from '../support/review-page.ts';
import { startStack } from '../support/stack.ts';
import { confirmReview } from '../support/review.ts';

const chromium = findChromium();

describe.skipIf(because('it needs chromium', chromium === null))('responding', async () => {
  if (chromium === null) return;
  const stack = await startStack('responding');
  const [browser, receiver] = [await startChromium(chromium), await startReceiver()];
  afterAll(async () => {
    await browser.close();
    await stack.end();
    await receiver.close();
  });
  const token = await readFile(stack.at('stack', 'admin.token'), 'utf8');
  const api = new ApiClient(stack.url, token.trim());
  const settings = { baseURL: stack.url, viewport: DESKTOP, timezoneId: 'UTC', hasTouch: true };
  const page = await browser.newPage(settings);
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (one) => {
    // The proof's page asks again until the witnesses have cosigned the recovery.
    if (one.text().includes('409') && one.location().url.endsWith('/evidence')) return;
    // A starved server says so.
    if (one.text().includes('503') && one.location().url.endsWith('/readyz')) return;
    if (one.type() === 'error') errors.push(`${one.text()} ${one.location().url}`);
  });
  afterEach(() => expect(errors.splice(0)).toEqual([]));

  const people = ['ada@example.com', 'ben@example.com'];
  for (const [i, name] of ['Ada', 'Ben'].entries()) {
    const invitation = { email: people[i], name, roles: [{ role: 'admin' }] };
    const { url } = (await api.call<UserLink>('POST', '/v1/users', invitation)).body;
    const data = { link: url.split('#join=')[1], password: 'a long enough password' };
    const headers = { 'x-trustmonitor-console': '1' };
    await page.request.post('/v1/session/join', { data, headers });
  }
  /** Ben is signed in, and on call since yesterday. Days are counted from today. */
  const startMs = Date.now();
  const dateIn = (days: number) => new Date(startMs + days * DAY_MS).toISOString().slice(0, 10);
  const applied = await api.call('POST', '/v1/apply', {
    monitors: [],
    rotations: [
      { id: 'primary', timezone: 'UTC', people: people.toReversed(), start: `${dateIn(-1)}T09:00` },
    ],
    personalChannels: people.map((person, i) => ({
      id: `phone-${i}`,
      person,
      by: 'channel',
      channel: { id: 'phone', type: 'ntfy', url: receiver.url, topic: `pager-${i}` },
    })),
    routing: {
      notify: ['rotation:primary'],
      escalate: [{ after: '10m', notify: ['rotation:primary/next'] }],
    },
  });
  expect(applied).toMatchObject({ status: 200 });

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const link = (name: string) => page.getByRole('link', { name, exact: true });
  function day(days: number): Locator {
    const format = { day: 'numeric', month: 'short', timeZone: 'UTC' } as const;
    const date = new Date(dateIn(days)).toLocaleDateString('en-GB', format);
    return page.getByRole('button', { name: new RegExp(` ${date}: `) });
  }

  test('On call shows who it is now and next, and the coming weeks', async () => {
    const quiet = { name: 'Wiki', url: `${stack.url}/healthz`, interval: '1h', alerts: [] };
    await api.call('POST', '/v1/monitors', quiet);
    await page.goto('/on-call');
    const duty = page.getByRole('list', { name: 'Now and next' });
    for (const viewport of [PHONE, DESKTOP]) {
      await page.setViewportSize(viewport);
      await expectInFirstScreen(
        page,
        [
          duty.getByText('Ben', { exact: true }),
          duty.getByText('Ada', { exact: true }),
          page.getByRole('link', { name: /^\d paging problems?$/ }),
          // In the fourth week, on any weekday.
          day(21),
        ],
        100,
      );
    }
    expect(await duty.innerText()).toMatch(/On call now[^]*Ben[^]*Next[^]*Ada/);
    expect(await day(6).getAttribute('aria-label')).toMatch(/Ben; Ada from 09:00$/);
    await page
      .getByRole('region', { name: 'Paging problems' })
      .getByRole('link', { name: 'Wiki' })
      .waitFor();
    await review(page, 'responding-on-call');
  });

  test.each([
    ['a drag', DESKTOP, () => day(9).dragTo(day(7))],
    [
      'two taps',
      PHONE,
      () =>
        day(7)
          .tap()
          .then(() => day(9).tap()),
    ],
    [
      'the keyboard',
      DESKTOP,
      async () => {
        await day(0).focus();
        for (const key of ['ArrowDown', 'Enter', 'ArrowRight', 'ArrowRight', 'Enter'])
          await page.keyboard.press(key);
      },
    ],
  ])('an override is chosen by %s', async (_how, viewport, choose) => {
    await page.setViewportSize(viewport);
    await choose();
    await page.getByLabel('Who takes over').and(page.locator(':focus')).waitFor();
    await button('Save override').click();
    await page.getByText('Override by Ben').waitFor();
    const { body } = await api.call<{ data: OnCallResource[] }>('GET', '/v1/on-call');
    expect(body.data[0]?.overrides).toMatchObject([
      { from: `${dateIn(7)}T09:00:00.000Z`, until: `${dateIn(10)}T09:00:00.000Z` },
    ]);
    expect(await day(8).getAttribute('aria-label')).toMatch(/: Ben \(override\)$/);
    await button('Remove override').click();
    await confirmReview(page);
    await button('Remove override').waitFor({ state: 'detached' });
    // The browser logs the review, which is asked for before and after the answer.
    const logged = expect.stringMatching(/status of 409 .*\/overrides\//);
    expect(errors.splice(0)).toEqual([logged, logged]);
  });

  test('a link opens the form of an override, with the focus', async () => {
    await page.goto('/on-call?do=override');
    await page.getByLabel('Who takes over').and(page.locator(':focus')).waitFor();
    await review(page, 'responding-override');
  });

  async function command(text: string, option: string): Promise<void> {
    await page.getByRole('button', { name: /^Search/ }).click();
    await page.getByRole('combobox', { name: 'Command' }).fill(text);
    await page.getByRole('option', { name: option }).click();
  }

  test('the palette opens the form of an override, and acknowledges another tool’s alert', async () => {
    const source = await api.call<SourceResource>('PUT', '/v1/sources/hosts', {
      id: 'hosts',
      type: 'alertmanager',
    });
    const alerts = [
      { status: 'firing', labels: { job: 'db' }, annotations: { summary: 'Disk of db is full' } },
    ];
    await api.call('POST', new URL(source.body.address!.url).pathname, { alerts });
    await page.goto('/warnings');
    await link('Disk of db is full').waitFor();
    await command('ack', 'Acknowledge Disk of db is full');
    await page.getByText('Acknowledged by Ben').waitFor();
    await link('Disk of db is full').click();
    await page.getByRole('region', { name: 'Details' }).getByText('Ben', { exact: true }).waitFor();
    await command('override', 'Add override');
    await page.getByLabel('Who takes over').and(page.locator(':focus')).waitFor();
  });

  let incident = '';

  test('one button breaks the shop, and its incident says once what happened', async () => {
    await page.goto('/');
    await expectInFirstScreen(page, [button('Break the shop')]);
    await button('Break the shop').click();
    await page.waitForURL(/\/incidents\/[\w-]+$/);
    incident = page.url();
    const steps = page.getByRole('list', { name: 'Steps since' }).getByRole('listitem');
    // Which of the demo's two monitors pages for both is a race.
    for (const name of [/^Notified(?:[+−]|covered)/, /^Evidence sealed\+/])
      await steps.filter({ hasText: name }).waitFor();
    await button('Acknowledge all 2').click();
    await page.getByText('Not needed: acknowledged').waitFor();
    for (const viewport of [PHONE, DESKTOP]) {
      await page.setViewportSize(viewport);
      await expectInFirstScreen(page, [
        page.locator('.incident-head').getByText('Ben', { exact: true }),
        page.getByRole('region', { name: 'Cause' }).getByText('broken on purpose').first(),
        steps.filter({ hasText: /^Acknowledged\+/ }),
      ]);
    }
    const text = await page.getByRole('main').innerText();
    expect(text.match(/broken on purpose|Service Unavailable|`|@example/g)).toEqual([
      'Service Unavailable',
      'broken on purpose',
    ]);
    const times = await page.locator('.timeline time').all();
    const instants = await Promise.all(times.map((one) => one.getAttribute('datetime')));
    expect(instants).toEqual(instants.toSorted());
    await review(page, 'responding-incident');
  });

  test('the alert’s runbook reads on a phone, and its steps are buttons of the console', async () => {
    const id = incident.split('/').at(-1) ?? '';
    const sent = await until('a runbook', () =>
      /http:[^"\s]+\/runbooks\/incident\.down\.md\?incident=[\w-]+&monitor=demo-[a-z]+/.exec(
        JSON.stringify(receiver.received),
      ),
    );
    expect(await (await fetch(sent[0])).text()).toMatch(/^# `incident.down`/);
    // Which of the demo's two monitors leads the alert is a race.
    const runbook = `/runbooks/incident.down.md?incident=${id}&monitor=demo-shop`;
    await page.setViewportSize(PHONE);
    await page.goto(runbook);
    await expectInFirstScreen(page, ['Open incident', 'Run check', 'Acknowledge…'].map(link));
    expect(
      await page.evaluate(`document.fonts.load('1em Inter').then(({ length }) => length)`),
    ).toBe(1);
    await review(page, 'responding-runbook');
    await link('Run check').click();
    await page.locator('.check-result .outcome.tone-down').waitFor();
    await page.goto(runbook);
    await link('Open incident').click();
    await page.waitForURL(incident);
  });

  test('the tour leads on to the proof, and restores the shop', async () => {
    await link('Verify the evidence').click();
    await page.locator('.checks li.pass').first().waitFor({ state: 'attached' });
    await page.getByText('The file is intact').waitFor();
    await review(page, 'responding-proof');
    await button('Restore the shop').click();
    await page.getByText('The shop is back').waitFor();
    await page.getByRole('heading', { name: / was down for / }).waitFor();
  });

  test('one button breaks the shop for one region, which is a warning', async () => {
    await page.goto('/');
    const breaks = page.getByRole('button', { name: /^Break it for / });
    const region = (await breaks.innerText()).replace('Break it for ', '');
    await review(page, 'responding-tour');
    await breaks.click();
    await link('Show the regions').waitFor();
    await page.getByText(`fails from ${region}`).first().waitFor();
    await review(page, 'responding-one-region');
    await button('Restore the shop').click();
    await button('Break the shop').waitFor();
  });

  test('a sign-in behind a proxy that replaces the host names both addresses and the setting', async () => {
    const upstream = new URL(stack.url);
    const proxy = createServer((asked, answer) => {
      const { method, url: path } = asked;
      const options = { method, path, headers: { ...asked.headers, host: upstream.host } };
      const passed = request(upstream, options, (response) =>
        response.pipe(answer.writeHead(response.statusCode!, response.headers)),
      );
      asked.pipe(passed).on('error', () => answer.destroy());
    });
    const port = await freePort();
    await once(proxy.listen(port, '127.0.0.1'), 'listening');
    const visitor = await browser.newPage();
    onTestFinished(() => visitor.close().then(() => void proxy.close()));
    const { code } = (await api.call<{ code: string }>('POST', '/v1/session/codes')).body;
    await visitor.goto(`http://127.0.0.1:${port}/#sign-in=${code}`);
    expect(await visitor.getByRole('alert').innerText()).toContain(
      `opened http://127.0.0.1:${port}, but the server expects ${stack.url}. Set TM_PUBLIC_URL`,
    );
  });
});
