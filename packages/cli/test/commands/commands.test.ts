/** The way to a command: the help, suggestions and refusals. */
import { RESOURCE_KINDS, SLA_KIND, TEAM_KIND } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { programOf } from '../../src/commands/index.ts';
import type { Context } from '../../src/platform/context.ts';
import { EXIT } from '../../src/platform/exit.ts';
import { VERBS } from '../../src/platform/verbs/noun.ts';
import { nounOf } from '../../src/platform/verbs/view.ts';
import { tm } from '../support/harness.ts';

const { commands } = await programOf({ settings: { version: '0' } } as unknown as Context);
const run = (line: string) => tm(line.split(' '));

test('the first help fits one screen, and leads to all other commands', async () => {
  const { stdout } = await run('--help');
  const lines = stdout.split('\n');
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect([
    stdout.match(/^ {2}\S+ {2}/gm)?.length,
    stdout.match(/^ {2}trustmonitor /gm)?.length,
  ]).toEqual([12, 3]);
  expect(stdout).toContain('trustmonitor help all');
  expect((await run('help')).stdout).toBe(stdout);
  const all = (await run('help all')).stdout;
  expect(commands.map((one) => one.name()).filter((name) => !all.includes(`\n  ${name} `))).toEqual(
    ['audit'],
  );
  expect((await run('help channels add')).stdout).toMatch(/type=slack +.*url\*/);
});

test('every noun answers all five verbs', () => {
  const described = [...RESOURCE_KINDS, TEAM_KIND, SLA_KIND].map(nounOf);
  const others =
    'tokens users agents regions silences incidents alerts warnings bans deployments on-call';
  for (const noun of [...described, ...others.split(' ')]) {
    const verbs = commands.find((one) => one.name() === noun)?.commands.map((one) => one.name());
    expect(verbs?.slice(0, 5), noun).toEqual(VERBS);
  }
});

test.each([
  ['tokns', 'Did you mean tokens?'],
  ['help chanels', 'Did you mean channels?'],
  ['notifications', 'Did you mean channels?'],
  ['create channel ops', 'Did you mean channels add?'],
  ['ack latest', 'Did you mean alerts ack?'],
  ['monitors lst', 'Did you mean list?'],
  ['monitors shop', 'list, show, add, edit, delete, pause, resume'],
  ['channels rm ops', 'Did you mean delete?'],
  ['tokens revok ci', 'Did you mean delete?'],
  ['agents function lamda', 'Did you mean lambda?'],
  ['history restor shop 1', 'Did you mean restore?'],
  ['gate decision', 'Did you mean decisions?'],
  ['gate', "required option '-s, --service <name>'"],
  ['tokens edit ci --scope read', '`trustmonitor tokens add NAME`'],
  ['routing add --help', '`trustmonitor routing edit`'],
  ['slos delete monitor:shop', 'monitors edit shop slo'],
  ['channels add', 'channels add ops type=slack'],
  ['channels add ops --type slack', 'FIELD=VALUE'],
  ['channels add ops type=slack --url http://127.0.0.1:1', 'the field is url='],
  ['maintenance add x --group a --label env= --for 1h --reason r', 'selector.labels.env'],
  ['teams add x selector.groups=a selector.labels.env=', 'has no value'],
  ['monitors edit shop intervall=1m', 'did you mean interval?'],
])('%s says what to write', async (line, advice) => {
  const { code, stdout, stderr } = await run(line);
  expect([code, stdout], stderr).toEqual([EXIT.usage, '']);
  expect(stderr).toContain(advice);
});

test('released spellings are in no help and no completion', async () => {
  expect((await run('tokens --help')).stdout).not.toMatch(/\||^ {2}edit/m);
  expect((await run('tokens create --help')).stdout).toContain('trustmonitor tokens add [options]');
  const { stdout } = await run('completion bash');
  expect(stdout).toContain('"teams") echo "list show add edit delete move --help"');
  expect(/"regions add"\).*/.exec(stdout)?.[0].match(/\S+group/g)).toEqual(['--voting-group']);
});
