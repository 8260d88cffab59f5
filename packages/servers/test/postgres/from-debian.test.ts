/** Against a mirror in a folder, whose package is made of this machine's PostgreSQL. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { chmod, cp, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import pg from 'pg';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startPostgres, updatePostgres } from '../../src/index.ts';
import { embeddedBinaries } from '../../src/postgres/binaries.ts';
import { findPostgres } from '../../src/postgres/find.ts';
import { layoutOf } from '../../src/postgres/layout.ts';
import { scratchFolder } from '../scratch.ts';

const INSTALLED = '/usr/lib/postgresql';
const major = (existsSync(INSTALLED) ? readdirSync(INSTALLED) : []).find(
  (one) => Number(one) >= 15 && existsSync(join(INSTALLED, one, 'bin/initdb')),
);

/** A machine without PostgreSQL and without package lists. */
async function bareMachine() {
  const folder = await scratchFolder();
  await chmod(folder, 0o755);
  const [mirror, config] = [join(folder, 'mirror'), join(folder, 'apt.conf')];
  for (const name of ['mirror', 'lists/partial', 'none'])
    await mkdir(join(folder, name), { recursive: true });
  await writeFile(join(mirror, 'Packages'), '');
  await writeFile(join(folder, 'sources.list'), `deb [trusted=yes] copy:${mirror} ./\n`);
  await writeFile(
    config,
    `Dir::Etc::SourceList "${folder}/sources.list"; Dir::Etc::SourceParts "${folder}/none";
     Dir::Etc::Parts "${folder}/none"; Dir::State::lists "${folder}/lists"; Dir::Cache "${folder}";\n`,
  );
  const lines: string[] = [];
  const search = {
    env: { ...process.env, APT_CONFIG: config },
    cacheDir: join(folder, 'cache'),
    log: (line: string) => void lines.push(line),
  };
  const find = (dataMajor?: string) => findPostgres(undefined, dataMajor, { search, packaged: [] });
  return { folder, mirror, lines, find, search };
}

async function publish(mirror: string, name: string, paths: string[], fields = '', version = 99) {
  const [root, archive] = [join(mirror, name), join(mirror, `${name}.deb`)];
  const control = `Package: ${name}\nVersion: ${version}\nArchitecture: all\nMaintainer: test\nDescription: test\n${fields}`;
  await mkdir(join(root, 'DEBIAN'), { recursive: true });
  await writeFile(join(root, 'DEBIAN/control'), control);
  const filter = (path: string) => !/\/(bitcode|man)$/.test(path);
  for (const path of paths) await cp(path, join(root, path), { recursive: true, filter });
  execFileSync('dpkg-deb', ['-Znone', '--build', root, archive]);
  const bytes = await readFile(archive);
  const digest = createHash('sha256').update(bytes).digest('hex');
  const entry = `${control}Filename: ./${name}.deb\nSize: ${bytes.length}\nSHA256: ${digest}\n\n`;
  await writeFile(join(mirror, 'Packages'), entry, { flag: 'a' });
}

describe.skipIf(because("needs Debian's PostgreSQL", major === undefined))(
  'without an installed server',
  () => {
    test("the distribution's is fetched once, and runs from the cache", async () => {
      const { folder, mirror, find } = await bareMachine();
      const server = `postgresql-${major}`;
      await publish(mirror, 'postgresql', [], `Depends: ${server}\n`);
      await publish(mirror, server, [`${INSTALLED}/${major}`, `/usr/share/postgresql/${major}`]);
      const [first, second] = await Promise.all([find(), find()]);
      expect(first.root).toBe(join(folder, 'cache', major!));
      await rm(mirror, { recursive: true });
      expect([second, await find(major)]).toEqual([first, first]);

      const { url, stop } = await startPostgres({
        dataDirectory: join(folder, 'data'),
        program: first.postgres,
        durability: 'none',
        log() {},
      });
      onTestFinished(stop);
      const client = new pg.Client(url);
      await client.connect();
      const { rows } = await client.query("select setting from pg_config where name = 'SHAREDIR'");
      await client.end();
      expect(rows).toEqual([{ setting: `${first.root}/usr/share/postgresql/${major}` }]);
    });

    test("the distribution's is replaced when the mirror has an update, and only then", async () => {
      const { folder, mirror, find, search } = await bareMachine();
      const paths = [`${INSTALLED}/${major}/bin`];
      await publish(mirror, `postgresql-${major}`, paths);
      const { root, postgres } = await find(major);
      const data = join(folder, 'data');
      await mkdir(layoutOf(data).data, { recursive: true });
      await writeFile(join(layoutOf(data).data, 'PG_VERSION'), `${major}\n`);
      const { ino } = await stat(postgres);
      await updatePostgres(data, search);
      expect((await stat(postgres)).ino).toBe(ino);

      await writeFile(join(mirror, 'Packages'), '');
      await expect(updatePostgres(data, search)).rejects.toThrow('apt-get knows no');
      await publish(mirror, `postgresql-${major}`, paths, '', 100);
      await updatePostgres(data, search);
      expect(await readFile(join(root, 'packages.txt'), 'utf8')).toContain('_100_');
      expect((await stat(postgres)).ino).not.toBe(ino);
      expect(readdirSync(search.cacheDir)).toEqual([major]);
    });

    test('the bundled one runs, with the reason, if the distribution has only an old one', async () => {
      const { mirror, lines, find } = await bareMachine();
      await publish(mirror, 'postgresql', [], 'Depends: postgresql-14\n');
      await publish(mirror, 'postgresql-14', []);
      expect(await find()).toEqual(await embeddedBinaries());
      expect(lines.at(-1)).toContain('apt-get knows no suitable package postgresql');
    });

    test('data that the bundled one made stays with it, and nothing is fetched', async () => {
      const { lines, find } = await bareMachine();
      const bundled = await embeddedBinaries();
      expect(await find(bundled.major)).toEqual(bundled);
      expect(lines).toEqual([]);
    });
  },
);
