/** A server is set up, dies, and comes back from a backup and the recovery file alone. */
// @module-tag scenario
// @module-tag soak
import { randomUUID } from 'node:crypto';
import { appendFile, copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { DAY_MS, type SystemResource } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { AskedOutages } from '../evidence/support/asked-outages.ts';
import { untilWitnessKey } from '../evidence/support/witness-key.ts';
import { installNetwork, succeed, trustmonitor } from '../support/installed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { startTarget, type Target } from '../support/target.ts';

const story = test.skipIf(because('a mount namespace needs root', process.getuid?.() !== 0));

const [canary, receiver] = [await startTarget(), await startReceiver()];
const network = await installNetwork([]);
const { api, at, data } = network;
const targets = new Map<string, Target>();
let agent: TestProcess | undefined;
afterAll(async () => {
  await agent?.end('SIGTERM');
  await network.remove();
  await Promise.all([canary, receiver, ...targets.values()].map((one) => one.close()));
});

const [FILE, BACKUP, ROOT_FILE] = [at('recovery.txt'), at('saved.age'), at('root.json')];
await copyFile(data('first', 'root.json'), ROOT_FILE);
const outages = new AskedOutages({ api, rootFile: ROOT_FILE });

let machine = 'first';
const server = (...args: string[]) => trustmonitor(['server', ...args, '--root', at(machine)]);
const run = (args: string[], input = '') =>
  trustmonitor([...args, '--data', data(machine)], {}, input);
const notified = (topic: string) =>
  receiver.notifications.filter((one) => one.topic === topic).map(({ type }) => type);
const OK = { code: 0 };

/** A machine is known by its boot id, so this agent gets another. */
async function startAgentElsewhere(): Promise<TestProcess> {
  await writeFile(at('boot_id'), randomUUID());
  const mount = 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"';
  const env = { TM_ALLOW_TARGETS: '127.0.0.0/8', TM_LAST_RESORT_SECONDS: '20' };
  const wrapper = ['unshare', '--mount', 'sh', '-c', mount, at('boot_id')];
  const args = ['agent', '--data', at('far')];
  return new TestProcess('far', CLI, { ...env, TM_CANARIES: canary.url }, args, wrapper);
}

async function outage(monitor: string): Promise<string> {
  targets.set(monitor, await outages.watch(monitor));
  await outages.verdictOf(monitor, 'up');
  targets.get(monitor)!.fail('all');
  const { id } = await outages.incidentOf(monitor, 'open');
  await until('its page', () => receiver.notifications.some(({ incident }) => incident === id));
  return id;
}

async function verify(id: string): Promise<void> {
  await writeFile(at('evidence.json'), await api.evidence(id));
  await succeed(['verify', at('evidence.json'), '--root', ROOT_FILE]);
}

story('doctor fails until the file has come back and an agent elsewhere would notify', async () => {
  const before = await run(['doctor']);
  expect(before.code).toBe(1);
  expect(before.said).toMatch(/fail +last resort[^]*fail +recovery file/);
  const { keyring } = (await api.call<SystemResource>('GET', '/v1/system')).body;
  expect(Date.parse(keyring.expiresAt) - Date.now()).toBeGreaterThan(20 * 365 * DAY_MS);

  await writeFile(FILE, (await run(['recovery', 'download'])).stdout, { mode: 0o644 });
  expect((await run(['recovery', 'confirm', FILE])).said).toContain('on the server’s own disk');
  const text = await readFile(FILE, 'utf8');
  expect(await run(['recovery', 'confirm', '-'], text)).toMatchObject(OK);
  expect((await run(['recovery'])).code).toBe(1);

  await rm(at('first/etc/trustmonitor/offline/root.key'));
  await rm(data('first', 'keys/root.key'));
  await api.call('PUT', '/v1/channels/ops', { id: 'ops', type: 'webhook', url: receiver.url });
  expect(await run(['regions', 'add', 'eu-west', '--root-key', FILE])).toMatchObject(OK);
  await network.enrol('first', 'eu-west', 'far');
  agent = await startAgentElsewhere();
  await untilWitnessKey(api, 'far');
  expect(await run(['keys', 'vouch', '--root-key', FILE])).toMatchObject(OK);
  await until('the end of set-up', async () => (await run(['recovery'])).code === 0);
  expect((await run(['recovery'])).said).toContain('far notifies ops if the server dies');
});

story('its death is notified, and after a restore old and new outages are proven', async () => {
  const old = await outage('old');
  await verify(old);
  expect(await server('backup', BACKUP)).toMatchObject(OK);
  await server('stop');
  await rm(at(machine), { recursive: true });
  await expect.poll(() => notified('server.lost')).toEqual(['monitoring.failing']);

  machine = 'second';
  const restored = await server('restore', BACKUP, '--key', FILE);
  expect(restored).toMatchObject(OK);
  expect(restored.said).toMatch(/Evidence is available again|no entries are missing/);
  await expect.poll(() => notified('server.lost')).toContain('monitoring.recovered');
  await verify(old);
  const next = await outage('new');
  await verify(next);
  expect((await api.agents()).data.map(({ state }) => state)).toEqual(['alive', 'alive']);
  await until('a finished set-up', async () => (await run(['recovery'])).code === 0);
});

story('a start that keeps failing is notified once, and so is its end', async () => {
  const file = at('second/etc/trustmonitor/server.env');
  const settings = await readFile(file, 'utf8');
  const from = receiver.notifications.length;
  const since = () =>
    receiver.notifications.slice(from).filter(({ topic }) => topic === 'selfcheck.failing');
  await appendFile(file, 'TM_PUBLIC_URL=nonsense\n');
  await server('stop');
  for (let start = 0; start < 2; start++)
    expect((await trustmonitor(['server', 'run', '--settings', file])).code).toBe(2);
  expect(since()).toHaveLength(1);
  expect(JSON.stringify(since())).toContain('the server fails to start (config.invalid)');

  await writeFile(file, settings);
  expect(await server('restart')).toMatchObject(OK);
  await until('the recovery', () => since().some(({ type }) => type === 'monitoring.recovered'));
});
