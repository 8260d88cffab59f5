// @module-tag scenario
/** Pastes the README's tour into a shell, as one block. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { shell } from './tutorial.ts';

test('the README verifies evidence, calls the API, and adds a region that keeps the grade', async ({
  skip,
}) => {
  const env = { PATH: process.env['PATH'] ?? '' };
  if (
    !(await shell('command -v curl && command -v jq && command -v bash', { folder: '.', env })).ok
  )
    skip('curl, jq or bash is missing');
  const stack = await startStack('readme');
  onTestFinished(() => stack.end());
  await mkdir(stack.at('bin'));
  await symlink(CLI, stack.at('bin/trustmonitor.js'));
  await symlink(stack.at('stack'), stack.at('.trustmonitor'));
  const readme = await readFile(new URL('../../README.md', import.meta.url), 'utf8');
  const [, block = '', end = ''] =
    /## One-minute tour.*?```sh\n(.*?)```\s+It ends with `(.*?)`/s.exec(readme)!;

  const script = `exec > said 2>&1\n${block.replaceAll('http://127.0.0.1:7070', stack.url)}`;
  const pasted = spawn('bash', ['-eo', 'pipefail', '-c', script], {
    cwd: stack.at(),
    env,
    detached: true,
    stdio: 'ignore',
  });
  const [code] = (await once(pasted, 'exit')) as [number];
  onTestFinished(() => {
    // The agent is still in the shell's process group.
    process.kill(-pasted.pid!, 'SIGKILL');
  });
  const said = await readFile(stack.at('said'), 'utf8');
  expect(code, said).toBe(0);
  expect(said).toMatch(/Grade 2 of 3[^]*HTTP 503 Service Unavailable/);
  expect(said).not.toMatch(/"level":|step is left/);
  expect(said.trim().split('\n').at(-1)).toBe(`${end}.`);

  const token = await readFile(stack.at('stack/admin.token'), 'utf8');
  const api = new ApiClient(stack.url, token.trim());
  await until('a vote from the new region', async () =>
    (await api.rounds('demo-shop')).data
      .flatMap(({ votes }) => votes)
      .some(({ region, vote }) => region === 'sa-east' && vote === 'up'),
  );
  await until('the recovery', async () => (await api.incidents('demo-shop')).data[0]?.resolvedAt);
  const again = await shell(block.split('\n\n')[0]!, { folder: stack.at(), env });
  expect(again.output).toContain('Grade 2 of 3');
  expect(again.output).not.toContain('keys vouch');
});
