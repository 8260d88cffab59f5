/** After any edits and deletions, an outage notifies those whom the forecast named, or a gap was announced. */
import {
  NO_ALERTS,
  firstDelayMs,
  forecast,
  route,
  type Routed,
} from '@trustmonitor/alerting/routing';
import { DAY_MS, GAPS_HEADER, type PlanResult } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { selectRoutedMonitors } from '../../../src/notifying/coverage/coverage-table.ts';
import { buildConfig, readSettings } from '../../../src/notifying/coverage/settings.ts';
import { watchMonitor } from '../../../src/notifying/coverage/subjects.ts';
import { incidentFacts } from '../../../src/messages/facts.ts';
import { readRoutingConfig } from '../../../src/notifying/routing/config.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { change, dailyTurns, idle, listGaps } from '../../support/gaps.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const receiver = await startReceiver();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([receiver.close(), database.close()]));

const MONITORS = ['m1', 'm2', 'm3'];
const PEOPLE = ['ada', 'ben', 'cy'].map((name) => `${name}@example.com`);
const CHANNELS = ['chat', 'ops'];
const NAMES = [
  ...CHANNELS,
  ...PEOPLE.map((email) => `person:${email}`),
  'rotation:primary',
  'rotation:primary/next',
];
const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });

type Edit = readonly [method: string, path: string, body?: unknown];
const file = (sections: object): Edit => ['POST', '/v1/apply', { monitors: [], ...sections }];
const inviting = (email: string): Edit => [
  'POST',
  '/v1/users',
  { email, roles: [{ role: 'responder' }], mail: false },
];
const filing = (person: string, after: string) => ({
  id: `${person.slice(0, 2)}-${after}`,
  person,
  by: 'channel',
  channel: hook('own'),
  after,
});

const [monitor, person, channel] = [MONITORS, PEOPLE, CHANNELS].map((ids) =>
  fc.constantFrom(...ids),
) as [fc.Arbitrary<string>, fc.Arbitrary<string>, fc.Arbitrary<string>];
const names = fc.subarray(NAMES, { maxLength: 2 });
const someNames = fc.subarray(NAMES, { minLength: 1, maxLength: 2 });
const label = fc.constantFrom('a', 'b');
const day = fc.integer({ min: 0, max: 12 });
const inDays = (days: number) => new Date(Date.now() + days * DAY_MS).toISOString();

const edit: fc.Arbitrary<Edit> = fc.oneof(
  channel.map((id): Edit => ['PUT', `/v1/channels/${id}`, hook(id)]),
  channel.map((id): Edit => ['DELETE', `/v1/channels/${id}`]),
  person.map(inviting),
  person.map((email): Edit => ['DELETE', `/v1/users/${email}`]),
  fc
    .tuple(person, fc.constantFrom('0s', '5m'))
    .map(([email, after]) => file({ personalChannels: [filing(email, after)] })),
  fc
    .shuffledSubarray(PEOPLE, { minLength: 1 })
    .map((people): Edit => ['PUT', '/v1/rotations/primary', dailyTurns('primary', people)]),
  fc.constant<Edit>(['DELETE', '/v1/rotations/primary']),
  fc
    .tuple(person, day)
    .map(([email, days]): Edit => [
      'POST',
      '/v1/rotations/primary/overrides',
      { person: email, from: inDays(days), until: inDays(days + 2) },
    ]),
  fc.tuple(someNames, someNames, label, names).map(([first, later, value, own]): Edit => [
    'PUT',
    '/v1/routing',
    {
      notify: first,
      escalate: [{ after: '10m', notify: later }],
      routes: [{ match: { labels: { escalation: value } }, notify: own, escalate: [] }],
    },
  ]),
  fc
    .tuple(monitor, fc.option(names, { freq: 2 }), label, fc.boolean())
    .map(([id, own, value, isFiled]): Edit => {
      const alerts = own?.map((notify) => ({ notify }));
      const written = idle(id, { labels: { escalation: value }, ...(alerts && { alerts }) });
      return isFiled ? file({ monitors: [written] }) : ['PUT', `/v1/monitors/${id}`, written];
    }),
);

