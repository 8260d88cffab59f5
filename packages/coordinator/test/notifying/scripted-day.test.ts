/** A day of 40 monitors, from votes to a webhook, and every message that each story causes. */
// @module-tag scenario
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hasWaitingMessages } from '../../src/recipients/channels/outbox-table.ts';
import { postgresOutbox } from '../../src/notifying/delivery/postgres-outbox.ts';
import { storedDirectory } from '../../src/notifying/delivery/stored-directory.ts';
import { OutboxSender } from '../../src/notifying/delivery/outbox-sender.ts';
import { acknowledge } from '../../src/notifying/alerts/verbs.ts';
import { isAcknowledgeable } from '../../src/messages/message.ts';
import { buildStory, type Message } from '../../src/messages/story.ts';
import { AlertRouter } from '../../src/notifying/routing/router.ts';
import { insertSilence } from '../../src/notifying/routing/silences-table.ts';
import { DirectNotices } from '../../src/notifying/self-monitoring/notices/direct-notices.ts';
import { NoticeWatch } from '../../src/notifying/self-monitoring/notices/watch.ts';
import { SloWatch } from '../../src/alerting/slo/watch.ts';
import { upsertHeldFleet } from '../../src/fleet/brake/brake-table.ts';
import { rollUp } from '../../src/history/rollups/roll-up.ts';
import { SecretBox } from '../../src/platform/runtime/secret-box.ts';
import { upsertAgentStatuses } from '../../src/platform/store/agents.ts';
import { SYSTEM } from '../../src/platform/store/audit.ts';
import { ensurePartitionsBetween } from '../../src/platform/store/partitions.ts';
import { testStore } from '../support/database.ts';
import { startReceiver } from '../support/receiver.ts';
import { insertMonitor } from '../support/rows.ts';
import { MEMBERS, scheduledMonitor, T0 } from '../support/scheduled.ts';
import { API_URL, ScriptedFleet, type Answer } from '../support/scripted-fleet.ts';
import { readSuppressions } from '../../src/alerting/slo/suppressions.ts';
import { loadObjectives } from '../../src/alerting/slo/objectives.ts';
import { statusesOf } from '../../src/alerting/slo/status.ts';
import { storedAlerts } from '../../src/notifying/routing/stored-alerts.ts';
import { Calm } from '../../src/platform/runtime/calm.ts';

/** From and to, in minutes. */
type Span = readonly [number, number];

interface Story {
  readonly down?: readonly Span[];
  readonly slow?: readonly Span[];
  readonly silence?: Span;
  readonly ackAt?: number;
  readonly settings?: object;
  readonly dependsOn?: string;
  readonly messages: readonly string[];
}

const OUTAGE = ['incident.opened', 'incident.resolved'];
const WARNING = ['warning.opened', 'warning.resolved'];
const repeat = (count: number, everyMinutes: number, minutes: number): Span[] =>
  Array.from({ length: count }, (_, i) => [i * everyMinutes, i * everyMinutes + minutes]);
const FLAPPING = [...OUTAGE, ...OUTAGE, 'monitor.flapping down'];
const PAGED = [{ notify: 'hook' }, { notify: 'boss', after: '10m' }];

