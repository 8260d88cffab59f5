/** The evidence of each release verifies today. */
// @module-tag main
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { RootFile } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { verifyAny } from '../../packages/evidence/test/fixture/failed.ts';
import { isBefore, locateRecorded, VERSIONS } from './recorded.ts';

const run = promisify(execFile);

test.each(VERSIONS)('an incident of %s verifies, with its grade', async (version) => {
  const archive = locateRecorded(version, 'stack.tar.gz');
  const names = (await run('tar', ['-tzf', archive])).stdout.split('\n');
  const name = names.find((one) => one.endsWith('root.json'))!;
  const root = JSON.parse((await run('tar', ['-xzOf', archive, name])).stdout) as RootFile;
  const bytes = await readFile(locateRecorded(version, 'incident.bundle.json'));
  const { checks, grade } = verifyAny(bytes, root, { nowMs: Date.now() });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  // New networks are strict since 0.3.0.
  expect(grade?.level).toBe(isBefore(version, '0.3.0') ? 1 : 2);
});
