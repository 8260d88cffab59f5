/** What a built checkout offers beside its API, one line each: `command monitors add`, `flag apply --prune`, `setting TM_URL`. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';

const SETTING = /\b(?:(?:TM|OTEL)_[A-Z\d_]*[A-Z\d]|DATABASE_URL)\b/g;

/** With its hidden spellings. */
export const listAcceptedNames = (checkout: string): Promise<string[]> =>
  listNames(checkout, listAccepted, findSettings(checkout, 'packages/!(testkit)/src/**/*.ts'));

/** What its help and its manual show. */
export async function listDocumentedNames(checkout: string): Promise<string[]> {
  const accepted = new Set(await listAcceptedNames(checkout));
  const shown = await listNames(checkout, listShown, findSettings(checkout, 'docs/**/*.md'));
  // The manual also has the settings of scripts and tests.
  return shown.filter((name) => accepted.has(name));
}

interface Parts {
  readonly options: Command['options'];
  readonly commands: readonly (readonly [name: string, command: Command])[];
}

const listAccepted = ({ options, commands }: Command): Parts => ({
  options,
  commands: commands.flatMap((one) =>
    [one.name(), ...one.aliases()].map((name) => [name, one] as const),
  ),
});

function listShown(command: Command): Parts {
  const help = command.createHelp();
  return {
    options: help.visibleOptions(command),
    commands: help.visibleCommands(command).map((one) => [one.name(), one]),
  };
}

/** Up to 0.11.0, a checkout ran transpiled modules. */
function locateModule(checkout: string, path: string): string {
  const isTranspiled = existsSync(join(checkout, 'scripts/build/transpile.mjs'));
  const file = isTranspiled
    ? `${path.replace('/', '/dist/')}.js`
    : `${path.replace('/', '/src/')}.ts`;
  return pathToFileURL(join(checkout, 'packages', file)).href;
}

async function listNames(
  checkout: string,
  listParts: (command: Command) => Parts,
  settings: readonly string[],
): Promise<string[]> {
  const load = (path: string) => import(locateModule(checkout, path));
  const { programOf } = (await load('cli/commands/index')) as {
    programOf: (context: object) => Promise<Command>;
  };
  const walk = (command: Command, path: string): string[] => {
    const { options, commands } = listParts(command);
    const flags = options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat());
    return [
      `command ${path}`,
      ...flags.map((flag) => `flag ${path} ${flag}`),
      ...commands.flatMap(([name, one]) => walk(one, `${path} ${name}`)),
    ];
  };
  // A test of the metrics holds this page against the source.
  const metrics = readFileSync(join(checkout, 'docs/metrics.md'), 'utf8');
  const names = [
    ...walk(await programOf({ settings: { version: '' } }), 'trustmonitor'),
    // The only public package.
    ...Object.keys((await load('client/index')) as object).map((name) => `export ${name}`),
    ...[...metrics.matchAll(/^\| `([a-z_]+)` /gm)].map(([, name]) => `metric ${name}`),
    ...settings.map((name) => `setting ${name}`),
  ];
  return [...new Set(names)].toSorted();
}

const findSettings = (cwd: string, pattern: string): string[] =>
  globSync(pattern, { cwd }).flatMap(
    (file) => readFileSync(join(cwd, file), 'utf8').match(SETTING) ?? [],
  );
