// @module-tag scenario
/** Runs the commands of the README's tour. */
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { followPage, shell, type Reader } from './tutorial.ts';

test('the README verifies a proof, calls the API, and adds an agent in another region', async ({
  skip,
}) => {
  const tools = { folder: '.', env: { PATH: process.env['PATH'] ?? '' } };
  if (!(await shell('command -v curl && command -v jq && command -v ps', tools)).ok)
    skip('curl, jq or ps is missing');
  const stack = await startStack('readme');
  onTestFinished(() => stack.end());
  await mkdir(stack.at('bin'));
  await symlink(CLI, stack.at('bin/trustmonitor'));
  await symlink(stack.at('stack'), stack.at('.trustmonitor'));
  const reader = { folder: stack.at(), env: { PATH: `${stack.at('bin')}:${tools.env.PATH}` } };
  const startInBackground = async (line: string): Promise<string> => {
    const { output } = await shell(`exec 3>&1 >agent.log 2>&1; 3>&- ${line} echo $! >&3`, reader);
    onTestFinished(async () => {
      const pid = Number.parseInt(output);
      // The command passes this signal on to the agent, and ends after it.
      process.kill(pid, 'SIGTERM');
      await until('the agent to end', async () =>
        /^\s*(Z|$)/.test((await shell(`ps -o stat= -p ${pid}`, reader)).output),
      );
    });
    return '';
  };
  const instead: Reader['instead'] = (line) =>
    line.endsWith('&') ? startInBackground(line) : undefined;
  const readme = await readFile(new URL('../../README.md', import.meta.url), 'utf8');
  const page = readme.replaceAll('http://127.0.0.1:7070', stack.url);

  expect(await followPage(page, { ...reader, instead })).toBeGreaterThan(10);

  const token = await readFile(stack.at('stack/admin.token'), 'utf8');
  const api = new ApiClient(stack.url, token.trim());
  await until('a vote from the new region', async () =>
    (await api.rounds('demo-shop')).data
      .flatMap(({ votes }) => votes)
      .some(({ region, vote }) => region === 'sa-east' && vote === 'up'),
  );
});
