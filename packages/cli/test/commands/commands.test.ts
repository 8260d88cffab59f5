/** The way to a command: the help, suggestions and refusals. */
import { RESOURCE_KINDS, SLA_KIND, TEAM_KIND } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { programOf } from '../../src/commands/index.ts';
import type { Context } from '../../../cli-base/src/context.ts';
import { EXIT } from '../../../cli-base/src/exit.ts';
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
    [],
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
  ['monitors shop', 'list, show, add, edit, delete, deleted, restore, pause, resume'],
  ['channels rm ops', 'Did you mean delete?'],
  ['tokens delet ci', 'Did you mean delete?'],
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

test.each([
  ['agents invite --region eu', "unknown command 'invite'\n(Did you mean add?)"],
  ['agents revoke eu-1', "unknown command 'revoke'\n(Did you mean delete?)"],
  ['agents tokens invite --region eu', "unknown command 'invite'"],
  ['agents tokens revoke a', "unknown command 'revoke'"],
  ['agents function lambda --group aws', "unknown option '--group'"],
  ['alerts ack a --no-group', "unknown option '--no-group'"],
  ['audit', "unknown command 'audit'\n(Did you mean log audit, or gate decisions?)"],
  ['bans lift 192.0.2.1', "unknown command 'lift'\n(Did you mean delete?)"],
  ['demo mend', "unknown command 'mend'\n(Did you mean restore?)"],
  ['evidence latest --format bundle', 'Allowed choices are json'],
  ['export --notifications', "unknown option '--notifications'"],
  ['incidents ack a --group', "'--group"],
  ['incidents declare Slow', "unknown command 'declare'\n(Did you mean add?)"],
  ['incidents retract a', "unknown command 'retract'\n(Did you mean delete?)"],
  ['keys init --strict', "unknown option '--strict'"],
  ['keys region add eu', "unknown command 'add'\n(Did you mean allow?)"],
  ['keys region allow eu --voting-group a --group b', "unknown option '--group'"],
  ['keys region remove eu', "unknown command 'remove'\n(Did you mean disallow?)"],
  ['keys witness remove a', "unknown command 'remove'\n(Did you mean delete?)"],
  ['maintenance end db --remove', "unknown option '--remove'"],
  ['on-call now', "unknown command 'now'\n(Did you mean list?)"],
  ['on-call schedule primary', "unknown command 'schedule'"],
  ['regions add eu --group a', "unknown option '--group'"],
  ['regions remove eu', "unknown command 'remove'"],
  ['regions set eu', "unknown command 'set'\n(Did you mean edit?)"],
  ['silences end a', "unknown command 'end'\n(Did you mean delete?)"],
  ['sla remove shop', "unknown command 'remove'"],
  ['sla set shop', "unknown command 'set'"],
  ['status-pages write page.yaml', "unknown command 'write'"],
  ['teams set ops', "unknown command 'set'"],
  ['tokens create ci', "unknown command 'create'\n(Did you mean add?)"],
  ['tokens revoke ci', "unknown command 'revoke'"],
  ['users invite a@example.com', "unknown command 'invite'"],
  ['users remove a@example.com', "unknown command 'remove'"],
  ['users roles a@example.com', "unknown command 'roles'"],
])('%s is refused, and never ignored', async (line, refusal) => {
  const { code, stdout, stderr } = await run(line);
  expect([code, stdout], stderr).toEqual([EXIT.usage, '']);
  expect(stderr).toContain(refusal);
});

test('a verb that only refuses is in no help and no completion', async () => {
  expect((await run('tokens --help')).stdout).not.toMatch(/^ {2}edit/m);
  const { stdout } = await run('completion bash');
  expect(stdout).toContain('"teams") echo "list show add edit delete move --help"');
  expect(/"regions add"\).*/.exec(stdout)?.[0].match(/\S+group/g)).toEqual(['--voting-group']);
});
