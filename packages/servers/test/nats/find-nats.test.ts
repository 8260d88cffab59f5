import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  chmod,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rename,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { findExposedNatsServer, findNatsServer, PINNED_NATS_SERVER } from '../../src/index.ts';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { cached } from '../../src/nats/cache.ts';
import { firstOf } from '../../src/nats/find.ts';
import { fromDebian } from '../../src/nats/from-debian.ts';
import { fromHomebrew } from '../../src/nats/from-homebrew.ts';
import { fromPath } from '../../src/nats/from-machine.ts';
import { fetchRelease } from '../../src/nats/from-release.ts';
import { releaseFor } from '../../src/nats/releases.ts';
import { isNewEnough } from '../../src/nats/version.ts';
import { updateNatsServer } from '../../src/nats/update.ts';
import { runCommand } from '../../src/run-command.ts';
import { CACHE_DIR, lineLog, scratchFolder } from '../scratch.ts';

/** A PATH folder with a `nats-server` that only prints its version. */
async function pathWith(version: string): Promise<string> {
  const folder = await scratchFolder();
  const script = join(folder, 'nats-server');
  await writeFile(script, `#!/bin/sh\necho "nats-server: v${version}"\n`);
  await chmod(script, 0o755);
  return folder;
}

describe('findNatsServer', () => {
  test('finds or fetches a real server, then uses the cache', async () => {
    const first = lineLog();
    const found = await findNatsServer({ env: process.env, cacheDir: CACHE_DIR, log: first.log });
    expect(isNewEnough(found.version)).toBe(true);

    const second = lineLog();
    const again = await findNatsServer({ env: process.env, cacheDir: CACHE_DIR, log: second.log });
    expect(again).toEqual(found);
    expect(second.lines).toEqual([]);
  });

  test('takes TM_NATS_SERVER before PATH', async () => {
    const chosen = join(await pathWith('2.10.1'), 'nats-server');
    const env = { PATH: await pathWith('2.11.0'), TM_NATS_SERVER: chosen };
    const found = await findNatsServer({ env, cacheDir: await scratchFolder(), log: () => {} });
    expect(found).toEqual({ path: chosen, version: '2.10.1', source: 'TM_NATS_SERVER' });
  });

  test('refuses a TM_NATS_SERVER that is too old', async () => {
    const env = { TM_NATS_SERVER: join(await pathWith('2.9.9'), 'nats-server') };
    const search = findNatsServer({ env, cacheDir: await scratchFolder(), log: () => {} });
    await expect(search).rejects.toMatchObject({
      code: 'nats.not_found',
      where: 'TM_NATS_SERVER',
      message: expect.stringContaining('2.9.10 or newer is needed'),
    });
  });

  test('refuses a missing TM_NATS_SERVER', async () => {
    const env = { TM_NATS_SERVER: '/nonexistent/nats-server' };
    const search = findNatsServer({ env, cacheDir: await scratchFolder(), log: () => {} });
    await expect(search).rejects.toMatchObject({ code: 'nats.not_found', where: 'TM_NATS_SERVER' });
  });

  test('takes a new enough server on PATH', async () => {
    const folder = await pathWith('2.9.10');
    const search = { env: { PATH: folder }, cacheDir: await scratchFolder(), log: () => {} };
    expect(await findNatsServer(search)).toMatchObject({ path: join(folder, 'nats-server') });
  });
});

test('an exposed broker is the pinned release, or else whatever there is', async () => {
  const cacheDir = await scratchFolder();
  const search = { env: { PATH: await pathWith('2.9.10') }, cacheDir, log: () => {} };
  for (const version of ['2.12.0', PINNED_NATS_SERVER]) {
    const program = join(await pathWith(version), 'nats-server');
    await symlink(program, join(cacheDir, `nats-server-${version}`));
  }
  expect(await findExposedNatsServer(search)).toMatchObject({ version: PINNED_NATS_SERVER });
  const away = {
    name: 'release',
    get: () => Promise.resolve({ found: false, reason: '' } as const),
  };
  expect(await findExposedNatsServer(search, away)).toMatchObject({ version: '2.9.10' });
});

