// Prints the exports, commands and flags of the built checkout in the given folder, as JSON.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Command } from 'commander';

const packages = join(process.argv[2], 'packages');
const names = [];

for (const folder of await readdir(packages)) {
  if (folder === 'testkit') continue;
  const manifest = await readFile(join(packages, folder, 'package.json'), 'utf8');
  const { name, exports = {} } = JSON.parse(manifest);
  for (const [entry, { default: file }] of Object.entries(exports)) {
    if (!file?.endsWith('.js')) continue;
    const exported = Object.keys(await import(join(packages, folder, file)));
    names.push(...exported.map((one) => `export ${name}${entry.slice(1)} ${one}`));
  }
}

function list(command, path) {
  names.push(`command ${path}`);
  const flags = command.options.flatMap(({ short, long }) => [short, long]).filter(Boolean);
  names.push(...flags.map((flag) => `flag ${path} ${flag}`));
  for (const child of command.commands) {
    for (const name of [child.name(), ...child.aliases()]) list(child, `${path} ${name}`);
  }
}

// Every release builds its whole program for `completion`, and then parses the arguments.
Command.prototype.parseAsync = async function () {
  list(this, this.name());
};
process.argv[2] = 'completion';
await import(join(packages, 'cli/dist/main.js'));
process.stdout.write(JSON.stringify(names));
