/**
 * Changes to a monitor with an open incident, with real processes. All rows of the table in
 * `docs/edits.md` run concurrently on one stack. Expected outcomes come from the state machine.
 */
// @module-tag scenario
// @module-tag soak
import { CHANGE_NAMES, effectOf, type ChangeName } from '@trustmonitor/alerting';
import { parseUptimeStatement, payloadOf } from '@trustmonitor/evidence';
import { PAYLOAD_TYPES, type ReportFile, type UptimePredicate } from '@trustmonitor/protocol';
import { IN_VAIN_MS, until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { startReceiver } from '../support/receiver.ts';
import { startTarget } from '../support/target.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
});
const { api } = network;
const [ops, pager] = [await startReceiver(), await startReceiver()];
const [target, other] = [await startTarget(), await startTarget()];
afterAll(() => Promise.all([ops, pager, target, other].map((server) => server.close())));

const ok = async (method: string, path: string, body?: unknown): Promise<void> => {
  const answer = await api.call(method, path, body);
  if (answer.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(answer.body)}`);
};

const channel = (id: string, url: string): Promise<void> =>
  ok('PUT', `/v1/channels/${id}`, { id, type: 'webhook', url });

/** Notifies immediately, with reminders at the minimum interval. */
const to = (notify: string) => ({ alerts: [{ notify, remindEvery: '1m' }] });

const QUICK = { interval: '3s', timeout: '1s' };
/** A write checks at once, and reminders follow the clock, so most rows need few rounds. */
const CALM = { interval: '20s', timeout: '10s' };

async function write(id: string, settings: Record<string, unknown> = {}): Promise<void> {
  await ok('PUT', `/v1/monitors/${id}`, {
    id,
    name: id,
    url: `${target.url}${id}`,
    ...(isLongRun ? QUICK : CALM),
    confirm: { rounds: 2, after: '1s' },
    ...to('ops'),
    ...settings,
  });
}

const soon = (ms: number): string => new Date(Date.now() + ms).toISOString();
const HOUR = 3_600_000;
const only = (id: string) => ({ monitors: [id] });

/** Each change applies to the monitor of the same name. */
const CHANGES: Readonly<Record<ChangeName, () => Promise<void>>> = {
  pause: () => write('pause', { enabled: false }),
  resume: () => write('resume'),
  'edit-target': () => write('edit-target', { url: other.url }),
  'edit-alerts': () => write('edit-alerts', to('pager')),
  'edit-quorum': () => write('edit-quorum', { quorum: 1 }),
  delete: () => ok('DELETE', '/v1/monitors/delete'),
  async 'rename-channel'() {
    await channel('new-name', `${ops.url}/renamed`);
    await write('rename-channel', to('new-name'));
    await ok('DELETE', '/v1/channels/old-name');
  },
  silence: () =>
    ok('POST', '/v1/silences', { match: only('silence'), until: soon(HOUR), reason: 'we know' }),
  maintenance: () =>
    ok('POST', '/v1/maintenance', {
      id: 'disks',
      selector: only('maintenance'),
      reason: 'new disks',
      from: soon(1_000),
      until: soon(HOUR),
    }),
  'drain-region': () => ok('PUT', '/v1/regions/us-east/drain', { reason: 'new switches' }),
};

const typesOf = (id: string, receiver = ops): string[] =>
  receiver.notifications.filter(({ monitor }) => monitor?.id === id).map(({ type }) => type);
const notified = (id: string, type: string, receiver = ops) =>
  until(`${type} of ${id}`, () => (typesOf(id, receiver).includes(type) ? true : null));

const incidentsOf = async (id: string) => (await api.incidents(id)).data;

/** The period's time breakdown, from the signed report. */
async function timeOf(id: string, fromMs: number, toMs: number): Promise<UptimePredicate['time']> {
  const [from, to] = [fromMs, toMs].map((ms) => new Date(ms).toISOString());
  const path = `/v1/monitors/${id}/report?from=${from}&to=${to}`;
  const look = async () => {
    const answer = await api.call<ReportFile>('GET', path);
    return answer.status === 200 ? answer.body : null;
  };
  const { report } = await until(`a report of ${id}`, look, undefined, IN_VAIN_MS);
  return parseUptimeStatement(payloadOf(report, PAYLOAD_TYPES.record)).predicate.time;
}

test('each change affects an open incident as documented', async () => {
  showLogsOnFailure(network, REGIONS);
  await ok('PUT', '/v1/routing', { groupInterval: '0s' });
  for (const [id, url] of [
    ['ops', ops.url],
    ['old-name', `${ops.url}/renamed`],
    ['pager', pager.url],
  ] as const) {
    await channel(id, url);
  }
  target.fail('all');
  other.fail('all');
  // Fails only for the region that will be drained.
  const partial = await startTarget();
  partial.fail(['us-east']);
  for (const name of CHANGE_NAMES) {
    if (name === 'drain-region')
      await write(name, { url: partial.url, partial: 'incident', ...QUICK });
    else await write(name, name === 'rename-channel' ? to('old-name') : {});
  }
  await Promise.all(CHANGE_NAMES.map((name) => notified(name, 'incident.opened')));
  // Depends on a monitor that is down, so its alerts are held until that monitor is paused.
  await write('dependent', { dependsOn: ['pause'] });
  await until('the dependent monitor to be held', async () => {
    const [incident] = await incidentsOf('dependent');
    if (incident === undefined) return null;
    const { alerts } = await api.incident(incident.id);
    return alerts.some(({ held }) => held?.by === 'pause') ? true : null;
  });
  await write('resume', { enabled: false });
  await notified('resume', 'incident.resolved');
  const before = new Map<ChangeName, string | undefined>();
  for (const name of CHANGE_NAMES) before.set(name, (await incidentsOf(name))[0]?.id);

  expect(typesOf('dependent')).toEqual([]);
  for (const name of CHANGE_NAMES) await CHANGES[name]();
  await notified('dependent', 'incident.opened');
  // Opened last, so the reminders of the others come first.
  await write('control');
  await notified('control', 'incident.opened');
  await until('the resumed monitor to fail again', async () =>
    (await incidentsOf('resume')).some(({ state }) => state === 'open') ? true : null,
  );
  const receiverOf = (name: ChangeName) => (name === 'edit-alerts' ? pager : ops);
  const heard = new Map(CHANGE_NAMES.map((name) => [name, typesOf(name, receiverOf(name)).length]));
  const fromMs = Date.now();
  await notified('control', 'incident.reminder');
  await notified('resume', 'incident.reminder');
  const toMs = Date.now();

  for (const name of CHANGE_NAMES) {
    const { incident, notifications, time, edits } = effectOf(name);
    const all = await incidentsOf(name);
    const known = all.find(({ id }) => id === before.get(name));
    const since = typesOf(name, receiverOf(name)).slice(heard.get(name));
    const isReminded = since.includes('incident.reminder');
    expect([name, isReminded]).toEqual([name, notifications === 'sent']);
    // Only a recovery seen by the checks may have resolved it.
    const mayRecover = name === 'drain-region' && edits === 'checks';
    const isOpen = incident === 'open' && !mayRecover;
    expect([name, known?.state]).toEqual([name, isOpen ? 'open' : 'resolved']);
    expect([name, all.length]).toEqual([name, incident === 'none' ? 2 : 1]);
    if (incident === 'paused' || incident === 'deleted') {
      expect(typesOf(name).at(-1)).toBe('incident.resolved');
    }
    const spent = await timeOf(name, fromMs, toMs);
    const periodMs = toMs - fromMs;
    if (time === 'not measured') expect([name, spent.unmeasuredMs]).toEqual([name, periodMs]);
    else expect(spent.unmeasuredMs + (spent.maintenanceMs ?? 0)).toBeLessThan(periodMs / 2);
  }
  // The renamed channel gets no duplicate notifications.
  expect(typesOf('rename-channel').filter((type) => type === 'incident.opened')).toHaveLength(1);
  expect(typesOf('edit-alerts')).not.toContain('incident.resolved');
  expect(typesOf('edit-alerts', pager)[0]).toBe('incident.opened');

  // Held notifications are sent when the silence or maintenance ends.
  const { body } = await api.call<{ data: { id: string }[] }>('GET', '/v1/silences?state=open');
  await ok('DELETE', `/v1/silences/${body.data[0]!.id}`);
  await ok('POST', '/v1/maintenance/disks/end');
  await notified('silence', 'incident.reminder');
  await notified('maintenance', 'incident.reminder');
  await partial.close();
});
