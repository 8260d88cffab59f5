/** What a person reads. */
import { markOf } from '@trustmonitor/channels';
import { expect, test } from 'vitest';
import { writeFlapping } from '../../src/messages/kinds/flapping.ts';
import type { IncidentMessage } from '../../src/messages/kinds/incident.ts';
import { failingMessages, recoveredMessages } from '../../src/messages/kinds/notice.ts';
import { writeWarning } from '../../src/messages/kinds/warning.ts';
import { LocalTime } from '../../src/messages/local-time.ts';
import { groupMessages } from '../../src/messages/message.ts';
import { describeUnobserved } from '../../src/messages/regions.ts';
import { quoteServer } from '../../src/messages/server-says.ts';
import { buildStory } from '../../src/messages/story.ts';
import { ackPage } from '../../src/api/routes/on-call/ack-page.ts';
import { GROUP, incidentMessage, PAYLOADS } from '../support/messages.ts';

const reason = 'HTTP 503 Service Unavailable';
const since = '2026-01-31T02:12:00.000Z';
const read = (changes: Partial<IncidentMessage>) =>
  buildStory(
    incidentMessage({ reason, since, cause: null, ...changes }),
    new LocalTime(Date.parse(since), 'Europe/Berlin'),
  );

test('an outage is two lines and its target', () => {
  const regions = ['ap', 'eu', 'us'];
  const cause = '/health says "error: database pool exhausted" in all regions';
  expect(
    read({ regions, regionsDown: regions, cause, serverSays: 'database pool exhausted' }),
  ).toMatchObject({
    title: 'Checkout is down: HTTP 503 Service Unavailable',
    lead: 'Since 03:12 CET, seen from all 3 regions. The server says: "database pool exhausted"',
    facts: [{ label: 'Target', value: 'https://shop.example/health' }],
  });
});

test('the server is quoted once, also in the details of a mail', () => {
  const serverSays = 'pool exhausted';
  const says = '/health says "error: pool exhausted" in all regions';
  const since = 'since the deployment of 14:02 UTC';
  for (const [cause, rest] of [
    [says, undefined],
    [`Likely the database: ${says} ${since}`, `Likely the database ${since}`],
  ] as const) {
    const { fields = [] } = read({ cause, serverSays });
    expect(fields.filter(({ value }) => value.includes(serverSays))).toHaveLength(1);
    expect(fields.find(({ label }) => label === 'Cause')?.value).toBe(rest);
  }
});

test('a heartbeat names no region, and its details follow the title in local time', () => {
  const late = (time: string) =>
    `the job did not report in time (expected every 1h, with 5m of grace: it was due by ${time})`;
  const story = read({ regions: ['push'], regionsDown: ['push'], reason: late(since) });
  expect(story).toMatchObject({
    title: 'Checkout is down: the job did not report in time',
    facts: [
      { label: 'Reason', value: late('03:12 CET') },
      { label: 'Target', value: 'https://shop.example/health' },
    ],
  });
  expect(JSON.stringify(story)).not.toMatch(/region|quorum|push/i);
});

test('every title fits 100 characters, and a long name gives way to the reason', () => {
  for (const story of PAYLOADS.map((one) => buildStory(one))) {
    expect(`${markOf(story)} ${story.title}`.length).toBeLessThanOrEqual(100);
  }
  const monitor = { id: 'x', name: 'x'.repeat(200), target: '' };
  expect(read({ monitor }).title).toMatch(/^x+… is down: HTTP 503 Service Unavailable$/);
});

test('a group leads with its worst news', () => {
  expect(buildStory(GROUP).title).toBe(
    'Checkout is down: the connection was refused (203.0.113.9:443) (+1 more, 1 other recovered)',
  );
});

test('a new outage is not hidden behind the acknowledgement of another', () => {
  const monitor = { id: 'search', name: 'Search', target: '' };
  const alerts = [
    incidentMessage({ type: 'incident.acknowledged' }),
    incidentMessage({ incident: 'another', monitor, reason }),
  ];
  for (const order of [alerts, alerts.toReversed()]) {
    expect(buildStory({ ...GROUP, alerts: order }).title).toBe(
      `Search is down: ${reason} (1 other acknowledged)`,
    );
  }
});

