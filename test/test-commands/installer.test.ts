/** The real apt-get plans an installation from an index and a list of installed packages that are made here. */
// @module-tag scenario
import { existsSync } from 'node:fs';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';
import { plant } from './support/planted.ts';

const describePackage = (name: string, version: number, more: string): string =>
  `Package: ${name}\nVersion: ${version}\nArchitecture: all\n${more}\n\n`;
const offer = (name: string) => describePackage(name, 2, `Filename: ${name}.deb\nSize: 1`);

test.skipIf(
  because('needs root and apt-get', process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')),
)('what is missing is installed, and a library that is there is not upgraded', async () => {
  const { root, write, run } = plant({
    'scripts/install.mjs': `import { installDebianPackages } from './judges/debian-packages.mjs';
      await installDebianPackages({ 'monitoring-plugins-standard': 'no-such-program' });`,
    'apt/mirror/Packages': offer('monitoring-plugins-standard') + offer('libpq5'),
    'apt/status': describePackage('libpq5', 1, 'Status: install ok installed'),
  });
  write({
    'apt/sources.list': `deb [trusted=yes] file:${root}/apt/mirror ./\n`,
    'apt/state/lists/partial/.keep': '',
    'apt/cache/archives/partial/.keep': '',
    'apt/apt.conf': `Dir::Etc "${root}/apt"; Dir::State "${root}/apt/state"; Dir::Cache "${root}/apt/cache";
      Dir::Log "${root}/apt"; Dir::State::status "${root}/apt/status";
      APT::Sandbox::User "root"; APT::Get::Simulate "true";`,
  });
  // In CI, a program that stays missing is reported with apt's output.
  const { output } = await run('install', { CI: 'true', APT_CONFIG: `${root}/apt/apt.conf` });
  expect(output.match(/^Inst \S+/gm)).toEqual(['Inst monitoring-plugins-standard']);
});