const STORIES: Readonly<Record<string, Story>> = {
  healthy: { messages: [] },
  blip: { down: [[0, 0.01]], messages: [] },
  short: { down: [[0, 1.2]], messages: OUTAGE },
  plain: { down: [[0, 17]], messages: OUTAGE },
  twice: { down: repeat(2, 40, 5), messages: [...OUTAGE, ...OUTAGE] },
  long: { down: [[0, 60]], messages: ['incident.opened', 'slo.exhausted', 'incident.resolved'] },
  acknowledged: {
    down: [[0, 20]],
    ackAt: 3,
    settings: { alerts: PAGED },
    messages: ['incident.opened', 'incident.acknowledged', 'incident.resolved'],
  },
  escalated: {
    down: [[0, 20]],
    settings: { alerts: PAGED },
    messages: ['incident.opened', 'incident.escalated', 'incident.resolved', 'incident.resolved'],
  },
  silenced: { down: [[0, 5]], silence: [-1, 7], messages: [] },
  'outlasts-silence': { down: [[0, 20]], silence: [-1, 7], messages: OUTAGE },
  dependent: { down: [[0, 17]], dependsOn: 'plain', messages: [] },
  'flaps-and-recovers': {
    down: repeat(3, 6, 3),
    messages: [...FLAPPING, 'monitor.flapping up', 'monitor.settled up'],
  },
  'flaps-and-dies': {
    down: [...repeat(2, 6, 3), [12, Infinity]],
    messages: [...FLAPPING, 'incident.opened', 'monitor.settled down', 'slo.exhausted'],
  },
  'restarts-slowly': {
    down: repeat(3, 12, 2),
    slow: repeat(3, 12, 8),
    messages: [...FLAPPING, 'monitor.flapping up', 'monitor.settled up'],
  },
  slow: { slow: [[0, 20]], messages: WARNING },
  'briefly-slow': { slow: [[0, 2]], messages: [] },
  'warms-up': { down: [[0, 5]], slow: [[5, 12]], messages: OUTAGE },
  'stays-slow': { down: [[0, 5]], slow: [[5, 40]], messages: [...OUTAGE, ...WARNING] },
  'slow-and-silenced': { slow: [[0, 10]], silence: [-1, 20], messages: [] },
  'burns-without-incident': {
    slow: [[0, 2]],
    settings: { slo: { target: 99.9, degraded: 'bad' } },
    messages: ['slo.burning', 'slo.recovered'],
  },
};

/** Each story plays twice, from these minutes. The second time, a region is lost. */
const STARTS = [30, 720];
const REGION_LOST: Span = [715, 750];
const FLEET_HELD = [60, 62, 64];
const CAST = new Map<string, Story & { start: number }>(
  STARTS.flatMap((start) =>
    Object.entries(STORIES).map(
      ([name, story]) => [`${name}-${start}`, { ...story, start }] as const,
    ),
  ),
);

const { database } = await testStore();
const receiver = await startReceiver();
afterAll(() => receiver.close());

let minute = 0;
const toMs = (at: number): number => T0 + at * MINUTE_MS;
const clock = (): number => toMs(minute);
const isIn = (at: number, [from, to]: Span): boolean => from <= at && at < to;
const isLost = (region: string, at: number): boolean => region === 'ap' && isIn(at, REGION_LOST);

function answer(monitor: string, region: string, atMs: number): Answer | null {
  const at = (atMs - T0) / MINUTE_MS;
  const story = CAST.get(monitor)!;
  if (isLost(region, at)) return null;
  return (
    (['down', 'slow'] as const).find((how) =>
      story[how]?.some((span) => isIn(at - story.start, span)),
    ) ?? 'up'
  );
}

async function setUp(): Promise<ScriptedFleet> {
  const day = Math.floor(T0 / DAY_MS);
  await ensurePartitionsBetween(database, day - 1, day + 2);
  for (const id of ['hook', 'boss']) {
    const channel = { id, type: 'webhook', url: new URL(id, receiver.url).href };
    await database.query('insert into channel (id, definition) values ($1, $2)', [id, channel]);
  }
  await database.query(
    `insert into routing (definition) values ('{"notify": ["hook"], "groupIntervalMs": 0}')`,
  );
  const monitors = [];
  for (const [id, { settings, dependsOn, silence, start }] of CAST) {
    const all = {
      interval: '1m',
      slo: { target: 99.9 },
      ...settings,
      ...(dependsOn && { dependsOn: [`${dependsOn}-${start}`] }),
    };
    await insertMonitor(database, id, all);
    monitors.push(scheduledMonitor(id, all));
    if (silence === undefined) continue;
    const times = {
      startsAt: new Date(toMs(start + silence[0])),
      endsAt: new Date(toMs(start + silence[1])),
    };
    await insertSilence(database, {
      ...times,
      match: { monitors: [id] },
      reason: 'known',
      createdBy: 'ada',
    });
  }
  await database.query('update monitor set created_at = $1, shard = 0', [new Date(T0)]);
  return new ScriptedFleet(database, clock, monitors, answer);
}