test('a small group keeps what each server says, and since when', () => {
  const monitor = { id: 'search', name: 'Search', target: '' };
  const alerts = [
    incidentMessage({ reason, serverSays: 'pool exhausted', vendorSays: 'Pay reports no problem' }),
    incidentMessage({ incident: 'another', monitor, reason, serverSays: 'no index' }),
  ];
  const { lead, facts } = buildStory({ ...GROUP, alerts });
  expect(lead).toMatch(/^Since 12:00 UTC.*"pool exhausted"$/);
  expect(facts[0]?.value).toContain('Pay reports no problem');
  expect(facts[1]?.value).toMatch(/^Search is down: .*Since 12:00 UTC.*"no index"$/);
});

test('a group keeps the runbook of each alert, and the dashboard of the first', () => {
  const alertOf = (id: string, runbook: string | null) =>
    incidentMessage({ incident: id, monitor: { id, name: id, target: '' }, runbook });
  const [own, builtIn] = ['https://wiki.example/a', 'https://tm.example/runbooks/incident.down.md'];
  const alerts = [
    alertOf('a', own),
    alertOf('b', null),
    alertOf('c', 'Call Ada'),
    alertOf('d', own),
  ];
  const { links, facts } = buildStory({ ...GROUP, alerts });
  expect(links).toEqual([
    { label: 'Incidents', url: 'https://tm.example/incidents' },
    { label: 'Runbook', url: own },
    { label: 'Dashboard', url: 'https://graphs.example/d/checkout' },
    { label: 'Trace', url: 'https://traces.example/c0ffee' },
  ]);
  expect(facts[2]?.value).toContain('Runbook: Call Ada');
  expect(facts.slice(4)).toEqual([
    { label: 'Runbook', value: 'for b, c', link: { label: 'Open', url: builtIn } },
  ]);
  const storm = Array.from({ length: 30 }, (_, i) => alertOf(`m${i}`, own));
  expect(buildStory({ ...GROUP, alerts: storm }).links).toContainEqual({
    label: 'Runbook',
    url: own,
  });
});

test('a group of acknowledgements rings as little as one', () => {
  const type = 'incident.acknowledged';
  const monitor = { id: 'search', name: 'Search', target: '' };
  const alerts = [incidentMessage({ type }), incidentMessage({ type, monitor })];
  expect(buildStory({ ...GROUP, alerts }).alert).toBe('acknowledge');
});

const flapping = (changes: Partial<IncidentMessage>) => {
  const message = incidentMessage({ reason, ...changes });
  const atMs = Date.parse(message.at);
  const news = { isOver: false, verdict: message.verdict, atMs, sinceMs: atMs };
  return writeFlapping(message, { ...news, life: 'watched' }, 'https://tm.example');
};

test('a group says one thing of a monitor: its last state', () => {
  const over = incidentMessage({ type: 'incident.resolved', verdict: 'up', outageMs: 9000 });
  const alerts = [over, flapping({ incident: 'next' })];
  for (const order of [alerts, alerts.toReversed()]) {
    const story = buildStory({ ...GROUP, alerts: order });
    expect(story.title).toBe(`Checkout is down, and flapping: ${reason}`);
    expect(JSON.stringify(story)).not.toContain('up again');
  }
  expect(buildStory({ ...GROUP, alerts: [flapping({}), over] })).toMatchObject({
    title: 'Checkout is up again after 9 s',
    alert: 'close',
  });
});

test('a flapping monitor says who has it, and how long its last outage was', () => {
  const byAda = { by: 'ada@example.com', name: 'Ada', note: null };
  expect(buildStory(flapping({ acknowledged: byAda })).title).toContain('acknowledged by Ada:');
  expect(buildStory(flapping({ acknowledged: { by: 'ops', note: null } }))).toMatchObject({
    title: `Checkout is down, and flapping, acknowledged by ops: ${reason}`,
    alert: 'acknowledge',
  });
  const { lead } = buildStory(flapping({ verdict: 'up', outageMs: 9000 }));
  expect(lead).toContain('The last outage lasted 9 s.');
});

test('a recovery says how long it lasted, and is not green once the next outage has begun', () => {
  const over = {
    type: 'incident.resolved',
    verdict: 'up',
    at: '2026-01-31T02:29:00.000Z',
  } as const;
  expect(read(over).title).toBe('Checkout is up again after 17 min');
  expect(read({ ...over, outageMs: 75_000 }).title).toBe('Checkout is up again after 1 min 15 s');
  const late = read({ ...over, verdictNow: 'down' });
  expect(late.title).toBe('Checkout is down again; an earlier outage ended after 17 min');
  expect(markOf(late)).not.toBe(markOf(read(over)));
});

