/** `plan`, `apply` and `export` agree about any file, on a real coordinator. */
import { RESOURCE_KINDS, type PlanResult } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import * as fc from 'fast-check';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { joined } from '../../../../coordinator/test/support/people.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const env = { TM_URL: network.api.url, TM_TOKEN: await network.token() };
const HERE = `http://127.0.0.1:${await closedPort()}`;
// An export conceals the path of a webhook, so only another host shows there.
const OTHER = HERE.replace('127.0.0.1', '127.0.0.2');
const [ADA, BEN] = ['ada@example.com', 'ben@example.com'];
for (const email of [ADA, BEN]) await joined(network.api, email, { role: 'responder' });

async function run(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await tm(args, { env });
  expect(code, stderr).toBe(0);
  return stdout;
}

const one = fc.constantFrom;
type Fields = Record<string, unknown>;

/** Up to two resources, with the given fields always and the others at times. */
function listOf(always: Record<string, fc.Arbitrary<unknown>>, atTimes: typeof always = {}) {
  const fields = fc.record({ ...always, ...atTimes }, { requiredKeys: Object.keys(always) });
  return fc
    .tuple(fc.option(fields), fc.option(fields))
    .map((pair) => pair.flatMap((found, i) => (found === null ? [] : [{ id: `r${i}`, ...found }])));
}

const channels = listOf({ type: one('webhook'), url: one(`${HERE}/a`, `${OTHER}/b`) });
/** Equal values are also drawn in different spellings. */
const SECTIONS = {
  clients: listOf({ name: one('Bakery', 'Florist') }),
  channels: channels.map((some) => [{ id: 'ops', type: 'webhook', url: HERE }, ...some]),
  personalChannels: listOf(
    {
      person: one(ADA, BEN),
      by: one('channel'),
      channel: one(
        { id: 'own', type: 'webhook', url: `${HERE}/a` },
        { id: 'own', type: 'webhook', url: `${OTHER}/b` },
      ),
    },
    { after: one('2m', '120s', '5m') },
  ),
  rotations: listOf(
    {
      timezone: one('UTC', 'Europe/Berlin'),
      people: one([ADA], [ADA, BEN], [BEN, ADA]),
      start: one('2026-01-05T09:00'),
    },
    { every: one('7d', '168h', '1d') },
  ),
  routing: fc.record(
    { notify: one(['ops']), remindEvery: one('1h', '60m', '2h') },
    { requiredKeys: [] },
  ),
  sources: listOf({ type: one('grafana', 'pagerduty') }, { expectWithin: one('1h', '2h') }),
  slos: listOf(
    {
      name: one('All', 'Any'),
      selector: one<Fields>({}, { groups: ['a'] }),
      target: one(99, 99.9),
    },
    { window: one('7d', '168h', '30d') },
  ),
  maintenance: listOf({
    selector: one({}),
    cron: one('0 0 * * *', '0 1 * * *'),
    duration: one('1h', '60m', '2h'),
    timezone: one('UTC'),
    reason: one('work', 'backup'),
  }),
  statusPages: listOf(
    {
      title: one('Shop', 'Status'),
      groups: one([{ name: 'A', select: {} }], [{ name: 'B', select: {} }]),
    },
    { listed: fc.boolean() },
  ),
  slas: listOf(
    { name: one('Bakery', 'Law firm'), selector: one<Fields>({}, { groups: ['a'] }) },
    {
      credits: one([{ below: 99.9, credit: 10 }], [{ below: 99, credit: 25 }]),
      timezone: one('UTC', 'Europe/Berlin'),
    },
  ),
  monitors: listOf(
    { name: one('Shop', 'Cart'), url: one(HERE, `${HERE}/health`), enabled: one(false) },
    {
      interval: one('1m', '60s', '5m'),
      labels: one<Fields>({}, { team: 'a' }, { team: 'b' }),
      http: one<Fields>({ maxRedirects: 3 }, { maxRedirects: 20 }, { method: 'HEAD' }),
      alerts: one([{ notify: 'ops' }], [{ notify: 'ops', after: '5m' }]),
    },
  ),
};

/** The exported resources, by kind and id. */
async function exported(): Promise<Map<string, Fields>> {
  const file = JSON.parse(await run('export', '--all', '--channels', '--json')) as Record<
    string,
    Fields | Fields[]
  >;
  return new Map(
    RESOURCE_KINDS.flatMap(({ name, section, isSingle }) =>
      [file[section] ?? (isSingle ? {} : [])]
        .flat()
        .map((fields) => [`${name} ${isSingle ? name : String(fields['id'])}`, fields] as const),
    ),
  );
}

