/** Backup and restore of a data folder with a real database. test/server/restore.test.ts has a running server. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import {
  mkdir,
  readdir,
  readFile,
  rename,
  statfs,
  symlink,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { createBackupKey } from '../../src/stack/backup-key.ts';
import { findBackupNotices } from '../../../coordinator/src/notifying/self-monitoring/notices/backup-notices.ts';
import { selectBackupStatus } from '../../../coordinator/src/platform/backups/backup-table.ts';
import { openDatabase } from '../../../coordinator/src/platform/store/database.ts';
import { template } from '../../../coordinator/test/support/database.ts';
import { readArchive, writeArchive, type Piece } from '../../src/backup/archive.ts';
import { watchRoom } from '../../src/backup/daily.ts';
import { pathsOf } from '../../../cli-base/src/data-folder/paths.ts';
import { inPieces } from '../../src/backup/in-pieces.ts';
import { placesOf } from '../../../cli-base/src/data-folder/installed-server.ts';
import { writeWithFolder } from '../../src/server/service/service.ts';
import { scratchFolder, tm } from '../../../cli/test/support/harness.ts';

const lacks = (program: string) =>
  because(`${program} is not installed`, spawnSync(program, ['--version']).status !== 0);

async function newDatabase(options: Parameters<typeof createTestDatabase>[0] = {}) {
  const { url } = await createTestDatabase(options);
  const database = await openDatabase({ url });
  onTestFinished(() => database.close());
  return { url, database };
}

/** The data of `up`, with a key ring, a token, and a table that is not TrustMonitor's. */
async function stack(ring = 'a') {
  const [{ url, database }, folder] = [await newDatabase({ template }), await scratchFolder()];
  await database.query(`
    insert into keyring values (1, sha256('${ring}'), '{"é": "\\n"}');
    insert into token (name, hash, scopes) values ('first', sha256('t'), '{admin}');
    create table other (secret text)`);
  const data = join(folder, 'data');
  await writeWithFolder(join(data, 'root.json'), '{}');
  await writeWithFolder(join(data, 'keys/log.key'), 'the log key', 0o600);
  const env = { DATABASE_URL: url, TM_DATA_DIR: data };
  const backUp = (args: string[] = [], more = {}) =>
    tm(['server', 'backup', ...args], { env: { ...env, ...more } });
  return { url, database, folder, data, env, backUp, key: join(data, 'backup.key') };
}

const restore = (file: string, key: string, data: string, url: string, ...more: string[]) =>
  tm(['server', 'restore', file, '--key', key, '--data', data, ...more], {
    env: { DATABASE_URL: url },
  });

/** PostgreSQL's own account of the schema and of every row. */
const EVERYTHING = `
  select pg_get_indexdef(indexrelid) || indisvalid as fact from pg_index
   where indrelid > 16383 and indrelid::regclass::text !~ '^pg_toast'
  union all select conrelid::regclass || pg_get_constraintdef(oid) from pg_constraint
  union all select pg_get_triggerdef(oid) || tgenabled::text from pg_trigger where not tgisinternal
  union all select sequencename || coalesce(last_value, 0) from pg_sequences
  union all select attrelid::regclass || attname || attstorage::text from pg_attribute
             join pg_class c on c.oid = attrelid and relkind = 'r' and c.oid > 16383
  union all select tablename || query_to_xml('table ' || tablename, true, true, '')::text
              from pg_tables where schemaname = 'public' and tablename not in ('backup', 'migration')
  order by 1`;

test('a restored database has the same schema, rows and sequences', async () => {
  const [from, to] = [await stack(), await newDatabase()];
  const file = (await from.backUp()).stdout.trim();
  const data = join(from.folder, 'new');
  expect(await restore(file, from.key, data, to.url)).toMatchObject({ code: 0 });
  expect(await readFile(join(data, 'keys/log.key'), 'utf8')).toBe('the log key');

  await from.database.query('drop table other');
  const { rows } = await from.database.query(EVERYTHING);
  expect(JSON.stringify(rows)).toContain('<name>first</name>');
  expect((await to.database.query(EVERYTHING)).rows).toEqual(rows);
});

