/** Evidence of each release verifies today, and the released verifier asks for an update where a file is newer. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import type { RootFile } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { verifyAny } from '../../packages/evidence/test/fixture/failed.ts';
import { honest, joinedWorld, vouch } from '../../packages/evidence/test/fixture/history.ts';
import { T0 } from '../../packages/evidence/test/fixture/network.ts';
import { isBefore, NOT_IN_CLONE, VERSIONS, releasedProgram } from './program.ts';

const run = promisify(execFile);
const released = await releasedProgram('0.2.0');

test.each(VERSIONS)('an incident of %s verifies, with its grade', async (version) => {
  const folder = join(import.meta.dirname, 'data', version);
  const archive = join(folder, 'stack.tar.gz');
  const names = (await run('tar', ['-tzf', archive])).stdout.split('\n');
  const name = names.find((one) => one.endsWith('root.json'))!;
  const root = JSON.parse((await run('tar', ['-xzOf', archive, name])).stdout) as RootFile;
  const bytes = await readFile(join(folder, 'incident.bundle.json'));
  const { checks, grade } = verifyAny(bytes, root, { nowMs: Date.now() });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  // New networks are strict since 0.3.0.
  expect(grade?.level).toBe(isBefore(version, '0.3.0') ? 1 : 2);
});

test.skipIf(because(NOT_IN_CLONE, released === null)).each(['bundle', 'report'] as const)(
  'the verifier of 0.2.0 says that it is too old for a %s of a strict network',
  async (kind) => {
    const folder = await mkdtemp(join(tmpdir(), 'tm-verifiers-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const world = joinedWorld('new');
    const [file, rootFile] = [join(folder, 'file.json'), join(folder, 'root.json')];
    await writeFile(rootFile, JSON.stringify(vouch(world, T0 - 3_600_000)));
    await writeFile(file, honest(world, kind));
    await expect(
      run(process.execPath, [released!.cli, 'verify', file, '--root', rootFile]),
    ).rejects.toMatchObject({
      stderr: expect.stringContaining('format 5, this verifier reads up to 4: update it') as string,
    });
  },
);
