/** Every kind of alert through its whole life: by API, command, link and phone, in both stores, and from another team. */
import type { AlertDetail, AlertResource, RoleGrant } from '@trustmonitor/protocol';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { findAlertId, KINDS_OF_ALERT } from '../../../../coordinator/src/notifying/alerts/kinds.ts';
import { SELF_CHECK_TIMES } from '../../../../coordinator/src/notifying/self-monitoring/self-check/self-check.ts';
import { listJobs } from '../../../../coordinator/src/platform/runtime/background-job.ts';
import { prepareAlerts } from '../../../../coordinator/test/support/alert-kinds.ts';
import type { ApiClient, List } from '../../../../coordinator/test/support/api-client.ts';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { joined } from '../../../../coordinator/test/support/people.ts';
import {
  startPostgresProxy,
  type PostgresProxy,
} from '../../../../coordinator/test/support/postgres-proxy.ts';
import { startReceiver } from '../../../../coordinator/test/support/receiver.ts';
import { startTwilio, type Sent } from '../../../../coordinator/test/support/services/twilio.ts';
import { callOk } from '../../../../coordinator/test/support/sources.ts';
import { tm } from '../../support/harness.ts';

let proxy!: PostgresProxy;
const network = await testNetwork(undefined, {
  databaseUrl: async (url) => (proxy = await startPostgresProxy(url)).url,
});
const receiver = await startReceiver();
const beat = () => Promise.allSettled(network.agents.map((one) => one.beat({ unrecorded: [] })));
const beating = setInterval(() => void beat(), 2_000);
afterAll(async () => {
  clearInterval(beating);
  await network.close();
  await Promise.all([proxy.close(), receiver.close()]);
});
const httpPort = await freePort();
const log = network.log();
network.log = () => log;
// The scripted agents do not answer the self-check, whose notice would take over the alert of blindness.
await network.start(
  { httpPort, publicUrl: `http://localhost:${httpPort}`, natsAdvertise: network.config.natsUrl },
  { selfCheckTimes: { ...SELF_CHECK_TIMES, tickMs: 300, failMs: 3_600_000 } },
);
await beat();
const { api, sql } = network;

async function addTeam(team: string) {
  await callOk(api, 'PUT', `/v1/teams/${team}`, { selector: { labels: { team } } });
  const input = { name: team, team, scopes: ['incidents:read', 'incidents:write'] };
  const { token } = await callOk<{ token: string }>(api, 'POST', '/v1/tokens', input);
  const run = (...args: string[]) =>
    tm(['alerts', ...args], { env: { TM_URL: api.url, TM_TOKEN: token } });
  return { api: api.as(token), run, role: { role: 'responder', team } satisfies RoleGrant };
}
const [web, other] = [await addTeam('web'), await addTeam('other')];
let twilio!: Awaited<ReturnType<typeof startTwilio>>;

/** Ada is paged first, by a webhook and a call, and Ben an hour later. */
async function setUpPaging(): Promise<void> {
  twilio = await startTwilio((url) => url);
  await callOk(api, 'PUT', '/v1/channels/account', { ...twilio.channel, id: 'account' });
  for (const id of ['ada', 'ben']) {
    // Only an admin's own webhook may have a private address.
    const person = await joined(api, `${id}@example.com`, web.role, { role: 'admin' });
    const hook = { by: 'channel', channel: { id, type: 'webhook', url: `${receiver.url}/${id}` } };
    for (const way of id === 'ada' ? [hook, { by: 'call', to: '+4930111111' }] : [hook])
      await callOk(person, 'POST', '/v1/on-call/me/channels', { ...way, after: '0s' });
  }
  const steps = {
    severity: ['critical', 'error', 'warning'],
    notify: ['person:ada@example.com'],
    escalate: [{ after: '1h', notify: ['person:ben@example.com'] }],
  };
  const matches = [{ monitors: ['notice:clock.wrong'] }, { labels: { team: 'web' } }];
  const routes = matches.map((match) => ({ ...steps, match }));
  await callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s', routes });
}

interface Paged {
  readonly kind: string;
  readonly id: string;
  readonly link: string;
  readonly call: Sent;
}

const list = async (by: ApiClient, query = '') =>
  (await by.get<List<AlertResource>>(`/v1/alerts?${query}`)).data;
