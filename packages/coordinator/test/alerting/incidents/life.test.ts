/** The life of a monitor and its incident: restarts, edits, takeovers, and gaps in the monitoring. */
import { parseStatement, payloadOf } from '@trustmonitor/evidence';
import { PAYLOAD_TYPES } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, describe, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { expectVerified } from '../../support/verify.ts';

const network = await testNetwork();
const receiver = await startReceiver();
afterAll(() => receiver.close());
await network.start();
const { sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(() => network.api.pauseAll());

const put = (id: string, settings: Record<string, unknown> = {}) =>
  network.api.create(id, settings);

async function opened(id: string, settings: Record<string, unknown> = {}) {
  network.voteAll(id, 'up');
  await put(id, settings);
  await network.api.verdict(id, 'up');
  network.voteAll(id, 'down');
  return network.api.incidentOf(id, 'open');
}

/** Waits for `count` new rounds of a monitor. */
async function nextRounds(id: string, count: number): Promise<void> {
  const seen = new Set<string | undefined>([network.agent('eu-1').lastJob(id)?.round]);
  await until(`${count} rounds of ${id}`, () => {
    seen.add(network.agent('eu-1').lastJob(id)?.round);
    return seen.size > count;
  });
}

/** The reason that its last signed step gives. */
async function closedWith(incident: string): Promise<string | undefined> {
  const { state, records } = await network.api.incident(incident);
  expect(state).toBe('resolved');
  const last = records.at(-1);
  if (last === undefined) return undefined;
  return parseStatement(payloadOf(last.envelope, PAYLOAD_TYPES.record)).predicate.amendment?.reason;
}

const stepsOf = async (incident: string) =>
  (await network.api.incident(incident)).records.map(({ step }) => step);

/** One round an hour, and one at once for each revision: no other round gets in between. */
const ONE_VOTE = {
  regions: ['eu'],
  interval: '1h',
  timeout: '30s',
  confirm: { rounds: 1, after: '0s' },
};

/** Lets an incident be decided, and stops its commit at the first write, until the returned function is called. */
async function holdOpening(id: string): Promise<() => Promise<void>> {
  const eu = network.agent('eu-1');
  await put(id, ONE_VOTE);
  eu.answer(await eu.nextJob(id), 'up');
  await network.api.verdict(id, 'up');
  await put(id, { ...ONE_VOTE, name: 'Revised' });
  const job = await eu.nextJob(id);
  await network.stored();
  const release = await sql.hold('select from turn for update');
  eu.answer(job, 'down');
  await until('the commit to wait', () => sql.countBlocked("query like '%_turn(%'"));
  return release;
}

describe('a restart', () => {
  test('continues an open incident', async () => {
    const incident = await opened('restarted');
    await network.restart();
    const before = (await network.api.rounds('restarted')).data.length;
    await until(
      'rounds after the restart',
      async () => (await network.api.rounds('restarted')).data.length > before + 1,
    );
    expect(await stepsOf(incident.id)).toEqual(['open']);
    network.voteAll('restarted', 'up');
    expect((await network.api.incidentOf('restarted', 'resolved')).id).toBe(incident.id);
    expect((await network.api.incidents('restarted')).data).toHaveLength(1);
    await expectVerified(network, incident.id);
  });

  test('closes what an earlier release left open when it paused a monitor', async () => {
    const incident = await opened('left-open');
    await sql.rows(
      `update monitor_revision set definition = definition || '{"enabled": false}'
        where monitor = 'left-open'`,
    );
    await sql.rows('delete from conversion');
    await network.restart();
    await network.api.incidentOf('left-open', 'resolved');
    expect(await closedWith(incident.id)).toMatch(/^paused: /);
    await expectVerified(network, incident.id);
  });

  test('between the first failure and the second still counts the first', async () => {
    network.voteAll('half-confirmed', 'up');
    const slow = { confirm: { rounds: 2, after: '3s' } };
    await put('half-confirmed', slow);
    await network.api.verdict('half-confirmed', 'up');
    network.voteAll('half-confirmed', 'down');
    const first = await until('a round that says down', async () =>
      (await network.api.rounds('half-confirmed')).data.find(({ verdict }) => verdict === 'down'),
    );
    await network.restart();
    const incident = await network.api.incidentOf('half-confirmed', 'open');
    const records = (await network.api.incident(incident.id)).records;
    const payload = Buffer.from(records[0]!.envelope.payload, 'base64').toString();
    expect(payload).toContain(first.id);
    await expectVerified(network, incident.id);
  });

  test('with a clock that was set back still makes evidence that verifies', async () => {
    network.voteAll('set-back', 'up');
    await put('set-back');
    await network.api.verdict('set-back', 'up');
    await network.stop();
    // As if the process before had run on a machine whose clock was 20 s ahead.
    await sql.rows(
      `update monitor_state set state = jsonb_set(state, '{clock}', to_jsonb($1::bigint))
        where monitor = 'set-back'`,
      [Date.now() + 20_000],
    );
    await network.start();
    network.voteAll('set-back', 'down');
    const incident = await network.api.incidentOf('set-back', 'open');
    await expectVerified(network, incident.id);
  });

  test('with the wrong secret key affects only monitors that have secrets', async () => {
    network.voteAll('has-secret', 'up');
    await put('has-secret', { http: { headers: { authorization: 'Bearer hunter2' } } });
    await network.api.verdict('has-secret', 'up');
    await network.stop();
    const path = `${network.config.secretKeyFile}.other`;
    await network.start({ secretKeyFile: path });
    expect(network.logs).toContainEqual(
      expect.objectContaining({ msg: 'cannot schedule a monitor', monitor: 'has-secret' }),
    );
    network.voteAll('beside-secret', 'up');
    await put('beside-secret');
    await network.api.verdict('beside-secret', 'up');
    await network.restart();
  });
});

describe('an edit', () => {
  test('in the middle of an incident keeps it, and a new policy decides its end', async () => {
    const incident = await opened('edited');
    await put('edited', { name: 'Another name', quorum: 'all' });
    expect(await network.api.monitor('edited')).toMatchObject({ revision: 2 });
    network.voteAll('edited', 'up');
    expect((await network.api.incidentOf('edited', 'resolved')).id).toBe(incident.id);
    await expectVerified(network, incident.id);
  });

  test('of the check itself keeps it too, and the evidence holds both checks', async () => {
    const incident = await opened('moved');
    await put('moved', { url: 'https://new-home.example/' });
    network.voteAll('moved', 'up');
    expect((await network.api.incidentOf('moved', 'resolved')).id).toBe(incident.id);
    await expectVerified(network, incident.id);
    const text = new TextDecoder().decode(await network.api.evidence(incident.id));
    const { definitions } = JSON.parse(text) as { definitions: { url: string }[] };
    expect(definitions.map(({ url }) => url)).toEqual([
      'https://moved.example/',
      'https://new-home.example/',
    ]);
  });

  test('invalidates votes for the old check', async () => {
    const eu = network.agent('eu-1');
    eu.behave('rechecked', () => null);
    for (const name of ['ap-1', 'us-1']) network.agent(name).behave('rechecked', () => 'up');
    await put('rechecked', { timeout: '1s' });
    const job = await until('a job', () => eu.lastJob('rechecked'));
    await put('rechecked', { timeout: '1s', url: 'https://elsewhere.example/' });
    const next = await until('a job for the new check', () => {
      const last = eu.lastJob('rechecked');
      return last?.check.digest === job.check.digest ? null : last;
    });
    // The old check's result, in the new check's round.
    const sealed = eu.send(eu.resultOf(next, { check: job.check.digest, outcome: 'down' }));
    await eu.receiptOf(sealed);
    const rows = await sql.rows<{ counted: boolean }>(
      "select counted from any_result where batch = decode($1, 'hex')",
      [sealed.digest],
    );
    expect(rows).toEqual([{ counted: false }]);
  });

  test('that disables a monitor in the middle of a round ends its rounds, until it is enabled', async () => {
    const incident = await opened('disabled');
    await put('disabled', { enabled: false });
    expect(await closedWith(incident.id)).toMatch(/^paused: /);
    await expectVerified(network, incident.id);
    const eu = network.agent('eu-1');
    // A running decision may send one more job; another monitor serves as a clock.
    network.voteAll('ticker', 'up');
    await put('ticker');
    await nextRounds('ticker', 2);
    const last = eu.lastJob('disabled')?.round;
    await nextRounds('ticker', 3);
    expect(eu.lastJob('disabled')?.round).toBe(last);
    await put('disabled');
    // It still fails: that is another incident.
    expect((await network.api.incidentOf('disabled', 'open')).id).not.toBe(incident.id);
    expect(eu.lastJob('disabled')?.round).not.toBe(last);
  });

  test('that pauses a monitor while its incident is being opened opens none', async () => {
    const release = await holdOpening('overtaken');
    await put('overtaken', { ...ONE_VOTE, enabled: false });
    await release();
    network.voteAll('bystander', 'up');
    await put('bystander');
    await network.api.verdict('bystander', 'up');
    expect(await sql.count('incident', "monitor = 'overtaken'")).toBe(0);
  });
});

describe('a deleted monitor', () => {
  test('closes its open incident atomically, and keeps its history', async () => {
    const incident = await opened('deleted');
    expect((await network.api.call('DELETE', '/v1/monitors/deleted')).status).toBe(204);
    expect((await network.api.call('GET', '/v1/monitors/deleted')).status).toBe(404);
    expect(await closedWith(incident.id)).toMatch(/^deleted: /);
    await expectVerified(network, incident.id);
    // Revisions continue if the id is reused.
    expect(await put('deleted')).toMatchObject({ revision: 2 });
  });

  test('opens no incident that is being decided at the same time', async () => {
    const release = await holdOpening('raced');
    const deleted = network.api.call('DELETE', '/v1/monitors/raced');
    expect((await deleted).status).toBe(204);
    await release();
    network.voteAll('witness', 'up');
    await put('witness');
    await network.api.verdict('witness', 'up');
    expect(await sql.count('incident', "monitor = 'raced'")).toBe(0);
  });
});

test('a coordinator that cannot bind its port takes no shards', async () => {
  const port = Number(new URL(network.coordinator.url).port);
  const running = network.coordinator;
  await expect(network.start({ httpPort: port })).rejects.toMatchObject({
    code: 'port.taken',
    where: 'TM_HTTP_ADDR',
  });
  expect(network.coordinator).toBe(running);
  expect((await network.api.call('GET', '/readyz')).status).toBe(200);
});

describe('when monitors have no quorum', () => {
  const hook = { id: 'ops', type: 'webhook', url: receiver.url };
  const aboutMonitoring = () =>
    receiver.messages.filter(({ body }) => String(body['type']).startsWith('monitoring.'));

  test('one notification covers all monitors, and one the recovery', async () => {
    const ids = ['gap-1', 'gap-2', 'gap-3', 'gap-4'];
    for (const id of ids) {
      network.voteAll(id, 'up');
      await put(id);
    }
    for (const id of ids) await network.api.verdict(id, 'up');
    // Rounds that were missed so far may have been notified too.
    await until(
      'earlier notices to end',
      async () => !(await sql.count('self_alert', 'unknown > 0')),
    );
    await network.api.call('PUT', '/v1/channels/ops', { body: hook });
    const countLogged = () => network.logs.filter(({ msg }) => msg === 'monitoring unknown').length;
    const loggedBefore = countLogged();
    for (const id of ids) network.vote(id, { eu: 'up' });
    for (const id of ids) await network.api.verdict(id, 'unknown');
    const [unknown] = await until('the notification', () => {
      const found = aboutMonitoring();
      return found.length > 0 ? found : null;
    });
    // A stalled machine can make `eu` miss a round too. Only then may it be named.
    const pages = await Promise.all(ids.map((id) => network.api.rounds(id)));
    const hasEuMissed = pages.some(({ data }) => data.some(({ votes }) => votes.length === 0));
    expect(unknown?.body).toMatchObject({
      type: 'monitoring.unknown',
      silentRegions: expect.toBeOneOf([['ap', 'us'], ...(hasEuMissed ? [['ap', 'eu', 'us']] : [])]),
    });
    expect(unknown?.body['monitors']).not.toEqual([]);
    await expect.poll(countLogged).toBe(loggedBefore + 1);
    expect((await network.api.incidents('gap-1')).data).toEqual([]);

    for (const id of ids) network.voteAll(id, 'up');
    for (const id of ids) await network.api.verdict(id, 'up');
    await until('the recovery', () =>
      aboutMonitoring().some(({ body }) => body['type'] === 'monitoring.restored'),
    );
    expect(aboutMonitoring().map(({ body }) => body['type'])).toEqual([
      'monitoring.unknown',
      'monitoring.restored',
    ]);
  });

  test('one that loses its verdict is named to its own channel, beside one that never had any', async () => {
    const { api, sql } = network;
    const abstain = (id: string, name: 'blocked_target' | 'unsupported', detail: string) => {
      const failure = { class: name, attribution: 'self', detail } as const;
      network.behave(id, (job, agent) => [agent.resultOf(job, { outcome: 'abstain', failure })]);
    };
    // Any one round may lose its votes on a busy machine, so only the agents' words are awaited.
    const hasReason = (id: string, words: string) =>
      until(`the reason of ${id}`, async () => {
        await sql.rows(`update unknown_monitor set read_at = null`);
        return (await api.monitor(id)).unknownReason?.includes(words) === true;
      });
    const got = (type: string) =>
      receiver.of('/hook/dba').find(({ body }) => body['type'] === type);
    await api.call('PUT', '/v1/channels/dba', {
      body: { ...hook, id: 'dba', url: `${receiver.url}/dba` },
    });
    abstain('nas', 'blocked_target', 'private');
    network.voteAll('shop-db', 'up');
    await put('nas', { alerts: [{ notify: 'ops' }] });
    await api.create('shop-db', { alerts: [{ notify: 'dba' }], warnings: 'off' });
    await api.verdict('shop-db', 'up');
    await hasReason('nas', 'agents may not probe (private)');
    abstain('shop-db', 'unsupported', 'no greeting');
    await hasReason('shop-db', 'this kind of check (no greeting)');
    await sql.rows(`update unknown_monitor set seen_at = seen_at - interval '1 minute'`);
    expect((await until('the warning', () => got('warning.opened'))).body).toMatchObject({
      kind: 'unknown',
      severity: 'critical',
      monitor: { id: 'shop-db' },
      summary: expect.stringContaining('has no verdict'),
    });
    await until('its reason', async () => {
      await sql.rows(`update unknown_monitor set read_at = null`);
      return (await sql.count('warning', `reason like '%no greeting%'`)) === 1;
    });
    await until('a warning that does not page', async () => {
      await sql.rows(`update unknown_monitor set read_at = null`);
      return (await sql.count('warning', `subject = 'nas' and severity = 'warning'`)) === 1;
    });
    expect(await api.get('/v1/uptime?state=unknown')).toMatchObject({
      data: expect.arrayContaining([
        expect.objectContaining({ monitor: 'nas', unknownReason: expect.any(String) }),
      ]),
    });

    network.voteAll('shop-db', 'up');
    const over = await until('the recovery', () => got('warning.resolved'));
    expect(over.body['summary']).toContain('has a verdict now');
    expect(await api.monitor('shop-db')).not.toHaveProperty('unknownReason');
    for (const id of ['nas', 'shop-db']) await api.call('DELETE', `/v1/monitors/${id}`);
  });
});
