/** A container's command as a NAS runs it: under a user id without a name, with a folder that somebody opens to all. */
// @module-tag scenario
// @module-tag soak
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { chown, mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { because, testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { succeed, trustmonitor } from '../support/installed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { startTarget } from '../support/target.ts';

const chromium = findChromium();
const hasWrapper = globSync('/usr/lib/*/libnss_wrapper.so').length > 0;
const isUnable = chromium === null || process.getuid?.() !== 0 || !hasWrapper;

describe.skipIf(because('it needs root, chromium and libnss-wrapper', isUnable))(
  'as user 1026',
  async () => {
    if (chromium === null || isUnable) return;
    const folder = await mkdtemp(join(tmpdir(), 'tm-nas-'));
    await chown(folder, 1026, 100);
    const data = join(folder, 'data');
    const env = {
      TM_DATA_DIR: data,
      TM_CACHE_DIR: join(folder, 'cache'),
      TM_HTTP_ADDR: `127.0.0.1:${await freePort()}`,
      TM_NATS_SERVER: await testNatsBinary(),
    };
    const asUser = ['setpriv', '--reuid=1026', '--regid=100', '--clear-groups'];
    let up: TestProcess | undefined;
    async function start(): Promise<string> {
      await up?.end('SIGTERM');
      const started = (up = new TestProcess('up', CLI, env, ['up', '--no-demo'], asUser));
      await until('the start', () => !started.isRunning || started.log.includes('is running'));
      return started.log;
    }
    afterAll(async () => {
      await up?.end('SIGTERM');
      await rm(folder, { recursive: true, force: true });
    });

    test('it starts, and at once again after chmod -R 777', async () => {
      expect(await start()).toMatch(/is running[^]*Set-up +Not finished/);
      execFileSync('chmod', ['-R', '777', folder]);
      expect(await start()).toMatch(/other users could read admin\.token[^]*is running/);
      expect((await stat(join(data, 'keys/root.key'))).mode & 0o77).toBe(0);
    });

    test('a backup is the first process that the kernel would kill', async () => {
      const backup = new TestProcess('backup', CLI, env, ['server', 'backup'], asUser);
      const score = () => readFile(`/proc/${backup.pid}/oom_score_adj`, 'utf8');
      await expect.poll(score, { interval: 10 }).toBe('1000\n');
      await until('its end', () => !backup.isRunning);
      expect(backup.log).toContain('and read it back');
    });

    test('the console asks for both steps, and its file opens the backup', async () => {
      const [heartbeat, browser] = await Promise.all([startTarget(), startChromium(chromium)]);
      await using closing = new AsyncDisposableStack();
      closing.defer(() => heartbeat.close());
      closing.defer(() => browser.close());
      const page = await browser.newPage({ viewport: DESKTOP });
      const click = (name: string) => page.getByRole('button', { name }).click();
      await page.goto((await succeed(['console'], env)).stdout.toString().trim());
      await page.getByRole('link', { name: 'Finish set-up' }).waitFor();
      await review(page, 'recovery-asked');
      await page.getByRole('link', { name: 'Finish set-up' }).click();
      const downloading = page.waitForEvent('download');
      await click('Download recovery file');
      const file = join(folder, 'recovery.txt');
      await (await downloading).saveAs(file);
      await review(page, 'recovery-steps');

      const input = page.getByLabel('Recovery file', { exact: true }).and(page.locator('input'));
      await input.setInputFiles(join(data, 'root.json'));
      await click('Confirm recovery file');
      await page.getByText('root.json is not a recovery file').waitFor();
      await input.setInputFiles(file);
      await click('Confirm recovery file');
      await page.getByText('Confirmed on').waitFor();
      expect((await trustmonitor(['recovery'], env)).code).toBe(1);
      await page.getByLabel('Dead man’s switch').fill(heartbeat.url);
      await click('Save switch');
      await page.getByText('Set-up is finished.').waitFor();
      await review(page, 'recovery-finished');
      await succeed(['recovery'], env);

      const restore = ['server', 'restore', join(data, 'backups'), '--key', file];
      const { said } = await succeed([...restore, '--data', join(folder, 'restored')]);
      expect(said).toContain('Restored.');
    });
  },
);