test('a cached fallback without security fixes is replaced by a newer one, and no other program is', async () => {
  const offer = async (version: string) => {
    const path = join(await pathWith(version), 'nats-server');
    return [
      { name: 'mirror', get: () => Promise.resolve({ found: true, path, version } as const) },
    ];
  };
  const cacheDir = await pathWith('2.9.11');
  const search = { env: {}, cacheDir, log: () => {} };
  const update = async (program: string, version: string) => {
    await updateNatsServer(program, search, await offer(version));
    return (await runCommand(program, ['--version'])).stdout;
  };
  const program = join(cacheDir, 'nats-server');
  expect(await update(program, '2.9.10')).toContain('2.9.11');
  expect(await update(program, PINNED_NATS_SERVER)).toContain(PINNED_NATS_SERVER);
  expect(await update(program, '3.0.0')).toContain(PINNED_NATS_SERVER);
  const onPath = join(await pathWith('2.9.10'), 'nats-server');
  expect(await update(onPath, PINNED_NATS_SERVER)).toContain('2.9.10');
});

/** Detected by trying, since it needs apt, package lists and a reachable mirror. */
async function canDownloadPackage(): Promise<boolean> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-servers-'));
  const download = await runCommand('apt-get', ['download', 'nats-server'], { cwd: folder });
  await rm(folder, { recursive: true });
  return download.ok;
}

const lacksMirror = isLongRun && !(await canDownloadPackage());

describe.skipIf(because('needs apt and a mirror', lacksMirror))(
  'the Debian package (needs apt and a mirror in reach)',
  { tags: 'scenario' },
  () => {
    test('many processes may fetch it at once', { tags: 'long' }, async () => {
      const cacheDir = await scratchFolder();
      const env = await withoutNatsServer();
      const searches = [1, 2].map(() => findNatsServer({ env, cacheDir, log: () => {} }));
      const found = await Promise.all(searches);
      expect(new Set(found.map(({ path }) => path)).size).toBe(1);
      expect(found[0]?.source).toBe('the Debian or Ubuntu package');
      expect(await readdir(cacheDir)).toEqual(['nats-server-debian']);
    });

    test(
      'fetches package lists into a private folder where there are none',
      { tags: 'long' },
      async () => {
        const cacheDir = await scratchFolder();
        const empty = await scratchFolder();
        const config = join(empty, 'apt.conf');
        await mkdir(join(empty, 'lists/partial'), { recursive: true });
        await writeFile(config, `Dir::State::lists "${empty}/lists";\n`);
        const { lines, log } = lineLog();
        const env = { ...(await withoutNatsServer()), APT_CONFIG: config };
        const found = await findNatsServer({ env, cacheDir, log });
        expect(found.source).toBe('the Debian or Ubuntu package');
        expect(lines).toContainEqual(expect.stringContaining('apt-get update'));
        expect((await readdir(join(empty, 'lists'))).filter((name) => name !== 'partial')).toEqual(
          [],
        );
      },
    );
  },
);

