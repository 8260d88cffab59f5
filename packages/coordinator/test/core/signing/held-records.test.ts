/** Held records that cannot be logged any more, and what reports make of their incidents. */
import { verifyReport, storyOf, timeIn } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type {
  AuditResource,
  Bundle,
  NoticeResource,
  ReportLinkResource,
  RootFile,
} from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import { IN_VAIN_MS, until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { ReportCache } from '../../../src/publishing/documents/report/cache.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { expectVerified } from '../../support/verify.ts';

const network = await testNetwork();
const receiver = await startReceiver();
afterAll(() => receiver.close());
await network.start();
const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;
beforeEach(() => network.showLogsOnFailure());

const from = new Date(Date.now() - 60_000).toISOString();
let to = '';
const incidents = { whole: '', ending: '', earlier: '', later: '' };

async function outageOf(monitor: string): Promise<string> {
  network.voteAll(monitor, 'down');
  await network.api.create(monitor);
  const { id } = await network.api.incidentOf(monitor, 'open');
  network.voteAll(monitor, 'up');
  await until('its end', async () => (await network.api.incident(id)).state === 'resolved');
  return id;
}

/** As if these steps had been signed while the clock was years ahead. */
async function hold(incident: string, steps: readonly string[]): Promise<void> {
  await network.sql.rows('alter table record disable trigger user');
  await network.sql.rows(
    `with taken as (delete from record where incident = $1 and step = any($2) returning *)
     insert into held_record (digest, incident, step_number, step, envelope, recorded_at)
     select digest, incident, step_number, step, envelope, recorded_at + interval '8 years' from taken`,
    [incident, steps],
  );
  await network.sql.rows('alter table record enable trigger user');
}

async function reportOf(monitor: string): Promise<Uint8Array> {
  const path = `/v1/monitors/${monitor}/report?from=${from}&to=${to}`;
  const settled = async () => {
    const answer = await network.api.call('GET', path);
    return answer.status === 422 ? null : answer;
  };
  const { status, text } = await until('the period to be settled', settled, undefined, IN_VAIN_MS);
  expect(status, text).toBe(200);
  return new TextEncoder().encode(text);
}

async function verified(monitor: string) {
  const report = verifyReport(await reportOf(monitor), root, { verifier: nodeVerifier });
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  return report.statement!.predicate;
}

test('a discard is audited, and notified', async () => {
  [incidents.whole, incidents.ending, incidents.earlier] = await Promise.all([
    outageOf('whole'),
    outageOf('ending'),
    outageOf('twice'),
  ]);
  incidents.later = await outageOf('twice');
  const body = { id: 'ops', type: 'webhook', url: receiver.url };
  await network.api.call('PUT', '/v1/channels/ops', { body });
  await network.stop();
  await hold(incidents.whole, ['open', 'update', 'resolve']);
  await hold(incidents.ending, ['resolve']);
  await hold(incidents.earlier, ['resolve']);
  await network.start();

  const { detail } = await until('the notice', async () => {
    const { data } = await network.api.get<List<NoticeResource>>('/v1/notices');
    return data.find((one) => one.topic === 'evidence.discarded' && /3 inc/.test(one.detail));
  });
  expect(detail).toMatch(/^Signed records of 3 incidents .* because their date was wrong$/);
  await until('its message', () =>
    receiver.messages.some((message) => message.body['topic'] === 'evidence.discarded'),
  );
  const path = `/v1/audit?action=incident.records_discarded&subject=${incidents.ending}`;
  expect((await network.api.get<List<AuditResource>>(path)).data).toMatchObject([
    { detail: { monitor: 'ending', records: [{ step: 'resolve' }] } },
  ]);
  expect(await network.sql.rows('select from held_record')).toEqual([]);
  to = new Date().toISOString();
});

test('an amendment closes the incident whose ending was discarded', async () => {
  const { records } = await network.api.incident(incidents.ending);
  expect(records.at(-1)?.step).toBe('amend');
  await expectVerified(network, incidents.ending);
  expect((await verified('ending')).incidents).toMatchObject([
    { incident: incidents.ending, resolvedAt: expect.any(String) as string },
  ]);
});

test('the time from its real end until that amendment is no downtime', async () => {
  const { outageMs, endedAt, records } = await network.api.incident(incidents.ending);
  const { figure, unobserved } = await verified('ending');
  expect(figure.downMs).toBe(outageMs);
  expect(unobserved).toEqual([{ from: endedAt, to: records.at(-1)?.recordedAt }]);
  const bundle = JSON.parse(
    Buffer.from(await network.api.evidence(incidents.ending)).toString(),
  ) as Bundle;
  expect(timeIn(storyOf(bundle).phases, 'down')).toBeCloseTo(outageMs!, -3);
});

test('a report leaves out an amended incident that reaches into the next', async () => {
  expect((await verified('twice')).incidents).toMatchObject([{ incident: incidents.later }]);
});

test('a report skips an incident without records, and counts its rounds as down', async () => {
  const { incidents: listed, figure } = await verified('whole');
  expect(listed).toEqual([]);
  expect(figure.downMs).toBeGreaterThan(0);
});

test('a shared report is verified once for each root', async () => {
  const [cache, bytes] = [new ReportCache(), await reportOf('whole')];
  const first = await cache.read(bytes, root);
  expect(await cache.read(bytes.slice(), root)).toBe(first);
  const other = { ...root, network: 'another' };
  expect(await cache.read(bytes, other).catch(() => null)).not.toBe(first);

  const body = { monitor: 'whole', from, to };
  const link = await network.api.call<ReportLinkResource>('POST', '/v1/report-links', { body });
  const view = (end = '') => network.api.as(null).call('GET', `/report/${link.body.id}${end}`);
  const { text } = await view();
  expect(text).toMatch(/Grade \d of 3/);
  expect((await view()).text).toBe(text);
  expect((await view('/pdf')).type).toContain('application/pdf');
});
