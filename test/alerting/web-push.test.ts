// @module-tag scenario
// @module-tag soak
/// <reference lib="dom" />
/**
 * Web push in a real browser under the console's security policy: the button, the service worker
 * and the notification. Push services need the internet, so the subscription is stubbed and
 * Chromium's debugger delivers the message.
 */
import type { Browser, CDPSession, Page } from 'playwright-core';
import Fastify, { type FastifyInstance } from 'fastify';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { consoleRoutes } from '../../packages/coordinator/src/api/routes/console/routes.ts';
import { findChromium, startChromium } from '../support/chromium.ts';

const executablePath = findChromium({ fullBrowser: true });
const KEYS = { p256dh: 'B'.repeat(87), auth: 'C'.repeat(22) };
const ENDPOINT = 'https://push.example/one';
const PUBLIC_KEY = 'D'.repeat(87);

const COUNT_DISPLAYED = `{
  const show = registration.showNotification.bind(registration);
  self.displayed = 0;
  registration.showNotification = (...args) => show(...args).then(() => { self.displayed += 1; });
  undefined;
}`;

describe('a browser', () => {
  if (executablePath === null) {
    test('is notified', (context) => context.skip('there is no chromium here'));
    return;
  }
  let app: FastifyInstance;
  let browser: Browser;
  let page: Page;
  let debug: CDPSession;
  let made: unknown = null;

  beforeAll(async () => {
    app = Fastify();
    consoleRoutes(app);
    const session = { name: 'admin', scopes: ['admin'], expiresAt: null };
    app.get('/v1/session', () => session);
    app.get('/v1/channels', () => ({ data: [], nextCursor: null }));
    app.get('/v1/web-push/key', () => ({ publicKey: PUBLIC_KEY }));
    app.post('/v1/channels', ({ body }) => (made = body));
    const origin = await app.listen({ port: 0, host: 'localhost' });
    browser = await startChromium(executablePath);
    const context = await browser.newContext({ baseURL: origin, permissions: ['notifications'] });
    await context.addInitScript(
      ([endpoint, keys]) => {
        PushManager.prototype.getSubscription = () => Promise.resolve(null);
        PushManager.prototype.subscribe = (options) => {
          document.title = options?.applicationServerKey as string;
          return Promise.resolve({
            toJSON: () => ({ endpoint, keys }),
          } as Partial<PushSubscription> as PushSubscription);
        };
      },
      [ENDPOINT, KEYS] as const,
    );
    page = await context.newPage();
    debug = await context.newCDPSession(page);
  });
  afterAll(async () => {
    await browser.close();
    await app.close();
  });

  test('subscribes on a button click and shows pushed notifications', async () => {
    const registered = new Promise<string>((done) => {
      debug.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
        for (const { registrationId } of registrations) done(registrationId);
      });
    });
    await debug.send('ServiceWorker.enable');
    await page.goto('/notifications');
    const { origin } = new URL(page.url());
    await page.getByRole('button', { name: 'Notify this browser' }).click();
    await expect
      .poll(() => made)
      .toMatchObject({
        type: 'webpush',
        site: origin,
        url: ENDPOINT,
        ...KEYS,
      });
    expect(await page.title()).toBe(PUBLIC_KEY);

    const registrationId = await registered;
    // Chromium drops a notification from its list if that is read while it is being displayed.
    const context = page.context();
    const worker = context.serviceWorkers()[0] ?? (await context.waitForEvent('serviceworker'));
    await worker.evaluate(COUNT_DISPLAYED);
    let pushes = 0;
    const push = async (data: object) => {
      const message = { origin, registrationId, data: JSON.stringify(data) };
      await debug.send('ServiceWorker.deliverPushMessage', message);
      pushes += 1;
      await expect.poll(() => worker.evaluate('self.displayed')).toBe(pushes);
    };
    const shown = () =>
      page.evaluate(async () => {
        const { active } = await navigator.serviceWorker.ready;
        const notifications = await (await navigator.serviceWorker.ready).getNotifications();
        return [active?.state, ...notifications.map(({ title, body }) => `${title}: ${body}`)];
      });
    await expect.poll(async () => (await shown())[0]).toBe('activated');
    const alert = { tag: 'one', url: '/incidents/1', body: 'HTTP 500' };
    await push({ ...alert, title: 'Shop is down' });
    await expect.poll(shown).toEqual(['activated', 'Shop is down: HTTP 500']);
    await push({ ...alert, title: 'Shop is up again', body: '' });
    await expect.poll(shown).toEqual(['activated', 'Shop is up again: ']);
  });
});