describe('the Debian package, from a stand-in for apt', () => {
  /**
   * `apt-get` knows the package only from its lists, which are in `systemLists` unless an option moves them. No download
   * ends before `together` have begun. The package is a tarball, so that no real `dpkg` is needed.
   */
  async function standInForApt({ hasLists = true, together = 1 }) {
    const [folder, systemLists, downloads] = [
      await scratchFolder(),
      await scratchFolder(),
      await scratchFolder(),
    ];
    await mkdir(join(folder, 'usr'));
    await rename(await pathWith('2.10.27'), join(folder, 'usr/sbin'));
    if (hasLists) await writeFile(join(systemLists, 'Packages'), '');
    const aptGet = `#!/bin/sh
set -eC
lists='${systemLists}'
for word; do case "$word" in Dir::State::lists=*) lists="\${word#*=}" ;; esac; done
case " $* " in *' update '*) touch "$lists/Packages"; exit ;; esac
[ -e "$lists/Packages" ] || { echo 'E: Unable to locate package nats-server' >&2; exit 100; }
case " $* " in
  *' download --print-uris nats-server '*) echo "'file:/nats-server.deb' nats-server.deb 4200000 SHA256:0" ;;
  *' download nats-server '*)
    touch '${downloads}'/$$
    while set -- '${downloads}'/* && [ -e "$1" ] && [ $# -lt ${together} ]; do sleep 0.05; done
    tar -cf - -C '${folder}' usr > nats-server.deb ;;
  *) exit 100 ;;
esac
`;
    const dpkg = '#!/bin/sh\n[ "$1" = -x ] && mkdir -p "$3" && tar -xf "$2" -C "$3"\n';
    await writeFile(join(folder, 'apt-get'), aptGet, { mode: 0o755 });
    await writeFile(join(folder, 'dpkg'), dpkg, { mode: 0o755 });
    const cacheDir = await scratchFolder();
    return {
      env: { PATH: `${folder}${delimiter}${process.env['PATH']}` },
      cacheDir,
      systemLists,
      downloads,
      fetched: { found: true, path: join(cacheDir, 'nats-server-debian'), version: '2.10.27' },
    };
  }

  test('may be fetched twice at once, and is then in the cache', async () => {
    const { env, cacheDir, downloads, fetched } = await standInForApt({ together: 2 });
    const { lines, log } = lineLog();
    const get = () => fromDebian.get({ env, cacheDir, log });
    expect(await Promise.all([get(), get()])).toEqual([fetched, fetched]);
    expect(await readdir(cacheDir)).toEqual(['nats-server-debian']);
    expect(await get()).toEqual(fetched);
    expect(await readdir(downloads)).toHaveLength(2);
    expect(lines).not.toContainEqual(expect.stringContaining('apt-get update'));
  });

  test('is fetched without package lists, and leaves those of the system alone', async () => {
    const { env, cacheDir, systemLists, fetched } = await standInForApt({ hasLists: false });
    const { lines, log } = lineLog();
    expect(await fromDebian.get({ env, cacheDir, log })).toEqual(fetched);
    expect(lines).toEqual([
      expect.stringContaining('apt-get update'),
      expect.stringContaining('(4.2 MB)'),
    ]);
    expect(await readdir(systemLists)).toEqual([]);
    expect(await readdir(cacheDir)).toEqual(['nats-server-debian']);
  });
});

/** The environment with a PATH that has everything it had, except a nats-server. */
async function withoutNatsServer(): Promise<NodeJS.ProcessEnv> {
  const folder = await scratchFolder();
  for (const place of (process.env['PATH'] ?? '').split(delimiter)) {
    const tools = await readdir(place).catch(() => []);
    for (const tool of tools.filter((name) => name !== 'nats-server')) {
      // An earlier PATH entry takes precedence, and is already linked.
      await symlink(join(place, tool), join(folder, tool)).catch(() => {});
    }
  }
  return { ...process.env, PATH: folder, TM_NATS_SERVER: '' };
}

test('Homebrew’s bottle is unpacked into our cache, and nothing is installed', async () => {
  const [folder, cacheDir] = [await scratchFolder(), await scratchFolder()];
  const bin = join(folder, 'nats-server/2.11.0/bin');
  await mkdir(bin, { recursive: true });
  await writeFile(join(bin, 'nats-server'), '#!/bin/sh\necho "nats-server: v2.11.0"\n', {
    mode: 0o755,
  });
  // As `brew fetch` and `brew --cache` behave; everything else, such as install, is refused.
  const brew = `#!/bin/sh
case "$1" in
  fetch) tar -czf "$HOMEBREW_CACHE/bottle.tar.gz" -C '${folder}' nats-server ;;
  --cache) echo "$HOMEBREW_CACHE/bottle.tar.gz" ;;
  *) exit 1 ;;
esac
`;
  await writeFile(join(folder, 'brew'), brew, { mode: 0o755 });
  const env = { PATH: `${folder}${delimiter}${process.env['PATH']}` };
  const found = await fromHomebrew.get({ env, cacheDir, log: () => {} });
  const path = join(cacheDir, 'nats-server-homebrew');
  expect(found).toEqual({ found: true, path, version: '2.11.0' });
  expect(await readdir(cacheDir)).toEqual(['nats-server-homebrew']);
});