test.each([
  [{ fields: ['error: pool exhausted', 'db: timeout'] }, 'pool exhausted; db: timeout'],
  [{ title: ['503 Service Unavailable'], lines: ['nginx/1.27.0'] }, undefined],
  [{ status: ['500 Internal Server Error'], lines: ['an earlier failure'] }, undefined],
  [{ lines: ['x'.repeat(160)] }, `${'x'.repeat(119)}…`],
])('the server is quoted only for news: %j', (found, quote) => {
  const values = { status: ['503 Service Unavailable'], ...found } as Record<string, string[]>;
  const finding = { region: 'eu', code: 'http_page', detail: '', values };
  expect(quoteServer([finding], { reason, failureClass: 'server_error' })).toBe(quote);
});

test('the recovery of a notice leaves out the thresholds that were passed', () => {
  const ended = ['enrolment key, 1 day', 'key ring, 7 days', 'key ring, 1 day'].map(
    (subject) => ({ topic: 'credential.ending', subject, detail: '', sinceMs: 0 }) as const,
  );
  expect(recoveredMessages(ended, 1, '')[0]?.summary).toBe(
    'Certificates and keys were renewed: enrolment key, list of signing keys',
  );
});

test('a long title does not end in the first words of its next sentence', () => {
  const detail = `1 monitor notifies nobody, ${'and has not for long, '.repeat(4)}so far`;
  const news = { topic: 'paging.gap', subject: 'a', detail, sinceMs: 0 } as const;
  const { title, lead } = buildStory(recoveredMessages([news], 1, '')[0]!);
  expect(title).toBe('A paging problem has ended or changed');
  expect(lead).toContain(`It was: ${detail}`);
});

test('the page that acknowledges has the reason, and the start in the zone of its channel', () => {
  const message = incidentMessage({ reason: 'it says <no>', beganAt: '2026-01-31T11:58:00.000Z' });
  const state = { resolvedAtMs: null, ack: null };
  const alerts = [{ kind: 'incident', id: message.incident, message, ...state }] as const;
  const time = new LocalTime(Date.parse('2026-01-31T12:00:00Z'), 'Europe/Berlin');
  const link = { person: null, alerts, takesPost: false, number: '200', time };
  expect(ackPage(link, '', 'nothing')).toMatch(/it says &lt;no&gt;[^]*Since 12:58 CET\./);
});

test.each([
  [since, 'Likely the deployment of shop v2 at 02:11 UTC', 'at 03:11 CET'],
  // The clocks went forward in between.
  ['2026-03-29T01:10:00.000Z', 'It fails since the deployment of 23:50 UTC', 'of 00:50 CET'],
  [since, 'Maintenance: "back at 04:00 UTC" since 02:00 UTC', '04:00 UTC" since 03:00 CET'],
])('a cause has its times in the zone of the channel: %s, %s', (beganAt, cause, end) => {
  expect(read({ beganAt, cause }).facts).toContainEqual(
    expect.objectContaining({ label: 'Cause', value: expect.stringContaining(end) as string }),
  );
});

test('a notice that visitors can cause is a quiet warning', () => {
  const news = { subject: 'shop', detail: 'It fails', sinceMs: 0 };
  const topics = ['subscribers.failing', 'backup.failing'] as const;
  const stories = failingMessages(
    topics.map((topic) => ({ ...news, topic })),
    0,
    'https://tm.example',
  ).map((message) => buildStory(message, new LocalTime(0, 'UTC')));
  expect(stories.map(({ severity, isQuiet = false }) => [severity, isQuiet])).toEqual([
    ['warning', true],
    ['error', false],
  ]);
});

test('an outage that is no longer observed is no recovery, also while its monitor flaps', () => {
  const ended = incidentMessage({
    type: 'incident.resolved',
    verdict: 'up',
    summary: 'Checkout is no longer observed from eu',
    unobservedFrom: ['eu'],
  });
  const news = { isOver: false, verdict: 'up', life: 'watched', atMs: 0, sinceMs: 0 } as const;
  for (const message of [ended, writeFlapping(ended, news, 'https://tm.example')]) {
    const story = buildStory(message, new LocalTime(0, 'UTC'));
    expect(story.title).toContain('no longer observed from eu');
    expect([story.alert, markOf(story) === '🟢']).toEqual(['close', false]);
  }
});

