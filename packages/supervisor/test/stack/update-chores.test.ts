import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { readSettings } from '@trustmonitor/cli-base/settings';
import { PINNED_NATS_SERVER } from '@trustmonitor/servers';
import { expect, onTestFinished, test } from 'vitest';
import { withChores } from '../../src/stack/chores/open.ts';

test('the process for chores examines the servers in the cache, and leaves those that are current', async () => {
  const root = await mkdtemp(join(tmpdir(), 'tm-updates-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const [cache, paths] = [join(root, 'cache'), pathsOf(root)];
  const program = join(cache, 'nats-server');
  await mkdir(cache);
  const script = `#!/bin/sh\n: > "$0.asked"\necho "nats-server: v${PINNED_NATS_SERVER}"\n`;
  await writeFile(program, script, { mode: 0o755 });
  const settings = readSettings({}, '0.0.0', 'trustmonitor');
  await withChores({ settings, paths, signal: new AbortController().signal }, async (chores) => {
    await chores.updateNatsServer(program, cache);
    await chores.updatePostgres(paths.postgresFolder, cache);
  });
  expect((await readdir(cache)).toSorted()).toEqual(['nats-server', 'nats-server.asked']);
});
