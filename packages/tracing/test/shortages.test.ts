/** Real processes on small disks of their own, and under real limits. */
import { execFile, spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';

const MODULE = new URL('../src/shortages.ts', import.meta.url).href;
const cannotMount = because(
  'needs namespaces',
  spawnSync('unshare', ['-Urm', 'true']).status !== 0,
);

/** `before` is shell and `inside` JavaScript. The mount is visible only to this process. */
async function shortages(before: string, inside = ''): Promise<string[]> {
  const source = `import { ShortageWatch } from '${MODULE}'; import fs from 'node:fs';
    const watch = new ShortageWatch('/mnt'); ${inside}; await watch.read();
    fs.writeSync(1, JSON.stringify(watch.current.map(({ kind, detail }) => kind + ': ' + detail)));`;
  const script = `mount -t tmpfs -o size=40m,nr_inodes=20 tmpfs /mnt; ${before}
    exec "$0" --input-type=module -e "$1"`;
  const args = ['-Urm', 'sh', '-c', script, process.execPath, source];
  const { stdout } = await promisify(execFile)('unshare', args, { cwd: tmpdir() });
  return (JSON.parse(stdout) as string[]).filter((one) => !one.startsWith('memory'));
}

test.skipIf(cannotMount).each([
  [':', []],
  [
    'head -c 40370176 /dev/zero >/mnt/a',
    ['disk-day: the disk of /mnt is almost full: 2 MB are free'],
  ],
  ['cat /dev/zero >/mnt/a', ['disk: the disk of /mnt is full']],
  ['seq 30 | (cd /mnt; xargs touch)', ['disk: the disk of /mnt is full: it has no inodes left']],
  ['mount -o remount,bind,ro /mnt', ['disk: the disk of /mnt is read-only']],
])('after `%s`', { tags: 'scenario' }, async (before, expected) => {
  expect(await shortages(before)).toEqual(expected);
});

test.skipIf(cannotMount)(
  'a process without file descriptors says so',
  { tags: 'scenario' },
  async () => {
    const useAll = `try { for (;;) fs.openSync('/dev/null'); } catch {}`;
    expect(await shortages('ulimit -n 400', useAll)).toEqual([
      'descriptors: file descriptors are running out: none is left',
    ]);
  },
);

test.skipIf(cannotMount)(
  'a disk covers the reports of folders inside it, unless they are mounts',
  { tags: 'scenario' },
  async () => {
    const before = 'mkdir /mnt/same /mnt/own; mount -t tmpfs tmpfs /mnt/own';
    const inside = `const details = ['same is full', 'own is full', 'same cannot be used (EACCES)'];
    const covered = details.filter((one) => watch.covers({ detail: 'the disk of /mnt/' + one }));
    fs.writeSync(1, JSON.stringify(covered)); process.exit()`;
    expect(await shortages(before, inside)).toEqual(['same is full']);
  },
);
