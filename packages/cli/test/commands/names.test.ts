/** Names in place of ids, selectors, and errors in plain words, against a real coordinator. */
import { RESOURCE_KINDS, TEAM_KIND } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { testNetwork } from '../../../coordinator/test/support/network.ts';
import { programOf } from '../../src/commands/index.ts';
import { ACTING_TOOLS } from '../../src/commands/mcp/acting-tools.ts';
import { READING_TOOLS } from '../../src/commands/mcp/reading-tools.ts';
import { runTool } from '../../src/commands/mcp/tool.ts';
import { ApiClient } from '../../../cli-base/src/api/client.ts';
import { EXIT } from '../../../cli-base/src/exit.ts';
import { findKind, NAMED_KINDS, placeholderOf } from '../../src/platform/names/references.ts';
import { terminalOn } from '../../../cli-base/src/output/terminal.ts';
import { readSettings } from '../../../cli-base/src/settings.ts';
import { nounOf } from '../../src/platform/verbs/view.ts';
import { CapturedStream, tm } from '../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: await network.token() };
const run = (...args: string[]) => tm(args, { env });
async function json<T>(...args: string[]): Promise<T> {
  const { stdout, stderr, code } = await run(...args, '--json');
  expect(code, stderr).toBe(EXIT.ok);
  return JSON.parse(stdout) as T;
}
const list = async (...flags: string[]) =>
  (await json<{ id: string }[]>('monitors', 'list', ...flags)).map(({ id }) => id);

for (const [id, name, group] of [
  ['bakery', 'Bakery website', 'food'],
  ['till', 'bakery', 'food'],
  ['nightly', 'backup', 'jobs'],
  ['twin-1', 'The twin', 'twins'],
  ['twin-2', 'The twin', 'twins'],
] as const) {
  const body = { name, group, type: 'heartbeat', heartbeat: { period: '1d' } };
  await api.call('PUT', `/v1/monitors/${id}`, { body });
}

const flatten = (command: Command, words: string[]): [string[], Command][] => [
  [words, command],
  ...command.commands.flatMap((one) => flatten(one, [...words, one.name()])),
];
const program = await programOf({
  terminal: terminalOn(new CapturedStream(), new CapturedStream(), {}),
  settings: readSettings({}, '0.0.0-test', 'trustmonitor'),
  exitCode: 0,
});
const COMMANDS = flatten(program, []);

test.each([
  ['Bakery website', 'bakery'],
  ['bakery', 'bakery'],
  ['backup', 'nightly'],
])('%s is the monitor %s', async (given, id) => {
  expect(await json('monitors', 'show', given)).toMatchObject({ id });
});

test.each([
  ['The twin', EXIT.usage, 'name one by its id: twin-1, twin-2'],
  ['Bakery websight', EXIT.notFound, 'did you mean bakery ("Bakery website")?'],
  ['bakery WEBSITE', EXIT.notFound, 'did you mean bakery ("Bakery website")?'],
  ['nigthly', EXIT.notFound, 'did you mean nightly ("backup")?'],
])('%s is refused with advice', async (given, code, advice) => {
  const ran = await run('monitors', 'show', given);
  expect([ran.code, ran.stderr]).toEqual([code, expect.stringContaining(advice)]);
});

test('names work for other resources, in flags, and only within a team', async () => {
  await json('teams', 'add', 'ops', '--name', 'Night shift', '--group', 'jobs');
  expect(await json('teams', 'show', 'Night shift')).toMatchObject({ id: 'ops' });
  expect(await json('alerts', '--monitor', 'Bakery website')).toEqual([]);
  expect(await json('history', 'Bakery website')).toHaveLength(1);
  const flags = ['--scope', 'read', '--team', 'Night shift'];
  const { token } = await json<{ token: string }>('tokens', 'add', 'limited', ...flags);
  const show = (given: string) =>
    tm(['monitors', 'show', given], { env: { ...env, TM_TOKEN: token } });
  expect((await show('backup')).stdout).toContain('backup (nightly)');
  for (const given of ['Bakery website', 'The twin', 'bakerx']) {
    const { code, stderr } = await show(given);
    expect(code).toBe(EXIT.notFound);
    expect(stderr).not.toMatch(/did you mean|twin-1/);
  }
});

test('every kind of resource can be named', () => {
  const kinds = [...RESOURCE_KINDS, TEAM_KIND].filter(({ isSingle }) => !isSingle);
  expect(kinds.map((kind) => nounOf(kind).replace(/s$/, '')).toSorted()).toEqual(
    NAMED_KINDS.toSorted(),
  );
});

test('no command takes the bare id of what has a name', () => {
  // These have no names, or the id is a new one.
  const nameless =
    /^(?:alerts|incidents|warnings|silences|bans|deployments|evidence|agents) .*<id>$|^\S+ (?:set <id>|add (?:--id )?<id>)$|--incident <id>$/;
  const bare = COMMANDS.flatMap(([words, command]) =>
    [
      ...command.registeredArguments.map((one) => `<${one.name()}>`),
      ...command.options.map(({ flags }) => flags),
    ]
      .filter((flags) => /^ids?$/.test(placeholderOf(flags)))
      .map((flags) => [...words, flags].join(' '))
      .filter((line) => !nameless.test(line) || /--(?:monitor|source|page|team)\b/.test(line)),
  );
  expect(bare).toEqual([]);
});

