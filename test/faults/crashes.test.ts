/** The parts of `up` are killed, as the kernel does when memory is short. */
// @module-tag scenario
import { readFile, rename } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFailed, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { startStack } from '../support/stack.ts';
import { startTarget } from '../support/target.ts';

const [target, receiver] = [await startTarget(), await startReceiver()];
const stack = await startStack('crashes', CLI);
afterAll(async () => {
  await stack.end();
  await Promise.all([target.close(), receiver.close()]);
});
beforeEach(() => onTestFailed(() => void process.stderr.write(stack.process.log)));

const read = (name: string): Promise<string> => readFile(stack.at('stack', name), 'utf8');
const readPids = async () =>
  (JSON.parse(await read('stack.json')) as { pids: Record<string, number> }).pids;
const api = new ApiClient(stack.url, (await read('admin.token')).trim());
await api.call('PUT', '/v1/routing', { groupInterval: '1s' });
await api.call('PUT', '/v1/channels/ops', { id: 'ops', type: 'webhook', url: receiver.url });

async function kill(part: string): Promise<number> {
  const pid = (await readPids())[part]!;
  process.kill(pid, 'SIGKILL');
  return pid;
}

const listMessages = (type: string, topic: string) =>
  receiver.notifications.filter((one) => one.type === type && one.topic === topic);

test.each(['nats', 'postgres'])(
  '%s is restarted, and the next outage is notified',
  async (part) => {
    const id = `after-${part}`;
    const killed = await kill(part);
    await until('a new process', async () => (await readPids())[part] !== killed || null);

    target.fail('all');
    const monitor = { id, url: target.url, interval: '5s', confirm: { after: '1s' } };
    await until(
      'the API',
      async () => (await api.call('PUT', `/v1/monitors/${id}`, monitor)).status < 300 || null,
    );
    await until('the alert', () =>
      receiver.notifications.find(
        (one) => one.type === 'incident.opened' && one.monitor?.id === id,
      ),
    );
    expect(stack.process.isRunning).toBe(true);
  },
);

test('channels are notified if neither the database nor the coordinator comes back, and of the recovery', async () => {
  await until(
    'the copy of the channels',
    async () => (await read('channels.json')).includes('ops') || null,
  );
  const control = stack.at('stack/postgres/data/global/pg_control');
  await rename(control, `${control}.away`);
  await kill('postgres');
  await kill('coordinator');

  const isOurs = ({ summary }: { summary: string }) =>
    /is not running|: coordinator$/.test(summary);
  const notice = await until('the notice', () =>
    listMessages('monitoring.failing', 'selfcheck.failing').find(isOurs),
  );
  expect(notice.summary).toMatch(/outages go unnoticed: .*PostgreSQL cannot be started/);
  await until('its line', () => stack.process.log.includes('notified ops') || null);

  await rename(`${control}.away`, control);
  await until('the recovery', () =>
    listMessages('monitoring.recovered', 'selfcheck.failing').find(isOurs),
  );
  expect(listMessages('monitoring.failing', 'selfcheck.failing').filter(isOurs)).toHaveLength(1);
  expect(await stack.process.end('SIGINT')).toBe(0);
});
