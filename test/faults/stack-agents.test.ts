/** The agents of `up` come back by themselves: its own, and those that joined. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { issueCredential, readCredential } from '@trustmonitor/bus';
import { HOUR_MS, agentPermissions } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFailed, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';

const stack = await startStack('agents');
const processes = [stack.process];
afterAll(async () => {
  for (const one of processes.toReversed()) await one.end('SIGINT');
  await stack.end();
});
const read = async (...names: string[]) => (await readFile(stack.at(...names), 'utf8')).trim();
const api = new ApiClient(stack.url, await read('stack', 'admin.token'));

/** Replaces the credential in an agent's folder with one that has expired. */
async function expire(agent: string, ...folder: string[]): Promise<void> {
  const { nkey } = readCredential(await read(...folder, 'keys', 'broker.jwt'));
  const user = { nkey, name: agent, ...agentPermissions(agent, 'eu-west') };
  const account = await read('stack', 'keys', 'nats-account.nk');
  const expired = await issueCredential(account, { ...user, expiresAtMs: Date.now() - HOUR_MS });
  await writeFile(stack.at(...folder, 'keys', 'broker.jwt'), expired);
}

function untilHeard(name: string, sinceMs: number) {
  onTestFailed(() => void process.stderr.write(processes.map(({ log }) => log).join('\n')));
  return until(`${name} to be heard`, async () => {
    const agents = await api.agents().catch(() => null);
    return agents?.data.find(
      (one) => one.agent === name && Date.parse(one.lastSeenAt ?? '') > sinceMs,
    );
  });
}

test('an own agent that restarts with an expired credential gets a new one', async () => {
  const folder = ['stack', 'agents', 'eu-west-1'];
  await expire('eu-west-1', ...folder);
  const { pids } = JSON.parse(await read('stack', 'stack.json')) as {
    pids: Record<string, number>;
  };
  process.kill(pids['agent-eu-west-1']!, 'SIGKILL');
  await until('a new credential', async () => {
    const { expiresAtMs } = readCredential(await read(...folder, 'keys', 'broker.jwt'));
    return (expiresAtMs ?? 0) > Date.now() || null;
  });
  expect(await untilHeard('eu-west-1', Date.now())).toMatchObject({ state: 'alive' });
});

test('an agent that joined waits with an expired credential until the stack has restarted', async () => {
  const body = { region: 'eu-west' };
  const invited = await api.call<{ token: string }>('POST', '/v1/join-tokens', body);
  await writeFile(stack.at('token'), invited.body.token);
  const own = ['--name', 'eu-2', '--data', stack.at('eu-2'), '--token-file', stack.at('token')];
  await promisify(execFile)(process.execPath, [CLI, 'agent', 'join', '--url', stack.url, ...own]);
  await stack.process.end('SIGINT');
  await expire('eu-2', 'eu-2');
  const agent = new TestProcess('eu-2', CLI, {}, ['agent', '--data', stack.at('eu-2')]);
  processes.push(agent);
  await until('it to wait', () => agent.log.includes('waiting for the broker') || null);

  const env = {
    TM_DATA_DIR: stack.at('stack'),
    TM_CACHE_DIR: resolve(import.meta.dirname, '../../.cache'),
    TM_HTTP_ADDR: new URL(stack.url).host,
  };
  processes.push(new TestProcess('up', CLI, env, ['up']));
  expect(await untilHeard('eu-2', 0)).toMatchObject({ state: 'alive' });
});