const show = ({ id }: Paged) => web.api.get<AlertDetail>(`/v1/alerts/${id}`);

const [ACK, END, PAGE] = [
  /acknowledged/,
  /resolved|recovered|normal/,
  /opened|escalated|failing|burning|anomalous/,
];
const listMessages = (person: string, id: string, type: RegExp) =>
  receiver
    .of(`/hook/${person}`)
    .flatMap(({ body }) => (body['alerts'] as (typeof body)[] | undefined) ?? body)
    .filter((one) => findAlertId(one) === id && type.test(String(one['type'])));

async function findCall(id: string): Promise<Sent | undefined> {
  const [receipt] = await sql.rows<{ reference: string }>(
    'select reference from outbox_receipt r join outbox o on o.id = r.message where payload::text ~ $1',
    [id],
  );
  return twilio.sent.find(({ sid }) => sid === receipt?.reference);
}

type Verb = (alert: Paged) => Promise<unknown>;
const byApi =
  (method: string, verb: string, body?: object): Verb =>
  ({ id }) =>
    callOk(web.api, method, `/v1/alerts/${id}/${verb}`, body);
const byCommand =
  (verb: string): Verb =>
  async ({ id }) =>
    expect(await web.run(verb, id)).toMatchObject({ code: 0 });
const byKey =
  (key: string, words: string): Verb =>
  async ({ call }) =>
    expect(await twilio.press(call, key)).toContain(words);
const API = {
  by: 'web',
  escalate: byApi('POST', 'escalate'),
  ack: byApi('POST', 'ack', {}),
  unack: byApi('DELETE', 'ack'),
};
/** The API stands in for the verbs that a way does not have. */
const WAYS: Record<string, typeof API> = {
  API,
  command: {
    by: 'web',
    escalate: byCommand('escalate'),
    ack: byCommand('ack'),
    unack: byCommand('unack'),
  },
  link: { ...API, by: 'ada@example.com', ack: ({ link }) => fetch(link, { method: 'POST' }) },
  phone: {
    ...API,
    by: 'ada@example.com',
    escalate: byKey('8', '>Escalated.<'),
    ack: byKey('4', '>Acknowledged.<'),
  },
};

/** Applies the verb to each alert, and waits for the message that it causes. */
async function apply(
  all: readonly Paged[],
  verb: Verb,
  person: string,
  type: RegExp,
  where: string,
) {
  const count = (more: number) =>
    all.map(({ kind, id }) => `${kind} ${listMessages(person, id, type).length + more}`);
  const expected = count(1);
  for (const alert of all) await verb(alert);
  await expect
    .poll(() => count(0), { message: `${where}: ${type} to ${person}` })
    .toEqual(expected);
}

async function expectAll(all: readonly Paged[], fields: object, where: string): Promise<void> {
  await expect
    .poll(() => Promise.all(all.map(show)), { message: where })
    .toMatchObject(all.map(({ kind }) => ({ kind, ...fields })));
}

async function walk(all: readonly Paged[], store: string): Promise<void> {
  const { stdout } = await web.run('list');
  for (const { id } of all)
    expect(stdout).toMatch(
      new RegExp(`${id} +firing .* Notified ada .* Notifies ben \\(webhook\\) in `, 'i'),
    );
  for (const [name, { by, escalate, ack, unack }] of Object.entries(WAYS)) {
    const where = `by ${name}, in ${store}`;
    await apply(all, escalate, 'ben', PAGE, where);
    await expectAll(all, { state: 'firing', hasNextStep: false }, where);
    await apply(all, ack, 'ben', ACK, where);
    await expectAll(
      all,
      { state: 'acknowledged', needsAnswer: false, acknowledged: { by } },
      where,
    );
    await apply(all, unack, 'ada', PAGE, where);
    await expectAll(all, { state: 'firing', acknowledged: null, hasNextStep: true }, where);
  }
}

