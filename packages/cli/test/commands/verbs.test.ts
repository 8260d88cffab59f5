/** Walks every resource through every verb, with the examples of its own help. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MONITOR_KIND, RESOURCE_KINDS, SLA_KIND, TEAM_KIND } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { testNetwork } from '../../../coordinator/test/support/network.ts';
import { joined } from '../../../coordinator/test/support/people.ts';
import { startReceiver } from '../../../coordinator/test/support/receiver.ts';
import { ApiClient } from '../../../cli-base/src/api/client.ts';
import { EXIT } from '../../../cli-base/src/exit.ts';
import { nounOf, takesId } from '../../src/platform/verbs/view.ts';
import { scratchFolder, tm } from '../support/harness.ts';

const receiver = await startReceiver();
afterAll(() => receiver.close());
const network = await testNetwork();
await network.start();
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: await network.token() };
for (const name of ['ada', 'ben']) await joined(api, `${name}@example.com`, { role: 'editor' });
const port = await closedPort();

/** Splits as a shell does. */
const run = (line: string) =>
  tm(
    (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) =>
      word.replaceAll(/(["'])(.*?)\1/g, '$2'),
    ),
    { env },
  );

async function ok(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(line);
  expect(code, `${line}\n${stderr}`).toBe(EXIT.ok);
  return stdout;
}

const json = async <T = { id: string }>(line: string) =>
  JSON.parse(await ok(`${line} --json`)) as T;

/** With this machine in place of other hosts. */
async function readExamples(command: string): Promise<string[]> {
  const help = (await ok(`${command} --help`))
    .replaceAll(/(?<=:\/\/)[^/\s]+/g, `127.0.0.1:${port}`)
    .replace('smtp.example.com', `127.0.0.1 port=${port}`);
  const examples = help.match(/(?<=^ {2}trustmonitor ).*/gm) ?? [];
  expect(examples, command).not.toEqual([]);
  return examples;
}

test('every resource is added, listed, shown, edited and deleted', async () => {
  const kinds = [...new Set([MONITOR_KIND, ...RESOURCE_KINDS, TEAM_KIND, SLA_KIND])];
  const added: [noun: string, id: string][] = [];
  for (const kind of kinds.filter(takesId)) {
    const noun = nounOf(kind);
    for (const example of await readExamples(`${noun} add`)) {
      expect(await ok(`${example} --dry-run`)).toContain('Would add');
      const { id = 'shop' } = await json<{ id?: string }>(example);
      // A window without an id gets a new one each time.
      if (!example.startsWith('maintenance add --'))
        expect((await run(example)).stderr).toContain(`\`trustmonitor ${noun} edit ${id}\``);
      if (!kind.isSingle) expect(await ok(`${noun} list`)).toContain(id);
      expect(await ok(`${noun} show ${id}`)).not.toBe('');
      added.unshift([noun, id]);
    }
  }

  const file = join(await scratchFolder(), 'fields.yaml');
  for (const kind of kinds) {
    const noun = nounOf(kind);
    for (const example of await readExamples(`${noun} edit`)) {
      const id = takesId(kind) ? example.split(' ')[2] : '';
      const read = () => ok(`${noun} show ${id} --fields`);
      const before = await read();
      expect(await ok(`${example} --dry-run`)).toContain('Would change');
      expect(await read()).toBe(before);
      await ok(example);
      const after = await read();
      expect(after, example).not.toBe(before);
      await writeFile(file, after);
      await ok(`${noun} edit ${id} --file ${file}`);
      expect(await read()).toBe(after);
    }
  }

  await ok('routing edit notify= escalate= routes=');
  await ok('monitors edit shop alerts=');
  expect((await run('routing edit notify=hook --dry-run')).stderr).toMatch(
    /no longer gets? outages/,
  );
  for (const [noun, id] of added) {
    await ok(`${noun} delete ${id}`);
    expect((await run(`${noun} show ${id}`)).code, `${noun} ${id}`).toBe(EXIT.notFound);
  }
});

test('the other nouns take the same verbs', async () => {
  await ok('tokens add ci');
  await ok('users add cy@example.com --role viewer');
  await ok('users edit cy@example.com --role editor');
  const { id } = await json('silences add --monitor none --for 1h --reason work');
  for (const [noun, one] of Object.entries({
    tokens: 'ci',
    users: 'cy@example.com',
    silences: id,
  })) {
    for (const verb of ['list', `show ${one}`]) expect(await ok(`${noun} ${verb}`)).toContain(one);
    await ok(`${noun} delete ${one}`);
  }
  expect(await json('regions show eu')).toMatchObject({ region: 'eu' });
  for (const noun of ['regions', 'agents', 'agents tokens', 'incidents', 'monitors'])
    for (const line of [noun, `${noun} list`]) expect(await json(line)).toBeInstanceOf(Array);
  expect(await ok('gate decisions --service till')).toContain('till');
});

test('an edit keeps secrets, and never prints one', async () => {
  await ok(`channels add chat type=slack url=${receiver.url}/old`);
  expect(await ok(`channels edit chat url=${receiver.url}/horse`)).toBe(
    'Changed channel chat:\n     url: (not shown)\n',
  );
  await ok('channels edit chat timezone=Asia/Tokyo');
  await run('channels test chat');
  expect(receiver.messages.at(-1)?.path).toMatch(/\/horse$/);
});

test('a file changes only its own fields, and flags replace a selector or a schedule', async () => {
  await ok(`monitors add ${api.url} name=api interval=1h http.headers.x-key.secret=horse`);
  const file = join(await scratchFolder(), 'fields.yaml');
  await writeFile(file, '\uFEFFhttp:\r\n  method: HEAD\r\n');
  await ok(`monitors edit api --file ${file}`);
  expect(await ok('monitors show api --fields')).toMatch(/x-key:\s+secretRef/);
  expect(await ok('monitors edit api http.headers.x-key.secret=pony')).toContain('(not shown)');

  await ok('maintenance add moved --group a --from 2099-01-01T00:00:00Z --for 1h --reason r');
  await ok('maintenance edit moved --monitor api --cron "0 3 1 1 *" --for 1m');
  expect(await ok('maintenance show moved')).toContain('selector:\n  monitors:\n    - api\ncron:');
});

test('an edit says what hangs on it', async () => {
  await ok(`monitors add ${api.url} name=till group=tills interval=1h`);
  await ok('status-pages add tills title=Tills groups.0.name=All groups.0.select.groups=tills');
  for (const flag of ['--dry-run', '']) {
    const { stdout, stderr } = await run(`monitors edit till --group other ${flag}`);
    expect(stdout).toMatch(/ monitor till:\n +group: "tills" -> "other"\n$/);
    expect(stderr).toMatch(/Warning: .*status page/i);
  }
  expect((await run('monitors edit till group=tills')).stderr).toMatch(
    /tills.*till\b|till\b.*tills/,
  );
});

test('a change of what a file has applied says that the file undoes it', async () => {
  const monitors = [{ id: 'filed', name: 'cost ${HOME}', url: api.url, interval: '1h' }];
  const channels = [{ id: 'filed', type: 'slack', url: receiver.url }];
  await api.call('POST', '/v1/apply', { body: { owner: 'git', monitors, channels } });
  const file = join(await scratchFolder(), 'fields.yaml');
  await writeFile(file, await ok('monitors show filed --fields'));
  expect(await ok(`monitors edit filed --file ${file}`)).toContain('Nothing to change');
  expect(await ok('monitors show filed')).toMatch(
    /Timeout +\d+s\nRetries +\d\nAssertions +status.*\nOwner +git/,
  );
  expect((await run('channels show filde')).stderr).toContain('did you mean filed?');
  for (const verb of ['pause', 'delete']) {
    const { code, stderr } = await run(`monitors ${verb} filed absent`);
    expect(stderr).toMatch(
      /^error: there is no monitor absent .*\n +try: .*\n +code: +input.invalid/,
    );
    expect(code).toBe(2);
  }
  for (const line of [
    'monitors edit filed group=a',
    'monitors pause filed',
    'channels edit filed timezone=UTC',
    'channels delete filed',
  ])
    expect((await run(line)).stderr, line).toContain('a file of the owner git');
});

test.each([
  'slos add typo --monitor wbe target=99',
  'status-pages add typo title=T groups.0.name=A groups.0.select.monitors=wbe',
  `channels add typo type=slack url=${receiver.url} only.groups=bakry`,
  'channels edit typo only.groups=bakey',
])('a selector without monitors warns (%#)', async (line) => {
  expect((await run(line)).stderr).toContain('matches no monitor');
});

test('a limited channel that has a monitor does not warn', async () => {
  await ok(`monitors add http://127.0.0.1:${port}/ --id crumb group=Crumb`);
  expect(await run('channels edit typo only.groups=Crumb')).toMatchObject({ code: 0, stderr: '' });
});

test('an edit of several monitors changes all of them, or none', async () => {
  for (const id of ['left', 'right']) await ok(`monitors add http://127.0.0.1:${port}/ --id ${id}`);
  expect((await run('monitors edit left absent confirm.rounds=4')).code).not.toBe(0);
  const said = await ok('monitors edit left right confirm.rounds=4');
  expect(said.match(/Changed monitor \w+/g)).toEqual([
    'Changed monitor left',
    'Changed monitor right',
  ]);
});

test('the search finds a monitor by its port and by its type', async () => {
  await ok(`monitors add redis://127.0.0.1:${port} --id cache --name Cache`);
  await ok(`monitors add --id socket --name Socket type=tcp host=127.0.0.1 port=${port}`);
  const find = async (q: string) =>
    (await network.api.get<{ data: { id: string }[] }>(`/v1/monitors?q=${q}`)).data.map(
      ({ id }) => id,
    );
  expect(await find(`:${port}`)).toEqual(expect.arrayContaining(['cache', 'socket']));
  expect(await find('tcp')).toEqual(['socket']);
});

test('an edit does not overwrite a change that is made meanwhile', async () => {
  await ok('sources add raced type=grafana');
  const spy = vi.spyOn(ApiClient.prototype, 'described').mockImplementationOnce(async function (
    this: ApiClient,
    ...args
  ) {
    const read = await this.described(...args);
    await ok('sources edit raced group=theirs');
    return read;
  });
  onTestFinished(() => spy.mockRestore());
  expect((await run('sources edit raced group=mine')).stderr).toContain('run the command again');
  expect(await json('sources show raced')).toMatchObject({ group: 'theirs' });
  expect(await json('sources edit raced --group ""')).not.toHaveProperty('group');
});