test('a cache folder that cannot be made is data.unwritable', async () => {
  const file = join(await scratchFolder(), 'a-file');
  await writeFile(file, '');
  const attempt = cached(file, 'key', () => Promise.resolve({ reason: 'not reached' }));
  await expect(attempt).rejects.toMatchObject({ code: 'data.unwritable', where: file });
});

test('an old server on PATH is skipped with a message', async () => {
  const { lines, log } = lineLog();
  const env = { PATH: await pathWith('2.2.0') };
  const result = await fromPath.get({ env, cacheDir: '', log });
  expect(result.found).toBe(false);
  expect(lines).toEqual([expect.stringContaining('2.2.0, older than 2.9.10')]);
});

test('if all sources fail, the error lists each reason and a hint', async () => {
  const nothing = () => Promise.resolve({ found: false, reason: 'closed' } as const);
  const sources = [
    { name: 'the first way', get: nothing },
    { name: 'the second way', get: nothing },
  ];
  const search = firstOf(sources, { env: {}, cacheDir: '', log: () => {} });
  await expect(search).rejects.toMatchObject({
    code: 'nats.not_found',
    message: expect.stringMatching(/the first way: closed\n\s*the second way: closed/),
    hint: expect.stringMatching(/TM_NATS_URL.*TM_NATS_SERVER.*PATH/s),
  });
});

test.each(['2.9.10', '2.9.29', '2.10.0', '2.10.0-RC.1', '3.0.0'])('%s is new enough', (version) => {
  expect(isNewEnough(version)).toBe(true);
});

test.each(['2.9.9', '2.8.99', '1.4.1', '0.0.0'])('%s is too old', (version) => {
  expect(isNewEnough(version)).toBe(false);
});

describe('the official release', () => {
  test.each(['linux', 'darwin'] as const)(
    'is pinned for %s on both usual processors',
    (platform) => {
      for (const arch of ['x64', 'arm64']) {
        const pin = releaseFor(platform, arch);
        expect(pin?.sha256).toMatch(/^[0-9a-f]{64}$/);
        expect(pin?.url).toContain(`-${platform}-`);
      }
    },
  );

  test('is undefined for other platforms', () => {
    expect(releaseFor('win32', 'x64')).toBeUndefined();
  });

  test('is unpacked when its hash is right, and refused when it is not', async () => {
    const folder = await scratchFolder();
    const member = 'nats-server-v0/nats-server';
    await mkdir(join(folder, dirname(member)));
    await writeFile(join(folder, member), 'binary');
    const archive = join(folder, 'archive.tar.gz');
    await promisify(execFile)('tar', ['-czf', archive, '-C', folder, member]);
    const bytes = await readFile(archive);
    const url = await serve(bytes);
    const sha256 = createHash('sha256').update(bytes).digest('hex');

    const target = await scratchFolder();
    const path = await fetchRelease({ url, sha256, member }, target, () => {});
    expect(await readFile(path as string, 'utf8')).toBe('binary');

    const wrong = { url, sha256: '0'.repeat(64), member };
    const elsewhere = await scratchFolder();
    expect(await fetchRelease(wrong, elsewhere, () => {})).toEqual({
      reason: expect.stringContaining(`SHA-256 ${sha256}`),
    });
    expect(await readdir(elsewhere)).toEqual([]);
  });
});

async function serve(bytes: Buffer): Promise<string> {
  const server = createServer((_request, response) => response.end(bytes)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/release.tar.gz`;
}