/** What agents, the brake and people do in this minute. */
async function act(): Promise<void> {
  const status = {
    version: '1',
    startedAtMs: T0,
    lastSeenAtMs: clock(),
    skewMs: 0,
    spooledBatches: 0,
  };
  const alive = MEMBERS.filter(({ region }) => !isLost(region, minute));
  await upsertAgentStatuses(
    database,
    alive.map(({ region }) => ({ ...status, region, agent: `${region}-1` })),
  );
  if (FLEET_HELD.includes(minute)) {
    await upsertHeldFleet(
      database,
      'here',
      { sinceMs: clock(), flipped: 20, settled: 40 },
      new Date(clock()),
    );
  }
  for (const [id, { start, ackAt }] of CAST) {
    if (minute - start !== ackAt) continue;
    const { rows } = await database.query<{ id: string }>(
      'select id from incident where monitor = $1',
      [id],
    );
    const stored = storedAlerts(database);
    const ack = { note: null, actor: SYSTEM, atMs: Date.now() };
    await acknowledge(stored, await stored.find('id', [rows[0]!.id]), ack);
  }
}

let midway: unknown;

async function showHolds(id: string): Promise<unknown> {
  const [status] = await statusesOf(database, await loadObjectives(database, { id }), clock());
  return readSuppressions(database, status!);
}

beforeAll(async () => {
  const fleet = await setUp();
  const common = {
    database,
    clock,
    apiUrl: API_URL,
    log: pino({ level: 'error' }),
    secretBox: new SecretBox(Buffer.alloc(32, 7)),
  };
  const sender = new OutboxSender({
    ...common,
    store: postgresOutbox(database),
    directory: storedDirectory({ database, stored: storedAlerts(database) }),
  });
  const deps = { calm: new Calm(), ...common, onQueued: () => sender.wake() };
  const [router, slos] = [new AlertRouter(deps), new SloWatch(deps)];
  const notices = new NoticeWatch({
    findCongestion: () => Promise.resolve('none'),
    ...deps,
    name: 'here',
    direct: new DirectNotices(deps),
    bus: { connected: true },
    keyRings: { members: MEMBERS, voters: [] },
  });
  sender.start();
  while (minute < 24 * 60) {
    // Quiet hours pass in larger steps.
    minute += STARTS.some((start) => isIn(minute - start, [0, 90])) ? 1 : 30;
    await fleet.catchUp();
    await act();
    await rollUp(database, { rawDays: 14, minuteDays: 7 }, clock());
    await slos.run();
    await notices.look();
    while (await router.look()) continue;
    if (minute === 40) midway = await showHolds('monitor:plain-30');
    await until('the outbox is empty', async () => !(await hasWaitingMessages(database)));
  }
  await sender.stop();
}, 480_000);

const listAbout = (subject: string, received = receiver.messages): Message[] =>
  received
    .map(({ body }) => body as unknown as Message)
    .filter((one) => buildStory(one).subject === subject);

function label(message: Message): string {
  if ('topic' in message) return `${message.type} ${message.topic}`;
  return 'verdict' in message && !('incident' in message)
    ? `${message.type} ${message.verdict}`
    : message.type;
}

test.each([...CAST])('%s', (id, { messages }) => {
  expect(listAbout(id).map(label)).toEqual(messages);
});

test('each fault of our own is two messages', () => {
  expect(listAbout('monitoring', receiver.of('/hook')).map(label)).toEqual([
    'monitoring.failing fleet.held',
    'monitoring.recovered fleet.held',
    'monitoring.failing region.lost',
    'monitoring.recovered region.lost',
  ]);
});

test('the burn of a plain outage is a line in its recovery, and its hold is shown', () => {
  expect(listAbout('plain-30').map((one) => buildStory(one))).toMatchObject([
    { title: 'The plain-30 is down: HTTP 503 Service Unavailable' },
    {
      title: 'The plain-30 is up again after 17 min',
      facts: [{ value: 'has used 39 % of the 30-day error budget' }, { label: 'Target' }],
    },
  ]);
  expect(midway).toEqual({ held: [{ sli: 'availability', kind: 'explained', until: null }] });
});

test('a flapping monitor quotes the server and can be acknowledged while it is down', () => {
  const flapping = listAbout('flaps-and-recovers-30').slice(4);
  expect(flapping.map(isAcknowledgeable)).toEqual([true, false, false]);
  expect(
    flapping.map((one) => buildStory(one).lead.includes('The server says: "pool exhausted"')),
  ).toEqual([true, false, false]);
});
