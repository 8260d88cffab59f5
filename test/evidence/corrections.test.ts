/** Mistakes are corrected in the console and on the command line, and the previous release accepts what is signed. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { HOUR_MS, formatTimestamp } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { THREE, testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { runOutage, visitorOf } from '../../packages/coordinator/test/support/visitor.ts';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { CLI } from '../support/program.ts';
import { confirmReview } from '../support/review.ts';

const executablePath = findChromium();

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  'corrections',
  async () => {
    if (executablePath === null) return;
    const released = releasedProgram();
    const network = await testNetwork(THREE, { hasLog: true });
    const httpPort = await freePort();
    await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
    const { api, keys } = network;
    const { write, publish, visit } = visitorOf(network);
    const browser = await startChromium(executablePath);
    afterAll(() => browser.close());
    const page = await browser.newPage({ baseURL: api.url });
    const token = await network.token();
    await page.request.post('/v1/session', {
      headers: { 'x-trustmonitor-console': '1' },
      data: { token },
    });
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();

    async function run(cli: string, ...args: string[]): Promise<string> {
      const env = { TM_URL: api.url, TM_TOKEN: token };
      const { stdout, stderr } = await promisify(execFile)(process.execPath, [cli, ...args], {
        env,
      });
      return stdout + stderr;
    }

    async function save(name: string, path: string): Promise<string> {
      const text = await until(path, async () => {
        const answer = await api.call('GET', path);
        return answer.status === 200 && answer.text;
      });
      await writeFile(join(keys.folder, name), text);
      return join(keys.folder, name);
    }

    test.skipIf(because(NOT_BUILT, released === null))(
      'verify and audit in both releases',
      async () => {
        await network.watch('cart');
        const from = formatTimestamp(Date.now());
        const id = await runOutage(network, 'cart');
        await run(CLI, 'incidents', 'mark', id, '--as', 'planned-work', '--reason', 'New disks');
        const to = formatTimestamp(Date.now());
        const report = await save('report.json', `/v1/monitors/cart/report?from=${from}&to=${to}`);
        await run(CLI, 'incidents', 'unmark', id, '--reason', 'Nobody knew');
        const evidence = await save('incident.json', `/v1/incidents/${id}/evidence`);
        const root = ['--root', keys.rootFile];
        expect(await run(CLI, 'verify', report, evidence, ...root)).toMatch(
          /As corrected\W+100.0000 %.*planned work: New disks.*Votes.*correction undone: Nobody knew/s,
        );
        expect(await run(released!.cli, 'verify', report, evidence, ...root)).toContain(
          'PASSED: 2 signed files',
        );
        for (const cli of [CLI, released!.cli])
          expect(await run(cli, 'log', 'audit', '--report', report, ...root)).toContain('AGREES');
      },
    );

    test('in the console, with a clock that is two hours ahead', async () => {
      await page.clock.setSystemTime(Date.now() + 2 * HOUR_MS);
      await network.watch('portal', { name: 'Portal', url: 'https://192.0.2.7/' });
      const id = await runOutage(network, 'portal');
      await write('POST', '/v1/status-updates', { incident: id, text: 'Wrong place' });
      await publish({
        groups: [{ name: 'All', select: {}, components: [{ id: 'help', name: 'Help' }] }],
      });
      await page.goto(`/incidents/${id}`);
      await press('Withdraw update');
      await confirmReview(page);
      await page.getByText('No status updates.').waitFor();
      await press('More actions');
      await press('Correct outage');
      await page.getByLabel('Reason').fill('A mistyped URL');
      await press('Mark as false alarm');
      await page.getByRole('button', { name: 'Undo correction' }).waitFor();
      await page.goto('/?q=192.0.2.7');
      await page.locator('[data-monitor=portal]').getByText('corrected').waitFor();

      await network.watch('old');
      const gone = await runOutage(network, 'old');
      await write('DELETE', '/v1/monitors/old');
      expect(await run(CLI, 'status-pages', 'show', 'shop')).toContain(
        'only its past, with 1 incident',
      );
      await page.goto('/status-pages/shop');
      await page.locator('summary', { hasText: 'Portal' }).click();
      await page.getByLabel('Text below Portal').fill('Your account');
      await page.getByLabel('Link of Portal').fill('https://shop.example/');
      await press('Withdraw history');
      await confirmReview(page);
      await press('Save page');
      await until('the description', async () => (await visit()).text.includes('Your account'));
      await until(
        'the withdrawal',
        async () => (await visit(`incidents/${gone}.html`)).status === 404,
      );

      const [from, end] = [formatTimestamp(Date.now()), formatTimestamp(Date.now() + HOUR_MS)];
      await write('POST', '/v1/maintenance', {
        id: 'disks',
        selector: {},
        reason: 'New disks',
        from,
        until: end,
      });
      await network.trigger('portal', 'down');
      expect(await run(CLI, 'maintenance', 'extend', 'disks', '--by', '1h', '--dry-run')).toContain(
        'counts as downtime for portal',
      );
      await page.goto('/maintenance');
      await page.getByRole('link', { name: 'Extend' }).click();
      await page.getByText('counts as downtime for Portal until').waitFor();
      await press('Extend maintenance');
      await expect
        .poll(async () => (await api.monitor('portal')).inMaintenance?.until)
        .toBe(formatTimestamp(Date.parse(end) + HOUR_MS / 2));
    });
  },
);
