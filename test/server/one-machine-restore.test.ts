/** Restores of a server whose own agent is a witness: alone, and with an agent on another machine. */
// @module-tag scenario
// @module-tag soak
import { copyFile, readdir, rm, writeFile } from 'node:fs/promises';
import type { Envelope } from '@trustmonitor/protocol';
import { createTestDatabase } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { AskedOutages } from '../evidence/support/asked-outages.ts';
import { untilWitnessKey } from '../evidence/support/witness-key.ts';
import { installNetwork, succeed, trustmonitor } from '../support/installed.ts';
import { startTarget, type Target } from '../support/target.ts';

const canary = await startTarget();
const { url: databaseUrl } = await createTestDatabase();
const network = await installNetwork([], { DATABASE_URL: databaseUrl });
const { api, at, data } = network;
const targets = new Map<string, Target>();
afterAll(() =>
  Promise.all([network.remove(), ...[canary, ...targets.values()].map((one) => one.close())]),
);

const [KEY, ROOT_KEY, ROOT_FILE] = [at('backup.key'), at('root.key'), at('root.json')];
await copyFile(data('first', 'backup.key'), KEY);
await copyFile(at('first/etc/trustmonitor/offline/root.key'), ROOT_KEY);
await copyFile(data('first', 'root.json'), ROOT_FILE);
const outages = new AskedOutages({ api, rootFile: ROOT_FILE });

const UNKNOWN = 'together with a witness, so it is not known how far it had grown';
const CONTINUED = 'Evidence is available again';

let machine = 'first';
const server = (...args: string[]) => succeed(['server', ...args, '--root', at(machine)]);
const command = (...args: string[]) => succeed([...args, '--data', data(machine)]);
const audit = async () => (await command('log', 'audit', '--root', ROOT_FILE)).said;
const checkpoint = async () => (await fetch(`${api.url}/log/checkpoint`)).text();
const restore = async (file: string, ...more: string[]) =>
  (await server('restore', at(file), '--key', KEY, '--local-database', ...more)).said;

async function loseMachine(next: string): Promise<void> {
  await server('stop');
  await rm(at(machine), { recursive: true });
  machine = next;
}

async function watch(monitor: string): Promise<void> {
  targets.set(monitor, await outages.watch(monitor));
  await outages.verdictOf(monitor, 'up');
}

async function outage(monitor: string): Promise<string> {
  targets.get(monitor)!.fail('all');
  return (await outages.incidentOf(monitor, 'open')).id;
}

/** An incident that has ended, and whose records the witness in `folder` keeps. */
async function witnessedOutage(monitor: string, folder: string): Promise<string> {
  const kept = async () => (await readdir(folder)).filter((name) => /^\d{16}-/.test(name)).length;
  const before = await kept();
  const id = await outage(monitor);
  targets.get(monitor)!.fail([]);
  await outages.incidentOf(monitor, 'resolved');
  await until('its records', async () => (await kept()) >= before + 2 || null);
  return id;
}

async function expectVerified(id: string, words: string): Promise<void> {
  await writeFile(at('evidence.json'), await api.evidence(id));
  expect((await succeed(['verify', at('evidence.json'), '--root', ROOT_FILE])).said).toContain(
    words,
  );
}

/** The running server gets them back: the agent's next votes may name one, and their evidence needs it. */
async function backUpWithoutCheckpoints(file: string): Promise<void> {
  const sql = new Sql(databaseUrl);
  try {
    const taken = await sql.rows('delete from checkpoint returning to_jsonb(checkpoint) as row');
    await server('backup', file);
    await sql.rows(
      `insert into checkpoint select * from jsonb_populate_recordset(null::checkpoint, $1)
       on conflict do nothing`,
      [JSON.stringify(taken.map(({ row }) => row))],
    );
  } finally {
    await sql.close();
  }
}

test('alone on a new machine, the witness waits for a gap, even if the backup had no checkpoint', async () => {
  await until('a cosignature', async () => /\/local-1 /.exec(await checkpoint()));
  await backUpWithoutCheckpoints(at('empty.age'));
  await watch('lost');
  await api.evidence(await outage('lost'));
  await writeFile(at('saved.note'), await checkpoint());
  await loseMachine('second');

  expect(await restore('empty.age')).toContain(
    `log continue --root-key FILE --data ${data(machine)}`,
  );
  await watch('between');
  const between = await outage('between');
  expect((await api.call('GET', `/v1/incidents/${between}/evidence`)).status).toBe(409);
  const { said } = await command('log', 'continue', '--root-key', ROOT_KEY);
  expect(said).toContain(`a backup of 0 entries ${UNKNOWN}`);
  await expectVerified(between, UNKNOWN);
  expect(await audit()).toContain(UNKNOWN);
  expect((await command('log', 'continue', '--root-key', ROOT_KEY)).said).toContain(
    'no entries are missing',
  );

  await writeFile(at('now.note'), await checkpoint());
  const notes = [at('saved.note'), at('now.note')];
  const where = ['--root', ROOT_FILE, '--url', api.url];
  expect((await trustmonitor(['log', 'compare', ...notes, ...where])).said).toContain(UNKNOWN);
});

test('with --replace, the own agent keeps its memory and gives an incident back', async () => {
  await watch('kept');
  await server('backup', at('alone.age'));
  const id = await witnessedOutage('kept', data(machine, 'agents/local-1/tail'));
  const said = await restore('alone.age', '--replace', '--root-key', ROOT_KEY);
  expect(said).toMatch(/Keeping local-1[^]*when witnesses had seen \d+/);
  expect(said).toContain(CONTINUED);
  expect((await api.call('GET', `/v1/incidents/${id}`)).body).toMatchObject({ state: 'resolved' });
  expect(await audit()).toContain('2 declarations of missing entries');
});

test('an agent that joined after the backup returns through the gateway, with what it has seen', async () => {
  await watch('late');
  await server('backup', at('before.age'));
  await command('regions', 'add', 'eu-west', '--root-key', ROOT_KEY);
  await network.addAgent(machine, 'eu-west', 'outside', canary.url);
  await untilWitnessKey(api, 'outside');
  await command('keys', 'vouch', '--voters', 'any', '--root-key', ROOT_KEY);
  await until('its cosignature', async () => /\/outside /.exec(await checkpoint()));
  const rings = await api.call<Envelope[]>('GET', '/.well-known/trustmonitor/keyring.json');
  await until(
    'it to keep the key rings',
    async () => (await readdir(at('outside/tail/rings'))).length === rings.body.length || null,
  );
  const id = await witnessedOutage('late', at('outside/tail'));
  await loseMachine('third');

  const said = await restore('before.age', '--root-key', ROOT_KEY);
  expect(said).toContain(`gave back the key ring up to version ${rings.body.length}`);
  expect(said).toContain(CONTINUED);
  expect(said).not.toContain('must join again');
  expect((await api.call('GET', `/v1/incidents/${id}`)).body).toMatchObject({ state: 'resolved' });
  await watch('after');
  await expectVerified(await outage('after'), 'when witnesses had seen');
  expect(await checkpoint()).toMatch(/\/outside /);
  expect(await audit()).toContain('3 declarations of missing entries');
});
