/** Every surface during planned work, and when it overruns. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { formatTimestamp, type History, type UptimeOverview } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { openSecretBox } from '../../packages/coordinator/src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { openPageUpdates } from '../../packages/coordinator/test/support/page-updates.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { startReceiver } from '../../packages/coordinator/test/support/receiver.ts';
import { startSmtp } from '../../packages/coordinator/test/support/smtp.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { CLI } from '../support/program.ts';

const executablePath = findChromium();

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  'planned work',
  async () => {
    if (executablePath === null) return;
    const network = await testNetwork();
    const httpPort = await freePort();
    await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
    const { api } = network;
    const [smtp, receiver] = [await startSmtp(), await startReceiver()];
    const database = await openDatabase({ url: network.config.databaseUrl });
    const browser = await startChromium(executablePath);
    afterAll(() =>
      Promise.all([browser.close(), smtp.close(), receiver.close(), database.close()]),
    );
    const page = await browser.newPage({ baseURL: api.url });
    const token = await network.token();
    // Without the two minutes that messages wait for corrections.
    const updates = openPageUpdates({
      database,
      secretBox: await openSecretBox(network.config.secretKeyFile),
      clock: Date.now,
      log: network.log(),
      publicUrl: api.url,
      subscriberNetworks: [],
      settleMs: 0,
    });

    async function write(method: string, path: string, body?: object): Promise<void> {
      const { status, text } = await api.call(method, path, { body });
      expect(status, text).toBeLessThan(300);
    }

    let renders = 0;
    async function readSurfaces() {
      // A changed page is rendered again at once.
      await write('PUT', '/v1/status-pages/shop', {
        id: 'shop',
        title: 'Shop',
        footer: `Version ${(renders += 1)}`,
        groups: [{ name: 'All', select: {} }],
        updates: { channel: 'mail' },
      });
      const visit = async (path: string) => (await fetch(`${api.url}/status/shop/${path}`)).text();
      const env = { TM_URL: api.url, TM_TOKEN: token };
      await network.stored();
      await updates.sendDue();
      return {
        incident: (await api.incidents('search')).data[0]!,
        row: (await api.get<UptimeOverview>('/v1/uptime')).data[0]!,
        index: await visit(''),
        feed: await visit('feed.atom'),
        badge: await visit('badge.json'),
        summary: JSON.parse(await visit('api/v2/summary.json')) as object,
        list: (await promisify(execFile)(process.execPath, [CLI, 'incidents'], { env })).stdout,
      };
    }
    const readMail = () => smtp.mails.map(({ text }) => text.replaceAll('=\r\n', '')).join('\n');
    const findAlert = () =>
      receiver.messages.find(({ body }) => body['type'] === 'incident.opened');
    const heading = page.getByRole('heading', { level: 1 });

    test('is maintenance everywhere, until it overruns', async () => {
      await write('POST', '/v1/channels', smtp.channel);
      await write('POST', '/v1/channels', { id: 'ops', type: 'webhook', url: receiver.url });
      network.voteAll('search', 'up');
      await api.create('search', { name: 'Search', alerts: [{ notify: 'ops' }] });
      await api.verdict('search', 'up');
      await readSurfaces();
      await network.sql.rows(
        `insert into status_page_subscriber (secret, page, address, confirmed_at, sent_until)
       values ('ada', 'shop', 'ada@example.com', now(), now())`,
      );
      const [from, to] = [formatTimestamp(Date.now()), formatTimestamp(Date.now() + 3_600_000)];
      await write('POST', '/v1/maintenance', {
        id: 'disks',
        selector: {},
        reason: 'New disks',
        from,
        until: to,
      });
      const announcedAt = formatTimestamp(Date.now());
      await until(
        'a check in the window',
        async () => (await api.rounds('search')).data[0]!.openedAt > announcedAt || null,
      );
      network.voteAll('search', 'down');
      await api.incidentOf('search', 'open');

      const planned = await readSurfaces();
      expect(planned).toMatchObject({
        incident: { planned: true, maintenance: { window: 'disks' } },
        row: { planned: true, downMs: 0 },
        summary: { status: { indicator: 'maintenance' }, incidents: [] },
      });
      expect(planned.incident.beganAt < planned.incident.openedAt).toBe(true);
      expect(planned.index).toContain('Maintenance is under way');
      expect(planned.badge).toContain('maintenance');
      expect(planned.list).toContain('open: maintenance');
      expect(readMail()).toContain('The maintenance has begun.');
      expect(planned.index + planned.feed + readMail()).not.toMatch(/(?:is|been) down|Ongoing/);
      expect(findAlert()).toBeUndefined();
      const { buckets } = await api.get<History>(`/v1/monitors/search/history?from=${from}`);
      expect(buckets.some(({ quorum }) => (quorum?.excludedTimeMs?.down ?? 0) > 0)).toBe(true);
      await page.goto('/');
      await page.request.post('/v1/session', {
        headers: { 'x-trustmonitor-console': '1' },
        data: { token },
      });
      await page.goto('/');
      await expect.poll(() => heading.textContent()).toContain('1 monitor in maintenance');
      expect(await page.getByRole('button', { name: 'Acknowledge' }).count()).toBe(0);

      await write('POST', '/v1/maintenance/disks/end');
      const alert = await until('the alert', () => findAlert() ?? null);
      const overrun = await readSurfaces();
      const { beganAt, maintenance, openedAt } = overrun.incident;
      expect(beganAt).toBe(maintenance?.until);
      expect(alert.body).toMatchObject({ beganAt, since: openedAt, maintenance: 'New disks' });
      expect(overrun).toMatchObject({
        incident: { planned: false },
        summary: { status: { indicator: 'critical' }, incidents: [{ started_at: beganAt }] },
      });
      expect(overrun.row.planned).toBeUndefined();
      expect(overrun.index).toContain(`since <time datetime="${beganAt}">`);
      expect(JSON.stringify(overrun.summary) + overrun.feed).not.toContain(openedAt);
      expect(overrun.feed).toContain('Search is down');
      expect(overrun.list).toContain('open: down');
      expect(readMail()).toMatch(/Search has been down since .* longer than planned/s);
      await page.reload();
      await expect.poll(() => heading.textContent()).toContain('1 monitor down');
    });
  },
);
