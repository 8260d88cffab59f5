import { expect, onTestFinished, test, vi } from 'vitest';
import { lockFolder } from '../../../../cli-base/src/data-folder/lock.ts';
import { pathsOf } from '../../../../cli-base/src/data-folder/paths.ts';
import { CapturedStream, scratchFolder, tm } from '../../support/harness.ts';

test.each(['console', 'log continue'])('`%s` waits until a start has ended', async (command) => {
  const data = await scratchFolder();
  const unlock = await lockFolder(pathsOf(data));
  const write = vi.spyOn(CapturedStream.prototype, 'write');
  onTestFinished(() => write.mockRestore());
  const running = tm([...command.split(' '), '--data', data]);
  await expect.poll(() => write.mock.calls.length, { timeout: 120_000 }).toBeGreaterThan(0);
  await unlock();
  expect((await running).stderr).toMatch(/^Waiting for TrustMonitor to start[^]*no stack runs/);
});
