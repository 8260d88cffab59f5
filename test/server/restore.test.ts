/**
 * The second week of a server, without a service manager: daily backups, the loss of its machine, one
 * command on a new one, and the next outage. `test/systemd-install` does the same with systemd.
 */
// @module-tag scenario
// @module-tag soak
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { appendFile, copyFile, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { readNewestRing } from '@trustmonitor/evidence';
import type {
  SignedRing,
  LogGapResource,
  NoticeResource,
  SystemResource,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { AskedOutages } from '../evidence/support/asked-outages.ts';
import { installNetwork, succeed, trustmonitor } from '../support/installed.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { startTarget, type Target } from '../support/target.ts';

/** The first machine takes the distribution's PostgreSQL if there is one: another major version. */
const BUNDLED = { TM_POSTGRES_SERVER: 'bundled' };
const network = await installNetwork(['eu-west', 'us-east', 'ap-south']);
const { api, at, data } = network;
const [receiver, canary] = [await startReceiver(), await startTarget()];
afterAll(() => Promise.all([network.remove(), receiver.close(), canary.close()]));

/** What the operator and a customer keep elsewhere. */
const [KEY, ROOT_KEY, ROOT_FILE] = [at('backup.key'), at('root.key'), at('root.json')];
const outages = new AskedOutages({ api, rootFile: ROOT_FILE });
const targets = new Map<string, Target>();
afterAll(() => Promise.all([...targets.values()].map((target) => target.close())));

const server = (machine: string, ...args: string[]) => ['server', ...args, '--root', at(machine)];
const restore = (machine: string, file: string, ...more: string[]) =>
  server(machine, 'restore', file, '--key', KEY, ...more);
const doctor = async (machine: string) =>
  (await trustmonitor(['doctor', '--data', data(machine)])).said;
const backupStatus = async () =>
  (await api.call<SystemResource>('GET', '/v1/system')).body.stored?.backup;

const agentNames = async () =>
  (await api.call<{ data: { agent: string }[] }>('GET', '/v1/agents')).body.data.map(
    ({ agent }) => agent,
  );

/** Returns the id of an incident that was notified, and has ended. A monitor's third would be flapping. */
async function outage(monitor = 'shop'): Promise<string> {
  const target = targets.get(monitor)!;
  await outages.verdictOf(monitor, 'up');
  const earlier = receiver.notifications.length;
  const notified = (type: string) =>
    until(type, () => receiver.notifications.slice(earlier).find((body) => body.type === type));
  target.fail('all');
  const { id } = await outages.incidentOf(monitor, 'open');
  await notified('incident.opened');
  target.fail([]);
  await outages.until(
    monitor,
    'to recover',
    async () => (await api.incident(id)).state === 'resolved',
  );
  await notified('incident.resolved');
  return id;
}

const verify = async (id: string) => outages.verify(await api.evidence(id));

async function killWhen(what: string, args: string[], look: () => unknown): Promise<void> {
  const env = { PATH: process.env['PATH'], ...BUNDLED };
  const child = spawn(process.execPath, [CLI, ...args], { env, stdio: 'ignore' });
  const exited = once(child, 'exit');
  // Without a pause, since a backup this small is written in a fraction of a second.
  while (!(await look())) expect([what, child.exitCode]).toEqual([what, await setImmediate(null)]);
  child.kill('SIGKILL');
  expect(await exited).toEqual([null, 'SIGKILL']);
}

async function destroy(machine: string): Promise<void> {
  await succeed(server(machine, 'stop'));
  await rm(at(machine), { recursive: true });
}

let witnessed: string;

test('a new server backs itself up, and doctor says what is left to do', async () => {
  const offline = at('first/etc/trustmonitor/offline');
  expect(network.said).toContain('until the recovery file has left this machine');
  await until('the first backup', async () => (await backupStatus())?.last);
  const before = await doctor('first');
  expect(before).toMatch(/warn +backup +made .*, read back, still on the same disk/);
  expect(before).toMatch(/fail +recovery file/);

  await copyFile(data('first', 'backup.key'), KEY);
  await rename(`${offline}/root.key`, ROOT_KEY);
  await copyFile(data('first', 'root.json'), ROOT_FILE);

  await network.join(canary.url);
  await api.call('PUT', '/v1/channels/ops', { id: 'ops', type: 'webhook', url: receiver.url });
  targets.set('shop', await outages.watch('shop'));
  witnessed = await outage();
  expect(await verify(witnessed)).toMatchObject({ code: 0 });
});

test('agents that joined since the last backup are in another one, without waiting for the day', async () => {
  await succeed(server('first', 'restart'));
  await until('that backup', async () =>
    (await backupStatus())?.last?.place.match(/-after-change\.tar\.age$/),
  );
});

test('a failing daily backup is a notice until one is made', async () => {
  const isOpen = async () =>
    (await api.call<{ data: NoticeResource[] }>('GET', '/v1/notices?state=open')).body.data.some(
      ({ topic }) => topic === 'backup.failing',
    );
  await writeFile(at('elsewhere'), 'a file in place of the folder');
  await appendFile(at('first/etc/trustmonitor/server.env'), `TM_BACKUP_TO=${at('elsewhere')}\n`);
  await succeed(server('first', 'restart'));
  await until('the notice', async () => (await isOpen()) || null);
  await until('its message', () => JSON.stringify(receiver.notifications).match(/backup\.failing/));
  await rm(at('elsewhere'));
  await succeed(server('first', 'backup'));
  await until('its end', async () => !(await isOpen()) || null);
});

test('a backup that is killed leaves nothing that looks like one', async () => {
  let before: string[] = [];
  const drafts = async () => (await readdir(at('elsewhere'))).filter((n) => !before.includes(n));
  // A backup can finish while this process waits for the CPU.
  await until('a backup that is killed while it writes', async () => {
    before = await readdir(at('elsewhere'));
    await killWhen('a draft', server('first', 'backup'), async () => (await drafts()).length);
    return (await drafts()).some((name) => name.endsWith('.partial'));
  });
  expect(await drafts()).toEqual([expect.stringMatching(/\.partial$/)]);
  await succeed(server('first', 'backup'));
  expect(await drafts()).toEqual([expect.stringMatching(/\.tar\.age$/)]);
});

test('after a restore that was killed, the same command brings everything back', async () => {
  await writeFile(at('old.tar.age'), (await succeed(server('first', 'backup', '-'))).stdout);
  const lost = await outage();
  await api.evidence(lost);
  await destroy('first');
  const command = restore('second', at('elsewhere'), '--root-key', ROOT_KEY);
  await killWhen('the database', command, () =>
    existsSync(data('second', 'restoring/postgres/data/postmaster.pid')),
  );
  const { said } = await succeed(command, BUNDLED);
  expect(said).toMatch(/The server is ready[^]*Evidence is available again/);

  expect(await readFile(data('second', 'postgres/data/PG_VERSION'), 'utf8')).toBe('18\n');
  expect(existsSync(data('second', 'keys/root.key'))).toBe(false);
  expect(await verify(witnessed)).toMatchObject({ code: 0 });
  expect(await verify(await outage())).toMatchObject({ code: 0 });
});

const keyRings = async () =>
  (await api.call<SignedRing[]>('GET', '/.well-known/trustmonitor/keyring.json')).body;
const withRoot = (machine: string, ...args: string[]) =>
  succeed([...args, '--root-key', ROOT_KEY, '--data', data(machine)]);
const treeOf = async (agent: string) =>
  (JSON.parse(await readFile(at(agent, 'witness.json'), 'utf8')) as { root: string }).root;

const findStolenKey = (rings: readonly SignedRing[]) =>
  readNewestRing(rings).keys.find(
    ({ agent, role }) => agent === 'stolen' && role === 'agent-vote',
  )!;

let lostIncident: string;

test('without the root key, alerts work, and agents and key rings since the backup come back', async () => {
  targets.set('cart', await outages.watch('cart'));
  // The backup lacks its witness key, which the restored server must not add by itself.
  await network.enrol('second', 'eu-west', 'stolen');
  await succeed(server('second', 'backup', at('second.tar.age')));
  network.startAgent('stolen', canary.url);
  await succeed(['agents', 'delete', 'stolen', '--data', data('second')]);
  await network.addAgent('second', 'us-east', 'late', canary.url);
  await until('its witness key', async () =>
    readNewestRing(await keyRings()).keys.some(
      ({ agent, role }) => agent === 'late' && role === 'agent-witness',
    ),
  );
  await withRoot('second', 'keys', 'rotate', 'enrolment');
  lostIncident = await outage('cart');
  const saved = await api.evidence(lostIncident);
  const rings = await keyRings();
  await until(
    'the witnesses to keep them',
    async () => (await readdir(at('late', 'tail/rings'))).length === rings.length || null,
  );
  await destroy('second');

  const { said } = await succeed(restore('third', at('second.tar.age')));
  expect(said).toContain('log continue --root-key FILE');
  await until('the key rings', async () => (await keyRings()).length >= rings.length || null);
  expect(await keyRings()).toEqual(rings);
  await until('the agents', async () => (await agentNames()).includes('late') || null);
  expect(await agentNames()).not.toContain('stolen');
  const incident = await outage('cart');

  const { recovered } = (await api.call<LogGapResource>('POST', '/v1/log/gap')).body;
  const revoked = findStolenKey(rings);
  const move = recovered?.revocations.find(({ kid }) => kid === revoked.kid);
  const continued = await withRoot('third', 'log', 'continue');
  expect(continued.said).toContain(`gave back the key ring up to version ${rings.length}`);
  expect(continued.said).toContain('keys rotate enrolment');
  expect(move).toEqual({
    kid: revoked.kid,
    logSize: findStolenKey(await keyRings()).revokedAtLogSize,
  });
  // The lost log and the restored one may have grown equally since the backup, and then nothing moves.
  expect(/The root moves .* the revocation of stolen/.test(continued.said)).toBe(
    move?.logSize !== revoked.revokedAtLogSize,
  );
  expect(continued.said).not.toContain('must join again');
  expect(await verify(incident)).toMatchObject({ code: 0 });
  expect(await outages.verify(saved)).toMatchObject({ code: 0 });
  await until(
    'late to cosign',
    async () => (await treeOf('late')) === (await treeOf('ap-south-1')) || null,
  );
  await succeed(['log', 'audit', '--root', ROOT_FILE, '--data', data('third')]);
});

test('the incident that witnesses gave back is in the history, without evidence', async () => {
  expect((await api.call('GET', `/v1/incidents/${lostIncident}`)).body).toMatchObject({
    monitor: 'cart',
    state: 'resolved',
  });
  const { status, body } = await api.call('GET', `/v1/incidents/${lostIncident}/evidence`);
  expect([status, JSON.stringify(body)]).toEqual([
    404,
    expect.stringContaining('lost in a restore'),
  ]);
});

test('a backup from before two other restores replaces the server that is here', async () => {
  const command = restore('third', at('old.tar.age'), '--root-key', ROOT_KEY);
  const rings = await keyRings();
  expect((await trustmonitor(command)).said).toContain('add --replace');
  expect((await succeed([...command, '--replace'])).said).toMatch(/kept in \S+replaced-/);
  expect((await keyRings()).slice(0, rings.length)).toEqual(rings);
  expect(await verify(await outage())).toMatchObject({ code: 0 });
  await succeed(['log', 'audit', '--root', ROOT_FILE, '--data', data('third')]);
});