test('every argument and flag that stands for a resource looks its name up', async () => {
  const valid: Record<string, string> = { '--scope': 'read', '--base': 'https://status.example/' };
  let count = 0;
  for (const [words, command] of COMMANDS) {
    const required = command.options.filter(({ mandatory }) => mandatory);
    const isNamed = (placeholder: string) => findKind(placeholder, command) !== undefined;
    const fill = (placeholder: string) => (isNamed(placeholder) ? 'No Such!' : '1h');
    const named = command.options.filter(({ flags }) => isNamed(placeholderOf(flags)));
    const args = command.registeredArguments.filter((one) => one.required || isNamed(one.name()));
    if (named.length === 0 && !args.some((one) => isNamed(one.name()))) continue;
    const flags = [...new Set([...required, ...named.slice(0, 1)])].flatMap((one) => [
      one.long ?? '',
      one.argChoices?.[0] ?? valid[one.long ?? ''] ?? fill(placeholderOf(one.flags)),
    ]);
    const line = [...words, ...args.map((one) => fill(one.name())), ...flags];
    expect.soft((await run(...line)).stderr, line.join(' ')).toMatch(/there is no .* "No Such!"/);
    count += 1;
  }
  expect(count).toBeGreaterThan(50);
});

test('every MCP tool takes a name for a monitor, and refuses without a pattern', async () => {
  const client = new ApiClient({ url: new URL(api.url), token: env.TM_TOKEN });
  for (const tool of [...READING_TOOLS, ...ACTING_TOOLS]) {
    for (const key of Object.keys(tool.input.properties)) {
      const refusal = runTool(tool, client, { [key]: key === 'search' ? 1 : 'No Such!' });
      const isMonitor =
        key === 'monitor' || (key === 'id' && !/_(?:incident|warning|silence)$/.test(tool.name));
      await expect(refusal, `${tool.name} ${key}`).rejects.toThrow(
        isMonitor ? 'there is no monitor "No Such!"' : /^[^^]+$/,
      );
    }
  }
  const show = READING_TOOLS.find(({ name }) => name === 'get_monitor')!;
  expect(await runTool(show, client, { id: 'Bakery website' })).toMatchObject({ id: 'bakery' });
});

test('list, pause and resume take selectors and a state', async () => {
  expect(await list('--group', 'food')).toEqual(['bakery', 'till']);
  expect((await run('monitors', '--monitor', 'Bakery*')).stdout).toMatch(
    /GROUP\nbakery .* food\n$/,
  );
  await json('monitors', 'pause', '--all', '--dry-run');
  await json('monitors', 'pause', 'Bakery website');
  expect(await run('monitors', 'pause', '--group', 'food')).toEqual({
    code: EXIT.ok,
    stdout: 'bakery is already paused.\ntill is paused.\n',
    stderr: 'Paused 1 monitor; 1 already paused.\n',
  });
  expect(await list('--state', 'paused')).toEqual(['bakery', 'till']);
  await json('monitors', 'resume', '--state', 'paused');
  expect(await list('--state', 'paused')).toEqual([]);
});

test.each([
  [[]],
  [['--monitor', '*']],
  [['--group', '']],
  [['--label', '']],
  [['--all', '--group', 'food']],
  [['till', 'missing']],
  [['till', 'The twin']],
])('pause %j changes nothing', async (flags) => {
  expect((await run('monitors', 'pause', ...flags)).code).not.toBe(EXIT.ok);
  expect(await list('--state', 'paused')).toEqual([]);
});

test('delete, run twice, does not go on from an id to a name', async () => {
  const body = { name: 'old', type: 'heartbeat', heartbeat: { period: '1d' } };
  for (const id of ['old', 'new']) await api.call('PUT', `/v1/monitors/${id}`, { body });
  await json('monitors', 'delete', 'old');
  expect((await run('monitors', 'delete', 'old')).code).not.toBe(EXIT.ok);
  expect((await run('monitors', 'show', 'old')).stderr).toContain('did you mean new ("old")?');
  expect(await list('--monitor', 'old')).toEqual(['new']);
  expect(await json('history', 'old')).toMatchObject([{ action: 'delete' }, { action: 'create' }]);
});

test.each([
  'monitors add x.example --id Bad_Id',
  'monitors add x.example --interval soon',
  'monitors add x.example --region Nowhere!',
  'monitors edit bakery heartbeat.period=soon',
  'monitors edit bakery alerts.0.notify=nobody',
  'channels add Bad_Id type=slack url=x',
  'silences add --monitor bakery --for soon --reason x',
  'silences show Bad_Id',
  'warnings show Bad_Id',
  'agents show Bad_Id',
  'regions show Bad_Id',
  'tokens add x --scope Bad_Scope',
  'users add nobody --role viewer',
  'sources add x type=generic resolveAfter=soon',
  'check x.example --from Nowhere!',
])('`%s` is refused without a pattern or a pointer', async (line) => {
  const { code, stderr } = await run(...line.split(' '));
  expect(code).not.toBe(EXIT.ok);
  expect(stderr).not.toMatch(
    /\^|\[a-z|\s\/[a-z]|unknown (?:option|command)|(?:params|body) is not/,
  );
});

test('what the console has imported comes from no file', async () => {
  const monitors = [
    { id: 'pasted', name: 'Pasted', type: 'heartbeat', heartbeat: { period: '1d' } },
  ];
  await api.call('POST', '/v1/apply', { body: { owner: 'import', monitors } });
  expect(await run('monitors', 'edit', 'Pasted', 'group=new')).toMatchObject({
    code: 0,
    stderr: '',
  });
});