async function expectRefusals(all: readonly Paged[], store: string): Promise<void> {
  expect(await list(other.api)).toEqual([]);
  for (const { kind, id, link, call } of all) {
    for (const verb of ['show', 'ack', 'unack', 'escalate'])
      expect((await other.run(verb, id)).stderr, `${verb} ${kind}`).toContain(`no alert ${id}`);
    expect((await other.api.call('POST', `/v1/alerts/${id}/ack`, { body: {} })).status).toBe(404);
    expect((await fetch(link, { method: 'POST' })).status, kind).toBe(404);
    for (const key of ['4', '8'])
      expect(await twilio.press(call, key)).toContain('no longer respond');
  }
  await expectAll(all, { state: 'firing' }, `after another team, in ${store}`);
}

async function withoutDatabase(work: () => Promise<void>): Promise<void> {
  await network.stored();
  for (let runs = 0; runs < 3; runs++) {
    const since = new Date().toISOString();
    await until('another copy', () =>
      listJobs(log).some(
        (job) => job.name === 'copy-alerts-to-memory' && (job.lastSuccessAt ?? '') > since,
      ),
    );
  }
  // The tokens are known from these requests.
  await Promise.all([list(web.api), list(other.api)]);
  // A coordinator with nothing to commit takes long to notice the loss.
  network.voteAll('ticking', 'up');
  await api.create('ticking');
  await api.verdict('ticking', 'up');
  const from = network.logs.length;
  const goesOn = (where: string) =>
    until(`alerts ${where}`, () =>
      network.logs.slice(from).some(({ msg }) => msg.includes(`alerts go on ${where}`)),
    );
  proxy.cut();
  await goesOn('in memory');
  await work().finally(() => proxy.restore());
  await goesOn('in the database');
  await network.stored();
}

test('every kind of alert has the same life', async () => {
  network.showLogsOnFailure();
  await setUpPaging();
  const causes = await prepareAlerts(network, 'web');
  expect(Object.keys(causes).toSorted()).toEqual(Object.keys(KINDS_OF_ALERT).toSorted());
  const all: Paged[] = [];
  for (const [kind, setFiring] of Object.entries(causes)) {
    await setFiring(true);
    const { id } = await until(`the ${kind}`, async () =>
      (await list(web.api)).find((one) => one.kind === kind),
    );
    const page = await until(`the page of the ${kind}`, () => listMessages('ada', id, PAGE)[0]);
    const call = await until(`the call about the ${kind}`, () => findCall(id));
    call.state = { status: 'completed', answered_by: 'human' };
    all.push({ kind, id, call, link: String(page['acknowledgeUrl']) });
  }

  await walk(all, 'the database');
  await withoutDatabase(async () => {
    await walk(all, 'memory');
    await apply(all, WAYS['link']!.ack, 'ben', ACK, 'before the database is back');
  });
  await expectAll(all, { acknowledged: { by: 'ada@example.com' } }, 'once it is stored');
  const ids = all.map(({ id }) => id);
  expect(
    await sql.count('audit', `action like '%.acknowledged' and subject = any($1)`, [ids]),
  ).toBe(5 * all.length);
  for (const { id, record } of await list(web.api)) {
    if (record === null) continue;
    expect(await api.get(`/v1/${record}s/${id}`)).toMatchObject({
      acknowledged: { by: 'ada@example.com' },
    });
  }

  // Her acknowledgements end, and the links and calls that she got are now another team's.
  await callOk(api, 'PUT', '/v1/users/ada@example.com/roles', { roles: [other.role] });
  await expectRefusals(all, 'the database');
  await apply(all, API.ack, 'ben', ACK, 'before the database is away');
  await withoutDatabase(async () => {
    for (const alert of all) await API.unack(alert);
    await expectRefusals(all, 'memory');
  });
  await expectAll(all, { state: 'firing' }, 'once it is stored');

  await apply(
    all,
    ({ kind }) => causes[kind as keyof typeof causes](false),
    'ben',
    END,
    'at the end',
  );
  await expectAll(all, { state: 'resolved', next: null }, 'at the end');
  expect((await list(web.api, 'state=resolved')).map(({ id }) => id)).toEqual(
    ids.toSorted().toReversed(),
  );
  expect([await list(web.api), await list(other.api, 'state=resolved')]).toEqual([[], []]);
  for (const id of ids) {
    expect((await web.run('ack', id)).stderr).toBe(`Alert ${id} is resolved.\n`);
    expect((await web.api.call('POST', `/v1/alerts/${id}/escalate`)).body.code).toBe(
      'alert.not_escalated',
    );
  }
});
