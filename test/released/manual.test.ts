/**
 * The examples in the previous release's manual still work, except those that `removed.ts` names. Its command lines are parsed,
 * and its monitors and traffic files are read, by both releases. Its requests are sent to this release's server.
 */
// @module-tag scenario
import { globSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import * as traffic from '../../packages/agent/src/traffic/settings.ts';
import * as commands from '../../packages/cli/src/commands/index.ts';
import * as files from '../../packages/cli-base/src/monitors-file/load.ts';
import * as terminal from '../../packages/cli-base/src/output/terminal.ts';
import * as runner from '../../packages/cli/src/platform/run.ts';
import * as settings from '../../packages/cli-base/src/settings.ts';
import { CapturedStream, scratchFolder } from '../../packages/cli/test/support/harness.ts';
import {
  listExchanges,
  expectExchange,
} from '../../packages/coordinator/test/support/exchanges.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';
import { CHANGED_EXAMPLES } from './removed.ts';

const TODAY = { ...traffic, ...commands, ...files, ...terminal, ...runner, ...settings };
type Program = typeof TODAY;

/** Where the previous release has the same modules. */
const MODULES = [
  'agent/dist/traffic/settings',
  'cli/dist/commands/index',
  'cli/dist/platform/monitors-file/load',
  'cli/dist/platform/output/terminal',
  'cli/dist/platform/run',
  'cli/dist/platform/settings',
];

async function loadProgram(checkout: string): Promise<Program> {
  const load = (name: string): Promise<unknown> =>
    import(pathToFileURL(join(checkout, `packages/${name}.js`)).href);
  return Object.assign({}, ...(await Promise.all(MODULES.map(load)))) as Program;
}

/** Without the program's name, which a sentence may leave out. A pipe, a comment or a redirection ends one. */
function listCommandLines(page: string): string[] {
  const blocks = [...page.matchAll(/```(?:sh|console|yaml)\n(.*?)```/gs)].map(([, text]) => text!);
  const spans = [...page.replaceAll(/```.*?```/gs, '').matchAll(/`([^`]+)`/g)];
  const lines = [
    ...blocks.flatMap((text) => text.replaceAll('\\\n', ' ').split('\n')),
    ...spans.map(([, text]) =>
      text!.replaceAll('\n', ' ').replace(/^(?=[a-z-]+ [a-z-])/, 'trustmonitor '),
    ),
  ];
  const command =
    /(?<=^|[\s(/])trustmonitor(?:\.js)? +(?!trustmonitor )((?:"[^"]*"|'[^']*'|[^|#<>;&)"'])+)/g;
  return lines.flatMap((line) =>
    [...line.matchAll(command)].map(([, rest]) => rest!.trim().replaceAll(/ +/g, ' ')),
  );
}

/** The arguments that its command would get, or the error. The command itself does not run. */
async function parseLine(cli: Program, line: string): Promise<unknown[] | string> {
  const args = (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) =>
    word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  );
  const [output, env] = [new CapturedStream(), { TM_DATA_DIR: '/nonexistent/data' }];
  const context = {
    terminal: cli.terminalOn(output, output, env),
    settings: cli.readSettings(env, '0', '/usr/local/bin/trustmonitor'),
    exitCode: 0 as const,
  };
  const program = await cli.programOf(context, args);
  let parsed: unknown[] | undefined;
  // The hooks of a parent run first, before the program's own asks the server about names.
  program
    .createCommand()
    .addCommand(program)
    .hook('preAction', (_parent, command) => {
      parsed = command.args;
      throw new Error('parsed');
    });
  const code = await cli.runProgram(program, args, context);
  return parsed ?? (code === 0 ? [] : output.text);
}

/** The reader's values for the variables in examples. */
const OWN_VALUES = {
  DB_PASSWORD: 'password',
  NTFY_TOPIC: 'topic',
  NTFY_URL: 'https://ntfy.example',
  SHOP_URL: 'https://shop.example/',
  SNMP_COMMUNITY: 'public',
};
const SHOP = { url: 'https://shop.example/' };
const PAGE = { id: 'shop', title: 'Shop', groups: [{ name: 'All', select: {} }] };
const ROTATION = { id: 'a', timezone: 'UTC', people: ['a@example.com'], start: '2027-01-04T09:00' };

/** An example is a whole file, or one of these parts of one. */
const listReadings = (example: object): object[] =>
  Array.isArray(example)
    ? [{ monitors: example }, { channels: example }]
    : [
        { monitors: [SHOP], ...example },
        { monitors: [{ ...SHOP, ...example }] },
        { statusPages: [{ ...PAGE, ...example }] },
        { rotations: [{ ...ROTATION, ...example }] },
      ];

/** What `apply` would send, or the faults. */
async function readMonitors(cli: Program, file: string): Promise<object | string> {
  const result = await cli.loadMonitors(file, OWN_VALUES, { allowUnset: true });
  return result.ok ? result.loaded.body : JSON.stringify(result.faults);
}

const released = releasedProgram();

describe.skipIf(because(NOT_BUILT, released === null))('the previous manual', async () => {
  if (released === null) return;
  const cwd = released.folder;
  const read = (path: string) => readFileSync(join(cwd, path), 'utf8');
  const pages = globSync(['README.md', 'docs/**/*.md', 'deploy/**/*.md'], { cwd }).toSorted();
  const [before, now] = [await loadProgram(cwd), TODAY];
  const network = await testNetwork();
  await network.start();

  function expectListed(changed: Record<string, unknown>, isOfKind: (name: string) => boolean) {
    expect(Object.keys(changed).toSorted(), JSON.stringify(changed, null, 2)).toEqual(
      Object.keys(CHANGED_EXAMPLES).filter(isOfKind).toSorted(),
    );
  }

  test('its command lines are understood as before', async () => {
    const changed: Record<string, unknown> = {};
    let count = 0;
    for (const line of new Set(pages.map(read).flatMap(listCommandLines))) {
      const was = await parseLine(before, line);
      // What it refuses is no example, unless a sentence has only left out the arguments.
      if (typeof was === 'string' && !/missing required|required option/.test(was)) continue;
      count += 1;
      const is = await parseLine(now, line);
      if (!isDeepStrictEqual(is, was)) changed[`trustmonitor ${line}`] = is;
    }
    expect(count).toBeGreaterThan(400);
    expectListed(changed, (name) => name.startsWith('trustmonitor '));
  });

  test('a command line with an unknown word or option is told apart', async () => {
    expect(await parseLine(now, 'monitors show shop --json')).toEqual(['shop']);
    expect(await parseLine(now, 'monitors show shop --loud')).toContain('--loud');
    expect(await parseLine(now, 'monitors frobnicate shop')).toContain('frobnicate');
  });

  test('its monitors files ask for the same as before', async () => {
    const folder = await scratchFolder();
    const file = join(folder, 'monitors.yaml');
    await writeFile(join(folder, 'status.css'), ':root { --radius: 0 }');
    for (const logo of ['logo.png', 'logo-white.png'])
      await writeFile(join(folder, logo), Buffer.from('89504e470d0a1a0a', 'hex'));
    const changed: Record<string, unknown> = {};
    let count = 0;
    for (const page of pages) {
      for (const [i, [, yaml]] of [...read(page).matchAll(/```yaml\n(.*?)```/gs)].entries()) {
        for (const reading of listReadings(parse(yaml!) as object)) {
          await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', ...reading }));
          const was = await readMonitors(before, file);
          if (typeof was === 'string') continue;
          count += 1;
          const is = await readMonitors(now, file);
          if (!isDeepStrictEqual(is, was)) changed[`${page}, YAML block ${i + 1}`] = is;
          break;
        }
      }
    }
    expect(count).toBeGreaterThan(50);
    expectListed(changed, (name) => !name.startsWith('trustmonitor '));
  });

  test('its traffic files are read as before', () => {
    const examples = [...read('docs/traffic.md').matchAll(/```yaml\n(- service:.*?)```/gs)];
    expect(examples).not.toEqual([]);
    for (const [, yaml] of examples)
      expect(now.parseSources(yaml!, 'traffic.yaml')).toMatchObject(
        before.parseSources(yaml!, 'traffic.yaml'),
      );
  });

  test.each(listExchanges(read('docs/api.md')))('$request.first', (exchange) =>
    expectExchange(network.api, exchange),
  );
});
