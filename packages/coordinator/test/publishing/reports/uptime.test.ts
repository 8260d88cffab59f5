/** The contents and verification of signed uptime reports. */
import { canonicalBytes, historyOf, verifyReport } from '@trustmonitor/evidence';
import { generateSigner, nodeVerifier } from '@trustmonitor/evidence/node';
import type {
  AuditResource,
  ReportFile,
  RootFile,
  UptimePredicate,
  Verdict,
} from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import { IN_VAIN_MS, until } from '@trustmonitor/testkit/until';
import { beforeEach, describe, expect, test } from 'vitest';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import {
  selectLogEntries,
  selectLogTree,
  selectLoggedEnvelope,
} from '../../../src/platform/store/log.ts';
import { selectVerdictSpans } from '../../../src/history/timeline/legacy-rounds-table.ts';
import { insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { makeReport, type ReportingDeps } from '../../../src/publishing/reports/make-report.ts';
import { insertMonitor, newId, roundRow } from '../../support/rows.ts';
import { testStore } from '../../support/database.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { network as makeKeyRing } from '../../../../evidence/test/fixture/network.ts';

const { database } = await testStore();
const network = await testNetwork();
await network.start();
const { api } = network;
beforeEach(() => network.showLogsOnFailure());

const path = (id: string, fromMs: number, toMs: number) =>
  `/v1/monitors/${id}/report?from=${new Date(fromMs).toISOString()}&to=${new Date(toMs).toISOString()}`;

/** A period that ends now is available once it has settled. */
const reportOf = (id: string, fromMs: number, toMs: number) =>
  until(
    'the period to be settled',
    async () => {
      const answer = await api.call<ReportFile>('GET', path(id, fromMs, toMs));
      return answer.status === 422 ? null : answer;
    },
    undefined,
    IN_VAIN_MS,
  );

async function verified(text: string): Promise<UptimePredicate> {
  const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;
  const report = verifyReport(new TextEncoder().encode(text), root, { verifier: nodeVerifier });
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  if (report.statement === null) throw new Error('not verified');
  return report.statement.predicate;
}

describe('a report', () => {
  test('matches the period’s incidents and rounds, and verifies', async () => {
    const startedMs = Date.now();
    network.voteAll('shop', 'up');
    await api.create('shop');
    await api.verdict('shop', 'up');
    network.voteAll('shop', 'down');
    const { id } = await api.incidentOf('shop', 'open');
    network.voteAll('shop', 'up');
    await api.incidentOf('shop', 'resolved');
    await api.verdict('shop', 'up');
    const [fromMs, toMs] = [startedMs - 60_000, Date.now()];

    const answer = await reportOf('shop', fromMs, toMs);
    expect(answer.status).toBe(200);
    expect(answer.type).toContain('application/vnd.trustmonitor.report.v5+json');
    const { time, figure, incidents, rounds } = await verified(answer.text);
    const { openedAt, resolvedAt, records } = await api.incident(id);
    const { downMs } = time;
    expect(incidents).toEqual([
      {
        incident: id,
        openedAt,
        resolvedAt,
        downMs,
        partialMs: 0,
        records: records.map((r) => r.digest),
      },
    ]);
    // Both the outage and the recovery took two rounds to confirm.
    expect(downMs).toBeGreaterThan(0);
    expect(downMs).toBeLessThan(Date.parse(resolvedAt!) - Date.parse(openedAt));
    expect(time.unconfirmedDownMs).toBeGreaterThan(0);
    expect(figure.downMs).toBe(downMs + time.unconfirmedDownMs);
    expect(time.upMs).toBeGreaterThan(0);
    expect(time.unmeasuredMs).toBeGreaterThanOrEqual(60_000);
    expect(figure.countedMs).toBe(toMs - fromMs - time.unmeasuredMs - time.unknownMs);
    expect(rounds).toBeGreaterThan(3);

    // A report is signed once, so later requests return the same bytes.
    expect((await api.call('GET', path('shop', fromMs, toMs))).text).toBe(answer.text);
    const { data } = await api.get<List<AuditResource>>('/v1/audit?action=report.signed');
    expect(data).toHaveLength(1);

    // A period that starts during one incident and ends during an ongoing one.
    network.voteAll('shop', 'down');
    const open = await api.incidentOf('shop', 'open');
    const untilMs = Math.max(Date.now(), Date.parse(open.openedAt) + 1);
    const part = await reportOf('shop', Date.parse(openedAt) + 1, untilMs);
    const clipped = await verified(part.text);
    expect(clipped.incidents.map(({ incident }) => incident)).toEqual([id, open.id]);
    expect(clipped.incidents[0]?.downMs).toBe(downMs - 1);
    expect(clipped.incidents[1]).toMatchObject({
      resolvedAt: null,
      downMs: untilMs - Date.parse(open.openedAt),
    });
    // Records that came later do not change it.
    network.voteAll('shop', 'up');
    await until(
      'it to be resolved',
      async () => (await api.incident(open.id)).state === 'resolved',
    );
    const again = await api.call('GET', path('shop', Date.parse(openedAt) + 1, untilMs));
    expect(again.text).toBe(part.text);

    const changed = JSON.parse(part.text) as ReportFile;
    const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;
    const without = canonicalBytes({ ...changed, incidents: changed.incidents.slice(1) });
    const refused = verifyReport(without, root, { verifier: nodeVerifier });
    expect(refused.checks.find(({ ok }) => !ok)?.code).toBe('report.incidents');
  });

  test('counts an incident whatever its rounds say, and lists edits, pauses and drains', async () => {
    network.voteAll('edited', 'down');
    await api.create('edited');
    const { openedAt } = await api.incidentOf('edited', 'open');
    const patch = async (body: object) => {
      const headers = { 'if-match': '*' };
      expect((await api.call('PATCH', '/v1/monitors/edited', { body, headers })).status).toBe(200);
    };
    await patch({ assertions: ['status < 600'], http: { headers: { 'x-tenant': 'hush' } } });
    const [{ region }] = (await network.sql.rows<{ region: string }>(
      "select region from result where monitor = 'edited' limit 1",
    )) as [{ region: string }];
    await api.call('PUT', `/v1/regions/${region}/drain`, { body: { force: true } });
    await api.call('DELETE', `/v1/regions/${region}/drain`);
    await patch({ interval: '10m', enabled: false });
    const { resolvedAt } = await api.incidentOf('edited', 'resolved');
    await api.call('DELETE', '/v1/monitors/edited');
    await network.sql.rows("update round set verdict = 'up' where monitor = 'edited'");

    const { text } = await reportOf('edited', Date.parse(openedAt), Date.now() + 1);
    const predicate = await verified(text);
    expect(predicate.figure.downMs).toBe(Date.parse(resolvedAt!) - Date.parse(openedAt));
    expect(historyOf(predicate).map(({ words }) => words)).toEqual([
      expect.stringMatching(/^revision 1: every 1 s from all regions/),
      expect.stringMatching(
        /^revision 2: another check .*assertions changed from .+ to "status < 600"/,
      ),
      expect.stringMatching(`^region ${region} drained until 2`),
      expect.stringMatching(/^revision 3: paused; interval changed from 1 s to 10 min/),
      'monitor deleted',
    ]);
    expect(predicate.history?.revisions[1]?.changes).toContain('http.headers changed');
    expect(JSON.stringify(predicate)).not.toMatch(/hush|x-tenant/);
  });

  test.each([
    ['into the future', 0, 3_600_000, 422, 'input.invalid', '/to'],
    ['that ends before it begins', -1_000, -2_000, 422, 'input.invalid', '/to'],
    ['longer than any', -6 * 366 * 86_400_000, -10_000, 422, 'input.invalid', '/to'],
  ])('%s is refused', async (_, from, to, status, code, pointer) => {
    await api.create('quiet', { enabled: false });
    const nowMs = Date.now();
    const answer = await api.call('GET', path('quiet', nowMs + from, nowMs + to));
    expect([answer.status, answer.body.code, answer.body.errors[0]?.pointer]).toEqual([
      status,
      code,
      pointer,
    ]);
  });

  test('has no figure without data, and returns `gone` for a part of an expired day', async () => {
    await api.create('idle', { enabled: false });
    const nowMs = Date.now();
    const empty = await api.call('GET', path('idle', nowMs - 100_000, nowMs - 50_000));
    const { time, figure } = await verified(empty.text);
    expect([time.unmeasuredMs, figure.availabilityPpm]).toEqual([50_000, null]);
    await network.sql.rows(
      "update monitor set created_at = now() - interval '1 year' where id = 'idle'",
    );
    const gone = await api.call('GET', path('idle', nowMs - 20 * 86_400_000, nowMs - 50_000));
    expect([gone.status, gone.body.code]).toEqual([410, 'gone']);
    expect((await api.call('GET', path('nobody', nowMs - 100_000, nowMs - 50_000))).status).toBe(
      404,
    );
  });
});

describe('report storage', () => {
  test('a verdict lasts until the next round, and two intervals at most', async () => {
    await insertMonitor(database, 'checkout');
    const t0 = Date.UTC(2026, 0, 31, 12);
    const round = (afterS: number, verdict: Verdict) => {
      const openedAtMs = t0 + afterS * 1_000;
      const closedAtMs = openedAtMs + 9;
      return roundRow({ id: newId(openedAtMs), openedAtMs, closedAtMs, verdict });
    };
    await insertRounds(database, [
      round(-30, 'up'),
      round(10, 'up'),
      round(40, 'down'),
      round(41, 'up'),
      // Two intervals are 60 s.
      round(200, 'unknown'),
      round(290, 'up'),
    ]);
    const period = { fromMs: t0, toMs: t0 + 300_000 };
    const spans = await selectVerdictSpans(database, 'checkout', period);
    expect(spans.map((s) => [s.verdict, (s.fromMs - t0) / 1_000, (s.toMs - t0) / 1_000])).toEqual([
      ['up', 0, 40],
      ['down', 40, 41],
      ['up', 41, 101],
      ['unknown', 200, 260],
      ['up', 290, 300],
    ]);
  });

  test('a report is a leaf of the log, and its document is served', async () => {
    const { root, ring } = makeKeyRing();
    const parts: ReportingDeps = {
      database,
      keyRings: { root, current: { ring }, refresh: () => Promise.resolve(false) },
      signer: generateSigner(),
      clock: Date.now,
      network: 'test',
      isLogged: true,
      retention: { rawDays: 14 },
    };
    const t0 = Date.UTC(2026, 0, 31, 12);
    const period = { fromMs: t0, toMs: t0 + 300_000 };
    const request = { monitor: 'checkout', period, actor: SYSTEM };
    const [one, two] = await Promise.all([makeReport(request, parts), makeReport(request, parts)]);
    expect(two).toEqual(one);
    expect((await selectLogTree(database)).size).toBe(1);
    expect(await selectLogEntries(database, 0, 9)).toMatchObject([
      { index: 0, kind: 'report', digest: one.digest },
    ]);
    expect(await selectLoggedEnvelope(database, one.digest)).toEqual(one.envelope);
  });
});

test('a retry gets the same report of the running month', async () => {
  await api.create('running');
  const month = new Date().toISOString().slice(0, 7);
  const download = () =>
    until('the report', async () => {
      const { status, text } = await api.call('GET', `/v1/monitors/running/report?month=${month}`);
      return status === 200 && verified(text);
    });
  const first = await download();
  const readEnd = async () =>
    (await api.call<{ to: string }>('GET', `/v1/reports?monitor=running&month=${month}`)).body.to;
  const end = await readEnd();
  await until('the month to grow', async () => (await readEnd()) > end);
  expect(await download()).toEqual(first);
});
