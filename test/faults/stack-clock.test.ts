/** Under `up`, every process has the server's clock, so no other clock can correct it. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { join, resolve } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { canShiftClocks, shiftedMachines } from '../support/shifted-clock.ts';
import { startStack } from '../support/stack.ts';
import { HOUR_MS, YEAR_MS } from './support/clock-world.ts';
import { ApiClient } from '../support/api-client.ts';
import { readFile } from 'node:fs/promises';

describe.skipIf(because('needs Linux and gcc', !canShiftClocks))('a stack', async () => {
  if (!canShiftClocks) return;
  const server = shiftedMachines()('server');
  const stack = await startStack('clock', CLI, server.env);
  let running = stack.process;
  afterAll(async () => {
    await running.end('SIGINT');
    await stack.end();
  });

  /** Resolves when a round is decided at about `atMs`. */
  async function restart(offsetMs: number, isBoot: boolean, atMs: () => number): Promise<void> {
    await running.end('SIGINT');
    server.step(offsetMs);
    if (isBoot) server.reboot();
    const sinceMs = atMs();
    const env = {
      ...server.env,
      TM_DATA_DIR: stack.at('stack'),
      TM_CACHE_DIR: join(resolve(import.meta.dirname, '../..'), '.cache'),
      TM_HTTP_ADDR: new URL(stack.url).host,
    };
    running = new TestProcess('up', CLI, env, ['up']);
    await until(
      'the start',
      () => running.log.includes('first verdict') || !running.isRunning || null,
    );
    expect(running.log).toContain('version 1, as before');
    const token = await readFile(stack.at('stack', 'admin.token'), 'utf8');
    const api = new ApiClient(stack.url, token.trim());
    await until(`a verdict\n${running.log}`, async () => {
      const { verdict, lastRoundAt } = await api.monitor('demo-shop');
      const laterMs = Date.parse(lastRoundAt ?? '') - sinceMs;
      return (verdict === 'up' && laterMs > 0 && laterMs < HOUR_MS / 4) || null;
    });
  }

  test('keeps its time through a restart an hour back', () => restart(-HOUR_MS, false, Date.now));

  test('renews no key after a boot in the wrong year, and recovers at the next', async () => {
    await restart(8 * YEAR_MS, true, () => Date.now() + 8 * YEAR_MS);
    await restart(0, true, Date.now);
  });
});