test.skipIf(lacks('age'))('age and tar open a backup', { tags: 'scenario' }, async () => {
  const { backUp, key } = await stack();
  const file = (await backUp()).stdout.trim();
  expect((await readFile(file)).includes('the log key')).toBe(false);
  const input = execFileSync('age', ['-d', '-i', key, file]);
  expect(execFileSync('tar', ['-xO', 'data/keys/log.key'], { input }).toString()).toBe(
    'the log key',
  );
});

test('a truncated, changed or wrong-key backup is refused before anything is touched', async () => {
  const { backUp, key, folder, url } = await stack();
  const whole = await readFile((await backUp()).stdout.trim());
  const [file, otherKey, data] = [
    join(folder, 'x.age'),
    join(folder, 'other'),
    join(folder, 'new'),
  ];
  await writeFile(otherKey, await createBackupKey());
  const changed = Buffer.from(whole).fill(0, whole.length - 40, whole.length - 30);
  for (const [bytes, keyFile, reason] of [
    [whole.subarray(0, -1), key, 'is truncated'],
    [whole.subarray(0, whole.length >> 1), key, 'is truncated'],
    [whole.subarray(0, 0), key, 'is truncated'],
    [changed, key, 'damaged'],
    [whole, otherKey, 'another key'],
    [whole, join(folder, 'data/root.json'), 'does not hold a backup key'],
  ] as const) {
    await writeFile(file, bytes);
    const { code, stderr } = await restore(file, keyFile, data, url, '--replace');
    expect([code, stderr]).toEqual([2, expect.stringContaining(reason)]);
    expect(existsSync(data)).toBe(false);
  }
});

test('an archive that ends at the border of a chunk is whole; one that is cut there is not', async () => {
  const key = await createBackupKey();
  // With the 1,536 bytes of tar, this fills three chunks.
  const entry = { name: 'a', body: randomBytes(3 * 65_536 - 1_536), mode: 0o600 };
  const whole = await buffer(writeArchive(Readable.from([entry]), key));
  const read = (bytes: Buffer, size = bytes.length) =>
    Readable.from(readArchive(inPieces(Readable.from([bytes]), size), key, 'it')).toArray();
  // The storage may cut its bytes anywhere.
  for (const size of [1_000, 65_552, 70_000, whole.length]) {
    const pieces = (await read(whole, size)) as Piece[];
    expect(Buffer.concat(pieces.map(({ bytes }) => bytes)).equals(entry.body)).toBe(true);
  }
  await expect(read(whole.subarray(0, -65_552))).rejects.toThrow('truncated');
});

test('a source that breaks off leaves bytes that are no backup', async () => {
  const key = await createBackupKey();
  async function* entries() {
    yield await Promise.resolve({ name: 'a', body: randomBytes(300_000) });
    throw new Error('connection lost');
  }
  const written: Uint8Array[] = [];
  await expect(async () => {
    for await (const chunk of writeArchive(entries(), key)) written.push(chunk);
  }).rejects.toThrow('connection lost');
  const pieces = Readable.from(readArchive(Readable.from(written), key, 'it'));
  await expect(pieces.toArray()).rejects.toThrow('truncated');
});

test('a database that survived is kept, unless it is to be replaced; another network’s never is', async () => {
  const [one, other] = [await stack(), await stack('b')];
  const file = (await one.backUp()).stdout.trim();
  await one.database.query("update token set name = 'later'; insert into other values ('kept')");
  const names = async () =>
    (await one.database.query('select name, secret from token, other')).rows;
  const data = join(one.folder, 'new');

  expect((await restore(file, one.key, data, other.url, '--replace')).stderr).toContain(
    'another network',
  );
  expect((await restore(file, one.key, data, one.url)).stderr).toContain('Keeping the database');
  expect(await names()).toEqual([{ name: 'later', secret: 'kept' }]);
  expect((await restore(file, one.key, data, one.url)).stderr).toContain('add --replace');
  expect((await restore(file, one.key, data, one.url, '--replace')).stderr).toMatch(
    /kept in .*before-restore/,
  );
  expect(await names()).toEqual([{ name: 'first', secret: 'kept' }]);
});