/** Undoes most of what the last run has deleted, so that few edits are refused. */
async function restock(): Promise<void> {
  for (const email of PEOPLE) await send(inviting(email));
  const sections = {
    channels: CHANNELS.map(hook),
    personalChannels: PEOPLE.slice(0, 2).map((email) => filing(email, '0s')),
    rotations: [dailyTurns('primary', PEOPLE)],
  };
  await change(api, ...(file(sections) as [string, string, unknown]));
}

/** Returns whether the answer warns of a gap. An edit may be refused, as it would be for a user. */
async function send([method, path, body]: Edit): Promise<boolean> {
  const answer = await api.call<PlanResult | undefined>(method, path, { body });
  expect(answer.status < 500 ? '' : answer.text).toBe('');
  return answer.headers.has(GAPS_HEADER) || answer.body?.gaps !== undefined;
}

/** Lets the outage last an hour, under the settings as the live router loads them. */
async function fail(id: string, atMs: number): Promise<Record<string, number>> {
  const stored = await selectMonitor(database, id);
  if (stored === null) throw new Error(`${id} is gone`);
  const incident = { id: '00000000-0000-7000-8000-000000000000', regionsDown: [] };
  const facts = incidentFacts(stored.definition, { ...incident, verdict: 'down' });
  const config = await readRoutingConfig(database, atMs, [id]);
  const notified: Record<string, number> = {};
  let routed: Routed = route(NO_ALERTS, { atMs, news: [{ id: 1, step: 'opened', facts }] }, config);
  for (let nowMs = atMs; nowMs < atMs + 3_600_000;) {
    for (const sent of routed.sends) notified[sent.channel] ??= nowMs - atMs;
    if (routed.nextAtMs === null) break;
    nowMs = routed.nextAtMs;
    routed = route(routed.state, { atMs: nowMs, news: [] }, config);
  }
  return notified;
}

async function foresee(id: string, atMs: number): Promise<Record<string, number>> {
  const [watched] = (await selectRoutedMonitors(database, [id])).flatMap(watchMonitor);
  if (watched === undefined) throw new Error(`${id} is not watched`);
  const callees = NAMES.filter((name) => name.includes(':'));
  const config = buildConfig(await readSettings(database), callees, atMs);
  const { receivers } = forecast(watched.facts, config, atMs);
  return Object.fromEntries(receivers.map((one) => [one.channel, firstDelayMs(one)]));
}

const listSilent = async (): Promise<string[]> =>
  (await listGaps(api)).filter(({ kind }) => kind === 'nobody').flatMap((gap) => gap.monitors);

test('an outage notifies exactly those who were named, and silence was announced', async () => {
  await restock();
  await change(
    api,
    ...(file({ monitors: MONITORS.map((id) => idle(id)) }) as [string, string, unknown]),
  );
  const edits = fc.array(edit, { minLength: 4, maxLength: 8 });
  const offset = fc.integer({ min: 0, max: 13 * DAY_MS });
  let paged = 0;
  await fc.assert(
    fc.property(edits, fc.array(offset, { minLength: 3, maxLength: 3 }), async (all, offsets) => {
      await restock();
      let silent = await listSilent();
      for (const one of all) {
        const hasWarned = await send(one);
        const before = silent;
        silent = await listSilent();
        if (silent.some((id) => !before.includes(id)))
          expect([one, hasWarned]).toEqual([one, true]);
      }
      const gaps = await listGaps(api);
      for (const [i, id] of MONITORS.entries()) {
        const atMs = Date.now() + (offsets[i] ?? 0);
        const notified = await fail(id, atMs);
        expect(notified).toEqual(await foresee(id, atMs));
        const channels = Object.keys(notified);
        const isPersonal = channels.some((one) => one.startsWith('person-'));
        if (channels.length === 0) expect(silent).toContain(id);
        if (!isPersonal && (await canPage()))
          expect(gaps.flatMap((gap) => gap.monitors)).toContain(id);
        paged += Number(isPersonal);
      }
    }),
    // Runs share the database, so a shrunk case would not start from the same state.
    { numRuns: isLongRun ? 200 : 12, endOnFailure: true },
  );
  expect(paged).toBeGreaterThan(0);
}, 600_000);

/** Whether there is a rotation with a member. */
async function canPage(): Promise<boolean> {
  const { rotations, people } = (await readSettings(database)).known;
  return rotations.some(({ definition }) =>
    people.some(({ email }) => definition.people?.includes(email ?? '') === true),
  );
}
