// @module-tag scenario
/** Pastes the README's tour into a shell, as one block, and then the line that undoes it. */
import { spawn, spawnSync } from 'node:child_process';

import { existsSync } from 'node:fs';
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { shell } from './tutorial.ts';

test('the README verifies evidence, calls the API, and adds and removes a region', async ({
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
  const [, block = '', end = '', undo = ''] =
    /## One-minute tour.*?```sh\n(.*?)```\s+It ends with `(.*?)`.*?`(.*?)`/s.exec(readme)!;

  const terminal = spawn('bash', ['-eo', 'pipefail'], {
    cwd: stack.at(),
    env,
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  onTestFinished(() => {
    // The agent is in the shell's process group.
    spawnSync('bash', ['-c', `kill -KILL -- -${terminal.pid}`]);
  });
  /** Resolves to what the commands printed. */
  async function paste(name: string, commands: string): Promise<string> {
    terminal.stdin.write(`{\n${commands}\n} > ${name} 2>&1 < /dev/null; touch ${name}.done\n`);
    const isOver = () => terminal.exitCode !== null || existsSync(stack.at(`${name}.done`));
    await until(`the end of the ${name}`, isOver);
    const printed = await readFile(stack.at(name), 'utf8');
    expect(terminal.exitCode, printed).toBeNull();
    return printed;
  }

  const said = await paste('tour', block.replaceAll('http://127.0.0.1:7070', stack.url));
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

  await paste('removal', undo);
  const list = async (path: string) =>
    JSON.stringify((await api.call<{ data: unknown }>('GET', path)).body.data);
  expect(await list('/v1/regions')).not.toContain('sa-east');
  await until('no open alert', async () => (await list('/v1/alerts?state=open')) === '[]');
  const again = await shell(block.split('\n\n')[0]!, { folder: stack.at(), env });
  expect(again.output).toContain('Grade 2 of 3');
  expect(again.output).not.toContain('keys vouch');
});
