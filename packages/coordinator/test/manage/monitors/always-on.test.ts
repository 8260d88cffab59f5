/** Monitors that were stored without the judgements that are always on get them by one new revision. */
import { checkDigest } from '@trustmonitor/evidence';
import { ALWAYS_ON, writeChoices, type PlanResult } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { COORDINATOR_VERSION } from '../../../src/platform/store/upgrade.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork([{ agent: 'eu-1', region: 'eu', group: 'a' }]);
await network.start();
const { sql } = network;

const KEY = 'a1b2c3d4e5f6';
const url = 'http://shop.example/';
const keyed = { url, http: { auth: { bearer: 'marked' }, headers: { 'x-app-key': KEY } } };
const steps = [{ open: url }, { click: { text: 'Buy' } }];

/** By id: the file's entry, an input that gives the check that was stored for it, and the judgements that it lacks. */
const MONITORS: Record<string, [filed: object, stored: object, lacks: string[]]> = {
  keyed: [keyed, { ...keyed, publicFields: ['x-app-key'] }, ['secretDetection']],
  queried: [
    { url: `${url}?app_key=${KEY}&page=1` },
    { url: `${url}?app_key=${KEY}&page=1`, publicFields: ['app_key'] },
    ['secretDetection'],
  ],
  mail: [{ type: 'smtp', host: 'a:465' }, { type: 'smtp', host: 'a:465', port: 25 }, ['hostPort']],
  'own-port': [{ type: 'tls', host: 'a:993', port: 8443 }, {}, ['hostPort']],
  h2c: [{ url, http: { version: '2' } }, {}, ['plainHttp2']],
  clicks: [{ type: 'browser', steps }, {}, ['lateScripts', 'lateHandlers']],
  plain: [{ url }, {}, []],
  public: [{ ...keyed, publicFields: ['x-app-key'] }, {}, []],
};
const IDS = Object.keys(MONITORS);
const EXPORTED = {
  defaults: { strict: writeChoices(ALWAYS_ON, false) },
  monitors: IDS.map((id) => ({ id, name: id, enabled: false, ...MONITORS[id]![0] })),
};

async function send(path: string, body: object): Promise<PlanResult> {
  const answer = await network.api.call<PlanResult>('POST', path, { body });
  expect(answer.status, answer.text).toBe(200);
  return answer.body;
}

const isDone = () => sql.count('conversion', "name = 'judgements'");
const readRevisions = () =>
  Promise.all(IDS.map(async (id) => (await network.api.monitor(id)).revision));
const REVISED = IDS.map((id) => (MONITORS[id]![2].length > 0 ? 2 : 1));

async function startAsUpgraded(): Promise<void> {
  await sql.rows(`delete from conversion where name = 'judgements'`);
  await network.restart();
}

test('each monitor that they change gets one revision, which says why', async () => {
  const monitors = EXPORTED.monitors.map((one) => ({ ...one, ...MONITORS[one.id]![1] }));
  await send('/v1/apply', { monitors });
  await sql.rows(
    `update monitor_revision
        set judgements = array(select unnest(judgements) except select unnest('{${ALWAYS_ON.join()}}'::text[])),
            definition = case when monitor = 'public' then definition else definition - 'publicFields' end`,
  );
  await startAsUpgraded();
  expect(await isDone()).toBe(1);
  expect(await readRevisions()).toEqual(REVISED);
  const entries = await sql.rows<{ subject: string; detail: { fields: { field: string }[] } }>(
    `select subject, detail from audit where action = 'monitor.updated' and actor = 'system'`,
  );
  expect(
    Object.fromEntries(entries.map((one) => [one.subject, one.detail.fields.map((f) => f.field)])),
  ).toEqual(
    Object.fromEntries(
      IDS.flatMap((id) => {
        const lacks = MONITORS[id]![2];
        return lacks.length === 0 ? [] : [[id, lacks.map((name) => `strict.${name}`)]];
      }),
    ),
  );
  const { check, checkDigest: digest } = await network.api.monitor('mail');
  expect(check).toMatchObject({ host: 'a', port: 465, smtp: { security: 'implicit' } });
  expect(digest).toBe(checkDigest(check));
  expect((await network.api.monitor('own-port')).check).toMatchObject({ port: 8443 });
  // The previous release reads a name that is missing as off.
  const complete = `revision = 2 and judgements @> '{${ALWAYS_ON.join()}}'`;
  expect(await sql.count('monitor_revision', complete)).toBe(6);
  expect(await sql.count('monitor_revision', `revision = 2 and definition::text ~ '${KEY}'`)).toBe(
    0,
  );
});

test('a file that turns them off changes nothing, and is offered nothing', async () => {
  const { changes, offers } = await send('/v1/apply', EXPORTED);
  expect(changes.map(({ action }) => action)).toEqual(IDS.map(() => 'unchanged'));
  expect(offers).toBeUndefined();
});

test('beside the previous release it is not recorded as done, and revises nothing twice', async () => {
  await sql.rows(
    `insert into coordinator (id, name, version, expires_at)
     values (gen_random_uuid(), 'previous', ${COORDINATOR_VERSION - 1}, clock_timestamp() + interval '55 seconds')`,
  );
  const last = { id: 'zebra', url, enabled: false, http: { version: '2' } };
  await send('/v1/apply', { monitors: [last] });
  await sql.rows(`update monitor_revision set judgements = '{}' where monitor = 'zebra'`);
  await startAsUpgraded();
  expect((await network.api.monitor('zebra')).revision).toBe(2);
  expect(await isDone()).toBe(0);
  expect(await readRevisions()).toEqual(REVISED);
});

test('a monitor that cannot be completed again stays as it is, and the server starts', async () => {
  const refused = { id: 'refused', enabled: false, ...keyed, publicFields: ['x-app-key'] };
  await send('/v1/apply', { monitors: [refused] });
  await sql.rows(
    `update monitor_revision set definition = jsonb_set(definition - 'publicFields', '{check,timeoutMs}', '90000')
      where monitor = 'refused'`,
  );
  await startAsUpgraded();
  expect(await sql.count('monitor_revision', "monitor = 'refused'")).toBe(1);
});

test('the check goes on with its secrets, which its definition does not show', async () => {
  await send('/v1/bulk', { ids: ['keyed'], action: 'resume' });
  const { check, secrets } = await network.agent('eu-1').nextJob('keyed');
  expect(JSON.stringify(check)).not.toContain(KEY);
  expect(secrets).toEqual({ 'http.auth.token': 'marked', 'http.headers.x-app-key': KEY });
});
