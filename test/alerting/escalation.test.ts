/** In a real browser: a rotation gets hours, an escalation repeats, and an incident is escalated by hand. */
// @module-tag scenario
// @module-tag soak
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import type { UserLink } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { unfold } from '../support/first-sight.ts';
import { startNetwork } from '../support/network.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { startTarget } from '../support/target.ts';

const chromium = findChromium();
const PEOPLE = ['ada@example.com', 'ben@example.com'];

describe.skipIf(because('it needs chromium', chromium === null))('escalation', async () => {
  if (chromium === null) return;
  const { api } = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });
  const pages: { path: string; body: string }[] = [];
  const phones = createServer((request, response) => {
    void text(request).then((body) => {
      pages.push({ path: request.url ?? '', body });
      response.end();
    });
  });
  const port = await freePort();
  await once(phones.listen(port, '127.0.0.1'), 'listening');
  const [target, browser] = [await startTarget(), await startChromium(chromium)];
  afterAll(async () => {
    await browser.close();
    await target.close();
    phones.close();
  });
  const context = await browser.newContext({ baseURL: api.url, viewport: DESKTOP });
  const page = await context.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));

  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
  const shows = (words: string) => page.getByText(words).first().waitFor();
  const paged = (who: string) =>
    pages.find(({ path, body }) => path === `/${who}` && body.includes('"id":"search"'));

  test('an escalation repeats, and its next step is paged by hand', async () => {
    const links: string[] = [];
    for (const name of ['Ada', 'Ben']) {
      const invitation = { email: `${name}@example.com`, name, roles: [{ role: 'admin' }] };
      links.push((await api.call<UserLink>('POST', '/v1/users', invitation)).body.url);
    }
    const start = new Date(Date.now() - 3_600_000).toISOString().slice(0, 16);
    const applied = await api.call('POST', '/v1/apply', {
      monitors: [{ name: 'Search', url: target.url, interval: '5s' }],
      personalChannels: PEOPLE.map((person) => {
        const id = person.slice(0, 3);
        const channel = { id, type: 'webhook', url: `http://127.0.0.1:${port}/${id}` };
        return { id, person, by: 'channel', channel };
      }),
    });
    expect(applied.status).toBe(200);
    const rotation = { id: 'primary', timezone: 'UTC', people: PEOPLE, start };
    await api.call('PUT', '/v1/rotations/primary', rotation);
    await api.call('PUT', '/v1/routing', {
      notify: ['rotation:primary'],
      escalate: [{ after: '10m', notify: ['rotation:primary/next'] }],
    });
    const data = { link: links[0]?.split('#join=')[1], password: 'a long enough password' };
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    expect((await page.request.post('/v1/session/join', { data, headers })).status()).toBe(201);
    target.fail('all');

    await page.goto('/on-call');
    await press('Edit escalation');
    await unfold(page, 'Repeat');
    await page.getByLabel('Start again unless acknowledged').selectOption('2');
    await shows('again after 20 min');
    await review(page, 'escalation-repeat');
    await press('Save changes');
    await shows('Repeats 2 times, 10 min after the last step.');

    await until('the first page', () => paged('ada'));
    expect(paged('ben')).toBeUndefined();
    await page.goto(`/incidents/${(await api.incidents('search')).data[0]?.id}`);
    await press('Escalate');
    await shows('Escalated to Ben.');
    await until('the page of the second step', () => paged('ben'));
    expect(faults).toEqual([]);
  });

  test('a rotation gets hours, after a question about the others', async () => {
    await page.goto('/on-call');
    await press('Edit rotation');
    await unfold(page, 'Hours');
    await press('Add hours');
    await page.getByLabel('To', { exact: true }).fill('06:00');
    await page.getByLabel('Fri', { exact: true }).uncheck();
    await review(page, 'escalation-hours');
    await press('Save changes');
    await shows('pages nobody outside the rotations’ hours');
    await press('Change anyway');
    await page.getByRole('button', { name: 'Add hours' }).waitFor({ state: 'detached' });
    expect((await api.call('GET', '/v1/rotations/primary')).body).toMatchObject({
      hours: [{ days: ['mon', 'tue', 'wed', 'thu'], from: '09:00', to: '06:00' }],
    });
    expect(faults).toEqual([]);
  });
});