/** The top-level fields that an update names, or the other action; by kind and id. */
async function changes(command: string, path: string): Promise<Record<string, unknown>> {
  const answer = await run(
    command,
    path,
    '--prune',
    '--prune-channels',
    '--owner',
    'shop',
    '--json',
  );
  const { changes: monitors, slos = [], resources = [] } = JSON.parse(answer) as PlanResult;
  const named = [
    ...monitors.map((change) => ({ kind: 'monitor', ...change })),
    ...slos.map((change) => ({ kind: 'slo', ...change })),
    ...resources,
  ]
    .filter(({ action }) => action !== 'unchanged')
    .map(({ kind, id, action, fields = [] }) => {
      const names = new Set(fields.map(({ field }) => field.split('.')[0]));
      return [`${kind} ${id}`, action === 'update' ? names : action] as const;
    });
  return Object.fromEntries(named);
}

function differences(before: Map<string, Fields>, after: Map<string, Fields>): Fields {
  const found = [...new Set([...before.keys(), ...after.keys()])].flatMap(
    (key): [string, unknown][] => {
      const [old, now] = [before.get(key), after.get(key)];
      if (old === undefined || now === undefined) return [[key, old ? 'delete' : 'create']];
      // The server issues a first link key when `listed` changes.
      const isIssued = (name: string) => name === 'linkKey' && !(name in old) && !now['listed'];
      const names = Object.keys({ ...old, ...now }).filter(
        (name) => !isDeepStrictEqual(old[name], now[name]) && !isIssued(name),
      );
      return names.length === 0 ? [] : [[key, new Set(names)]];
    },
  );
  return Object.fromEntries(found);
}

test('a plan names all that export then shows as changed, and is empty after apply', async () => {
  expect(Object.keys(SECTIONS)).toEqual(RESOURCE_KINDS.map(({ section }) => section));
  const path = join(await scratchFolder(), 'monitors.yaml');
  const holds = fc.property(fc.record(SECTIONS), async (sections) => {
    await writeFile(path, JSON.stringify({ apiVersion: 'trustmonitor/v1', ...sections }));
    const before = await exported();
    const planned = await changes('plan', path);
    expect(await changes('apply', path)).toEqual(planned);
    expect(planned).toEqual(differences(before, await exported()));
    expect(await changes('plan', path)).toEqual({});
    await run('export', '--all', '--owner', 'shop', '-o', `${path}.exported.yaml`);
    expect(await changes('plan', `${path}.exported.yaml`)).toEqual({});
  });
  await fc.assert(holds, { numRuns: isLongRun ? 12 : 4 });
});

test('a plan prints each changed field below its resource', async () => {
  const path = join(await scratchFolder(), 'monitors.yaml');
  const write = (n: number) =>
    writeFile(
      path,
      `apiVersion: trustmonitor/v1
channels: [{ id: hook, type: webhook, url: '${HERE}/${n}' }]
statusPages:
  - { id: own, title: v${n}, groups: [{ name: All, select: {} }], access: password, password: '\${PIN}' }
monitors: [{ name: cart, url: '${HERE}', enabled: false, interval: ${n}m }]
`,
    );
  await write(2);
  expect((await tm(['validate', path])).stderr).toContain('set (or NAME_FILE): PIN');
  await tm(['apply', path], { env: { ...env, PIN: '12345678' } });
  await write(3);
  const { stdout, stderr } = await tm(['plan', path], { env: { ...env, PIN: '87654321' } });
  expect(stdout).toBe(`   MONITOR  CHANGE
~  cart     update
     interval: "2m" -> "3m"

   RESOURCE         CHANGE
~  channel hook     update
     url: (not shown)
~  status page own  update
     title: "v2" -> "v3"
     password: (not shown)
`);
  expect(stderr).toBe(`Server: ${env.TM_URL}\n\nPlan: 3 to update. Nothing was changed.\n`);
  await write(2);
  const same = await tm(['plan', path], { env: { ...env, PIN: '12345678' } });
  expect(same.stderr).toBe(`Server: ${env.TM_URL}\nPlan: 3 unchanged. Nothing was changed.\n`);
});

test.each(['validate', 'plan', 'apply'])(
  '%s names a cron that schedulers read differently',
  async (verb) => {
    const file = join(await scratchFolder(), 'jobs.yaml');
    const monitors = Object.entries({ 'Odd Mondays': '0 9 */2 * 1', Either: '0 9 1-31/2 * 1' }).map(
      ([name, cron]) => ({ name, type: 'heartbeat', heartbeat: { cron } }),
    );
    await writeFile(
      file,
      JSON.stringify({ apiVersion: 'trustmonitor/v1', owner: 'jobs', monitors }),
    );
    const { code, stderr } = await tm([verb, file], { env });
    expect(code, stderr).toBe(0);
    expect(stderr.match(/(?<=Hint: )\S+(?= .*both day fields)/g)).toEqual(['odd-mondays']);
  },
);