test(
  'a week of daily backups is kept, and a failure lasts until one is made',
  { tags: 'scenario' },
  async () => {
    const { backUp, data, database } = await stack();
    const first = basename((await backUp(['--daily'])).stdout.trim());
    const days = [1, 2, 3, 4, 5, 6, 7].map((day) => first.replace(/\d{8}T/, `2020010${day}T`));
    const others = [
      first.replace('daily', 'manual'),
      first.replace(/-\w{8}-/, '-00000000-'),
      'notes',
    ];
    const folder = join(data, '../elsewhere');
    for (const name of [...days, ...others]) await writeWithFolder(join(folder, name), '');

    expect((await backUp(['--daily'], { TM_BACKUP_TO: join(folder, 'notes') })).code).toBe(1);
    await backUp([join(data, '../once')]);
    expect((await selectBackupStatus(database))?.failure).toContain('notes');

    const place = (await backUp(['--daily'], { TM_BACKUP_TO: folder })).stdout.trim();
    expect(new Set(await readdir(folder))).toEqual(
      new Set([basename(place), ...days.slice(1), ...others]),
    );
    expect(await selectBackupStatus(database)).toMatchObject({
      last: { place, isReadBack: true, isOnSameDisk: true },
      failure: null,
    });
    await database.query("update backup set trying_since = now() - interval '7 hours'");
    expect((await selectBackupStatus(database))?.failure).toContain('none has finished');
    await backUp(['--daily'], { TM_BACKUP_TO: 'off' });
    expect(await selectBackupStatus(database)).toBeNull();
  },
);

/** A file system of 4 MB, which ends with the process that holds it. */
async function smallDisk(): Promise<string> {
  const folder = await scratchFolder();
  const script = 'mount -t tmpfs -o size=4m tmpfs "$0" && echo && exec cat';
  const holder = spawn('unshare', ['-Urm', 'sh', '-c', script, folder]);
  onTestFinished(() => void holder.kill());
  await once(holder.stdout, 'data');
  return `/proc/${holder.pid}/root${folder}`;
}

test.skipIf(because('it cannot mount', spawnSync('unshare', ['-Urm', 'true']).status !== 0))(
  'on a small disk, older backups give way with a notice, and the last good one never does',
  { tags: 'scenario' },
  async () => {
    const [{ backUp, database }, disk] = [await stack(), await smallDisk()];
    const run = (flag: string) => backUp([flag], { TM_BACKUP_TO: disk });
    const listed = async () => (await readdir(disk)).filter((name) => name !== 'filler').toSorted();
    const topics = async (atMs = Date.now()) =>
      (await findBackupNotices(database, atMs)).map(({ topic }) => topic);
    const leaveFree = async (bytes: number) => {
      const { bavail, bsize } = await statfs(disk);
      await writeFile(join(disk, 'filler'), Buffer.alloc(bavail * bsize - bytes), { flag: 'a' });
    };
    const first = basename((await run('--daily')).stdout.trim());
    const days = [1, 2, 3].map((day) => first.replace(/\d{8}T/, `2020010${day}T`));
    for (const name of days) await writeFile(join(disk, name), Buffer.alloc(900_000));
    expect(await topics()).toEqual([]);

    // The reserve is 419 kB.
    await leaveFree(425_000);
    const { stdout, stderr } = await run('--after-change');
    const second = basename(stdout.trim());
    expect(stderr).toContain(`${days[0]} early`);
    expect(await listed()).toEqual([...days.slice(1), first, second].toSorted());
    expect(await topics()).toEqual(['disk.filling']);

    for (const left of [days.slice(2), []]) {
      await leaveFree(0);
      expect((await run('--make-room')).code).toBe(0);
      expect(await listed()).toEqual([...left, first, second].toSorted());
    }

    await leaveFree(0);
    expect((await run('--daily')).stderr).toContain('there is no room in');
    expect(await listed()).toEqual([first, second].toSorted());
    expect(await topics(Date.now() + 3 * 86_400_000)).toEqual(['backup.failing']);
  },
);

