/** An outage of 30 minutes in scripted time. Local status pages are really read, and each vote is signed. */
// @module-tag scenario
import { openBatch, sealBatch, verifyReport } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { runCheck } from '@trustmonitor/probes';
import { formatTimestamp, type Result } from '@trustmonitor/protocol';
import { startStatusPage, STATUS_FEEDS } from '@trustmonitor/testkit/targets';
import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { AGENTS, network, REPORT } from '../../../../evidence/test/fixture/network.ts';
import { contextOf, using } from '../../../../probes/test/support/probing.ts';
import { IncidentAnnouncer } from '../../../src/alerting/incidents/announcer.ts';
import { readVendorLines } from '../../../src/notifying/routing/vendor-lines.ts';
import { KeyRings } from '../../../src/core/keys/keyrings.ts';
import { commitTurn } from '../../../src/core/loop/commit.ts';
import { Decisions } from '../../../src/core/rounds/decisions.ts';
import { newRoundId } from '../../../src/core/rounds/round-id.ts';
import type { ScheduledMonitor } from '../../../src/core/rounds/scheduler.ts';
import { countVotes } from '../../../src/core/votes/count-votes.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { composeReport } from '../../../src/publishing/documents/report/load.ts';
import { makeReport } from '../../../src/publishing/reports/make-report.ts';
import { reportFileOf } from '../../../src/publishing/reports/signed-report.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';
import { scheduledMonitor, T0 } from '../../support/scheduled.ts';

const { database } = await testStore();
const { root, ring } = network();
const keyRings = new KeyRings(root, ring);
const members = AGENTS.map(({ region, group }) => ({ region, group }));
const atMinute = (minute: number): number => T0 + minute * 60_000;
const period = { fromMs: T0, toMs: atMinute(40) };
let [nowMs, seq] = [T0, 0];
const clock = () => nowMs;
const links = { apiUrl: 'https://tm.example' };
const deps = {
  database,
  clock,
  keyRings,
  ring: { version: ring.version, digest: ring.digest },
  announcer: new IncidentAnnouncer(clock, links),
  owner: randomUUID(),
  network: ring.network,
  signer: REPORT,
  isLogged: false,
  isDateDoubtful: false,
  retention: { rawDays: 14 },
};

async function vote({ definition, checkDigest }: ScheduledMonitor, round: string, region: string) {
  const { agent, signer } = AGENTS.find((one) => one.region === region)!;
  const [attempt] = await runCheck(definition.check, contextOf());
  const { startedAtMs: _real, bounds: _unsigned, ...seen } = attempt!;
  const [at, by] = [formatTimestamp(nowMs), { network: ring.network, agent }];
  const result = {
    ...seen,
    ...by,
    v: 2,
    region,
    round,
    monitor: definition.id,
    check: checkDigest,
    attempt: 1,
    final: true,
    startedAt: at,
    selfCheck: { canaries: 'ok', loopDelayUs: 0, queued: 0 },
  } as Result;
  const head = { ...by, seq: ++seq, prev: null, sealedAt: at, seen: null };
  return openBatch(sealBatch(head, [result], signer).message, ring, nodeVerifier);
}

async function runRounds(monitors: ScheduledMonitor[]): Promise<ScheduledMonitor[]> {
  const decisions = new Decisions();
  for (const one of monitors) {
    const round = newRoundId(nowMs);
    const voting = { scheduler: { get: () => one }, exclusions: { isProbation: () => false } };
    decisions.apply(one, { type: 'round.due', at: nowMs, round, members });
    for (let open; (open = decisions.read(one).state.round);) {
      const opened = await vote(one, round, open.asked[open.votes.length]!);
      countVotes(decisions, { opened, shard: 0, arrivedAtMs: nowMs }, voting);
    }
  }
  await commitTurn({ turn: ++seq, decisions, epochs: new Map() }, deps);
  return monitors.map((one) => ({ ...one, ...decisions.read(one) }));
}

async function add(id: string, settings: object): Promise<ScheduledMonitor> {
  await insertMonitor(database, id, { interval: '2m', ...settings });
  await database.query('update monitor_revision set created_at = $1', [new Date(T0)]);
  await database.query('update monitor set created_at = $1, shard = 0', [new Date(T0)]);
  return scheduledMonitor(id, { interval: '2m', ...settings });
}

async function fileOf(monitor: string) {
  const report = await makeReport({ monitor, period, actor: SYSTEM }, deps);
  const bytes = await reportFileOf(database, report, keyRings);
  const { checks } = verifyReport(bytes, root, { verifier: nodeVerifier });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  return bytes;
}

const { statuspage: feed } = STATUS_FEEDS;
const [GREEN, BROKEN] = [feed('operational'), { '*': 503 }];
const REPORTS = 'Payments reports: Elevated API errors, since 2026-01-30 03:20 UTC';

// What the page serves in the outage's first 14 minutes, and in the rest.
test.each([
  ['late', GREEN, feed('outage'), REPORTS, '16 min', 'Admitted 14 min late.'],
  ['never', GREEN, GREEN, 'Payments reports no problem', 'none', 'Not admitted as an outage.'],
  [
    'mild',
    GREEN,
    feed('degraded'),
    REPORTS,
    'none',
    'Not admitted as an outage. Reported as a degradation 14 min late.',
  ],
  [
    'dark',
    BROKEN,
    BROKEN,
    'The dark cannot be read',
    'unknown: the status page was not read during the downtime',
    'Unknown: the status page was not read at that time.',
  ],
])('a vendor that is %s', async (vendor, first, later, line, admitted, delay) => {
  const [page, service] = [await using(startStatusPage({})), await using(startStatusPage({}))];
  const id = `${vendor}-api`;
  let monitors = [
    await add(vendor, { type: 'vendor', url: page.url, components: ['API'] }),
    await add(id, { url: service.url, vendor }),
  ];
  let lines;
  for (let minute = 0; minute <= 40; minute += 2) {
    nowMs = atMinute(minute);
    const isDown = minute >= 4 && minute < 34;
    service.files = { '*': isDown ? 500 : 'ok' };
    page.files = isDown ? (minute < 18 ? first : later) : GREEN;
    monitors = await runRounds(monitors);
    if (minute === 20) lines = await readVendorLines(database, [id, vendor], nowMs);
  }
  expect(page.requests).toHaveLength(21);
  expect(lines).toEqual(new Map([[id, line]]));
  expect((await readVendorLines(database, [id], atMinute(50))).get(id)).toContain('no recent data');

  const claim = await composeReport(
    {
      database,
      keyRings,
      publicUrl: links.apiUrl,
      retention: { rawDays: 14 },
      clock: () => period.toMs,
    },
    { group: null, period, presentation: {} },
    [await fileOf(id), await fileOf(vendor)],
  );
  expect(claim.outages).toMatchObject([
    { when: '31 Jan, 12:04', lasted: '30 min', cause: expect.stringContaining('HTTP 500') },
  ]);
  const rows = new Map(claim.appendix[0]!.rows.map(([label, text]) => [label, text]));
  expect([rows.get('Downtime measured'), rows.get('Downtime admitted')]).toEqual([
    '30 min',
    admitted,
  ]);
  expect(rows.get('31 January 2026, 12:04:00 UTC')?.split('\n')).toEqual([
    expect.stringContaining('Measured: down for 30 min (HTTP 500'),
    delay,
    ...(vendor !== 'late'
      ? []
      : [expect.stringContaining(`Reported: down for 16 min (${REPORTS})`)]),
  ]);
  const attached = Buffer.from(claim.files[1]!.bytes);
  expect(attached.includes(REPORTS)).toBe(vendor === 'late');
});
