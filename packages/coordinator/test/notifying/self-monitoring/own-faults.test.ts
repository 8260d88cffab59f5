/** What people hear when the only agent loses its line, with a real database and a fake clock. */
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { DirectNotices } from '../../../src/notifying/self-monitoring/notices/direct-notices.ts';
import type { OwnState } from '../../../src/notifying/self-monitoring/notices/urgent-notices.ts';
import { NoticeWatch } from '../../../src/notifying/self-monitoring/notices/watch.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { upsertAgentStatuses } from '../../../src/platform/store/agents.ts';
import { testStore } from '../../support/database.ts';
import { insertUnknownMonitor, takeMessages } from '../../support/notices.ts';
import { MEMBERS, T0 } from '../../support/scheduled.ts';

const { database } = await testStore();
await database.query(`insert into channel (id, definition) values ('ops', $1)`, [
  JSON.stringify({ id: 'ops', type: 'webhook', url: 'http://127.0.0.1:9/' }),
]);

let now = T0;
const log = pino({ level: 'silent' });
const AGENT = { agent: 'eu-1', region: 'eu' };
const shortages = [{ kind: 'uplink', detail: 'the internet cannot be reached' }];
const own = {
  failing: '1 of 1 monitors get no verdict' as string | null,
  isOnlyUnsigned: false,
  isOverloaded: false,
  isUnrouted: false,
  isOutboxUnwritable: false,
  isSettling: false,
  channels: [],
  machines: [{ name: 'agent eu-1', startedAtMs: T0, shortages }],
} satisfies OwnState;
const watch = new NoticeWatch({
  own,
  findCongestion: () => Promise.resolve('none'),
  calm: new Calm(),
  direct: new DirectNotices({ database, log }),
  database,
  bus: { connected: true },
  clock: () => now,
  apiUrl: 'https://tm.example',
  keyRings: {
    members: MEMBERS.filter(({ region }) => region === 'eu'),
    voters: [{ ...AGENT, sinceMs: T0 }],
  },
  name: 'here:8080',
  secretBox: new SecretBox(Buffer.alloc(32, 7)),
  onQueued: () => undefined,
  log,
});

/** Runs a check every five seconds, and returns the messages. */
async function runChecks(seconds: number): Promise<string[]> {
  for (let passed = 0; passed < seconds; passed += 5) {
    now += 5_000;
    const status = { version: '1', startedAtMs: T0, lastSeenAtMs: now, skewMs: 0 };
    await upsertAgentStatuses(database, [{ ...AGENT, ...status, spooledBatches: 0 }]);
    await watch.look();
  }
  return takeMessages(database);
}

test('a lost line is one alert, also with one monitor, and its end says how long it lasted', async () => {
  await insertUnknownMonitor(database, T0);
  await database.query(
    `insert into quarantine (region, reason, withheld_at) values ('eu', 'canaries', $1)`,
    [new Date(T0 + 3_600_000)],
  );
  expect(await runChecks(85)).toEqual(['monitoring.unknown']);
  shortages.length = 0;
  own.failing = null;
  await database.query('update monitor set deleted_at = now()');
  expect(await runChecks(60)).toEqual(['monitoring.restored']);
  const { rows } = await database.query<{ summary: string; since: string }>(
    `select message ->> 'summary' as summary, message ->> 'since' as since from alert_event order by id`,
  );
  expect(rows.map(({ summary }) => summary)).toEqual([
    'The agent in eu has lost its network connection, so outages behind it go unnoticed',
    'All monitors have a verdict again after 1 min 30 s',
  ]);
  expect(rows.map(({ since }) => Date.parse(since))).toEqual([T0, T0]);
});