test(
  'a running server keeps deleting older backups that take more than is free beside the data',
  { tags: 'scenario' },
  async () => {
    const { backUp, database, data, env } = await stack();
    const newest = (await backUp(['--daily'])).stdout.trim();
    const ofDay = (day: number) => newest.replace(/\d{8}T/, `2020010${day}T`);
    for (const day of [1, 2, 3]) await writeFile(ofDay(day), '');
    const stop = new AbortController();
    const runtime = {
      paths: pathsOf(data),
      settings: { environment: env },
      signal: stop.signal,
      say: () => undefined,
    };
    const watching = watchRoom(runtime, Infinity, 50).catch(() => undefined);
    onTestFinished(async () => {
      stop.abort();
      await watching;
    });
    const { blocks, bsize } = await statfs(data);
    for (const day of [1, 2]) {
      // A sparse file as large as the disk, which takes no space.
      await truncate(ofDay(day), blocks * bsize);
      await expect.poll(() => existsSync(ofDay(day))).toBe(false);
    }
    expect([existsSync(ofDay(3)), existsSync(newest)]).toEqual([true, true]);
    expect(await findBackupNotices(database, Date.now())).toMatchObject([
      { topic: 'disk.filling' },
    ]);
  },
);

test.each(['local', 'own'])(
  'an install that finds keys without their %s database stops',
  async (kind) => {
    const root = await scratchFolder();
    const { data, settings, current } = placesOf(root);
    const own = kind === 'own' ? `DATABASE_URL="${(await createTestDatabase()).url}"` : '';
    await writeWithFolder(settings, own);
    await writeWithFolder(join(data, 'admin.token'), '');
    await mkdir(join(data, 'nats'));
    const { stderr } = await tm([
      'server',
      'install',
      '--root',
      root,
      '--url',
      'https://localhost',
    ]);
    expect(stderr).toMatch(/its database is missing[^]*trustmonitor server restore FILE/);
    expect(existsSync(current)).toBe(false);
  },
);

test(
  'a restore from a folder never takes the copy that an earlier restore made',
  { tags: 'scenario' },
  async () => {
    const { backUp, database, data, key, url } = await stack();
    await backUp();
    // Names have whole seconds, so the copy gets a later one by hand.
    const folder = join(data, 'backups');
    const [first = ''] = await readdir(folder);
    await database.query("update token set name = 'later'");
    const later = await readFile((await backUp([join(data, '..', 'other')])).stdout.trim());
    await writeFile(
      join(folder, first.replace(/\d{8}T.*/, '20990101T000000Z-before-restore.tar.age')),
      later,
    );

    expect(await restore(folder, key, data, url, '--replace')).toMatchObject({ code: 0 });
    expect((await database.query('select name from token')).rows).toEqual([{ name: 'first' }]);
  },
);

test('a database whose copy cannot be stored is not replaced', async () => {
  const { backUp, database, data, folder, key, url } = await stack();
  const file = (await backUp([join(folder, 'other')])).stdout.trim();
  await database.query("update token set name = 'later'");
  await writeFile(join(data, 'backups'), 'a file in the place of the folder');

  expect((await restore(file, key, data, url, '--replace')).stderr).toContain('cannot be kept');
  expect((await database.query('select name from token')).rows).toEqual([{ name: 'later' }]);
});

test('a folder with other files is left alone', async () => {
  const { backUp, folder, key, url } = await stack();
  const file = (await backUp()).stdout.trim();
  await writeWithFolder(join(folder, 'home/thesis.txt'), 'mine');

  expect((await restore(file, key, join(folder, 'home'), url)).stderr).toContain(
    'such as thesis.txt',
  );
  expect(await readdir(join(folder, 'home'))).toEqual(['thesis.txt']);
});

test('a backup that would lack the keys fails', async () => {
  const { backUp, data, folder } = await stack();
  await rename(join(data, 'keys'), join(folder, 'keys'));
  await symlink(join(folder, 'keys'), join(data, 'keys'));

  const { code, stderr } = await backUp();
  expect([code === 0, stderr]).toEqual([false, expect.stringContaining('would lack keys')]);
});

test('a daily backup records the files that it leaves out', async () => {
  const { backUp, data, folder, database } = await stack();
  await symlink(folder, join(data, 'linked'));

  expect((await backUp(['--daily'])).code).toBe(0);
  expect((await selectBackupStatus(database))?.last?.omitted).toEqual([
    expect.stringContaining('linked is not in the backup'),
  ]);
});
