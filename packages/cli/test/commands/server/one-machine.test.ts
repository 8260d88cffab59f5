/** What the command line says of an installation on one machine. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { RegionResource } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { browserFindings } from '@trustmonitor/protocol/diagnosis';
import { examineServer } from '../../../src/commands/server/doctor/machine.ts';
import { mentionSharedMachines } from '../../../src/platform/output/shared-machines.ts';
import { pathsOf } from '../../../../cli-base/src/data-folder/paths.ts';
import { scratchFolder } from '../../support/harness.ts';

test('doctor names the console’s copy of the root key until it is gone', async () => {
  const paths = pathsOf(await scratchFolder());
  await mkdir(join(paths.agentsFolder, 'local-1'), { recursive: true });
  await mkdir(dirname(paths.rootKeyFile), { recursive: true });
  await writeFile(paths.rootKeyNoteFile, join(paths.root, 'moved-away.key'));
  await writeFile(paths.rootKeyFile, '');
  const [finding] = await examineServer(paths);
  expect(finding?.seen).toContain(paths.rootKeyFile);
  expect(finding?.advice).toContain('--root-key FILE');
  await rm(paths.rootKeyFile);
  expect(await examineServer(paths)).toEqual([]);
});

test('doctor names the only root key of `up --no-demo`, and not that of the demo', async () => {
  const paths = pathsOf(await scratchFolder());
  await mkdir(dirname(paths.rootKeyFile), { recursive: true });
  await writeFile(paths.rootKeyFile, '');
  expect(await examineServer(paths)).toEqual([]);
  await mkdir(join(paths.agentsFolder, 'local-1'), { recursive: true });
  const [finding] = await examineServer(paths);
  expect(finding).toMatchObject({ name: 'root key' });
  expect(finding?.advice).toContain('leave it here');
  expect(finding?.seen).toContain(paths.rootKeyFile);
});

test('doctor names the live agents without a browser, and what they lack', () => {
  const noBrowser = 'Install Chromium.';
  const findings = browserFindings([
    { agent: 'eu-1', state: 'alive' },
    { agent: 'local-1', state: 'alive', noBrowser },
    { agent: 'us-1', state: 'lost', noBrowser },
  ]);
  expect(findings).toMatchObject([
    { seen: 'Browser checks cannot run on local-1. Install Chromium.' },
  ]);
});

test('regions on one machine are named once, if several of them are shown', async () => {
  const regions = [
    { region: 'eu', sharesMachineWith: ['us'] },
    { region: 'us', sharesMachineWith: ['eu'] },
    { region: 'sa', sharesMachineWith: [] },
  ] as RegionResource[];
  const said: string[] = [];
  const api = { regions: () => Promise.resolve(regions) };
  const terminal = { say: (text: string) => void said.push(text) };
  await mentionSharedMachines(api, terminal, ['eu', 'sa']);
  await mentionSharedMachines(api, terminal, ['us', 'eu', 'sa']);
  expect(said).toEqual(['eu, us run on one machine, so they are one point of view.']);
});