test('a group counts regional and unobserved outages as such', () => {
  const { monitor, incident: id } = incidentMessage({});
  const warning = {
    id,
    alertKey: id,
    kind: 'region',
    severity: 'critical',
    summary: 'Checkout is down from eu and us',
    reason,
    advice: null,
    regions: ['eu', 'us'],
    openedAt: new Date(since),
    acknowledged: null,
  } as const;
  const context = { monitor, runbook: null, atMs: 0, apiUrl: 'https://tm.example' };
  const messages = [
    writeWarning('opened', { ...warning, resolution: null }, context),
    writeWarning('resolved', { ...warning, resolution: describeUnobserved(['eu']) }, context),
    incidentMessage({ type: 'incident.resolved', unobservedFrom: ['eu'] }),
    writeWarning('resolved', { ...warning, resolution: 'the problem has ended' }, context),
  ];
  expect(groupMessages(messages, 0).summary).toBe(
    '4 alerts: 1 down in some regions, 2 no longer observed, 1 resolved (Checkout)',
  );
});

test('monitors that fail from the same region share a title', () => {
  const titleFor = (...regions: string[]) => {
    const messages = regions.map((region, i) =>
      incidentMessage({
        verdict: 'partial',
        regionsDown: [region],
        monitor: { id: `m${i}`, name: `M${i}`, target: '' },
      }),
    );
    return buildStory(groupMessages(messages, 0), new LocalTime(0, 'UTC')).title;
  };
  expect(titleFor('eu', 'eu', 'eu')).toBe('3 monitors fail from eu');
  expect(titleFor('eu', 'us')).toMatch(/^M0 is partly down/);
});

const readRegional = (seen: string, resolution: string | null = null) => {
  const { incident: id, monitor } = incidentMessage();
  const warning = {
    id,
    alertKey: `warning/${id}`,
    kind: 'region',
    severity: 'critical',
    openedAt: new Date(since),
    summary: 'Checkout is down from eu-west and us-east',
    reason: `eu-west: ${reason}; us-east: ${seen}`,
    regions: ['eu-west', 'us-east'],
    advice: null,
    acknowledged: null,
    resolution,
  } as const;
  const context = { monitor, runbook: null, atMs: Date.parse(since), apiUrl: 'https://tm.example' };
  return buildStory(writeWarning(resolution === null ? 'updated' : 'resolved', warning, context));
};

test('a regional title has its whole reason or none, and always its monitor', () => {
  const down = 'Checkout is down from eu-west and us-east';
  expect(readRegional(reason).title).toBe(`${down}: ${reason}`);
  const different = readRegional('connection refused');
  expect(different.title).toBe(down);
  expect(different.lead).toContain(`eu-west: ${reason}; us-east: connection refused`);
  expect(readRegional(reason, describeUnobserved(['eu-west', 'us-east'])).title).toBe(
    'Checkout is no longer observed from eu-west and us-east, where it may still fail',
  );
});

test.each([
  [
    'paused',
    'recovered',
    'Shop is up again after 6 min, and 1 monitor with it; Checkout was paused',
  ],
  ['recovered', 'deleted', 'Checkout is up again after 6 min; Shop and 1 more were deleted'],
  [
    'closed',
    'unobserved',
    'Checkout was resolved manually; Shop and 1 more are no longer observed',
  ],
] as const)('the end of a group says its length, and what was %s or %s', (own, theirs, title) => {
  const monitors = [
    { how: own, count: 1, first: { id: 'checkout', name: 'Checkout' } },
    { how: theirs, count: 2, first: { id: 'shop', name: 'Shop' } },
  ];
  const end = { sinceMs: Date.parse(since) - 60_000, laterMs: 240_000, monitors };
  expect(read({ type: 'incident.resolved', outageMs: 60_000, end }).title).toBe(title);
});

test('the end of a group also gives the length that reports of the named monitor show', () => {
  const monitors = [{ how: 'recovered', count: 2, first: { id: 'checkout', name: 'Checkout' } }];
  const end = { sinceMs: Date.parse(since), laterMs: 240_000, monitors };
  const { title, facts } = read({ type: 'incident.resolved', outageMs: 60_000, end });
  expect(title).toBe('Checkout is up again after 5 min, and 1 monitor with it');
  expect(facts).toContainEqual({ label: 'Of that', value: 'Checkout was down for 1 min' });
});

test('a title keeps the digits of the phone that acknowledged', () => {
  const acknowledged = { by: 'night-shift-sms (phone ending in 104)', note: null };
  expect(read({ type: 'incident.acknowledged', acknowledged }).title).toContain(
    'acknowledged by phone ending in 104',
  );
});
