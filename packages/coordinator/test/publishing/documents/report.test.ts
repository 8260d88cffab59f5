/** What a customer reads: one service and twenty, in a perfect month, a bad one and a first half month. */
// @module-tag scenario
import { renderMail } from '@trustmonitor/channels';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { upsertOperator } from '../../../src/platform/store/operator.ts';
import { renderPdf } from '../../../src/publishing/documents/pdf/render.ts';
import { writeLetter } from '../../../src/publishing/documents/report/letter.ts';
import { draftSheet } from '../../../src/publishing/documents/report/load.ts';
import type { Report } from '../../../src/publishing/documents/report/model.ts';
import { reportPage } from '../../../src/publishing/documents/report/page.ts';
import { requireSender } from '../../../src/publishing/documents/report/sender.ts';
import { shareReports } from '../../../src/publishing/reports/links.ts';
import { periodOfMonth } from '../../../src/publishing/reports/period.ts';
import { upsertSla } from '../../../src/publishing/reports/sla-table.ts';
import { upsertStatusPage } from '../../../src/publishing/status-pages/tables/status-pages-table.ts';
import { convertListedUnobserved } from '../../../src/history/timeline/listed-unobserved.ts';
import { testStore } from '../../support/database.ts';
import { scriptMonths, type ScriptedOutage } from '../../support/scripted-month.ts';

const { database } = await testStore();
const script = scriptMonths(database);
const timezone = 'Europe/Berlin';
const monthOf = (month: string) => periodOfMonth(month, Infinity, timezone);
const [FEBRUARY, MARCH, APRIL, MAY] = [
  monthOf('2026-02'),
  monthOf('2026-03'),
  monthOf('2026-04'),
  monthOf('2026-05'),
];
const WATCHED = { fromMs: Date.parse('2026-02-14T09:30:00Z'), toMs: MAY.toMs };

const POOL = 'The database ran out of connections after a release. We rolled the release back.';
const POWER = 'A power failure at our hosting provider stopped the main data centre.';
const OUTAGES: Record<string, ScriptedOutage[]> = {
  Checkout: [
    { at: '2026-03-12T02:12:00Z', minutes: 19, cause: POOL },
    // Until 00:19 on the 4th in Berlin.
    {
      at: '2026-05-03T21:55:00Z',
      minutes: 24,
      cause: 'A **certificate** for `pay` had expired <b>&.',
    },
    { at: '2026-05-09T10:00:00Z', minutes: 0.5 },
    // It outlasts its maintenance by ten minutes.
    { at: '2026-05-17T01:10:00Z', minutes: 30 },
    { at: '2026-05-21T11:02:00Z', minutes: 432, cause: POWER },
  ],
  'Orders API': [
    {
      at: '2026-03-27T13:40:00Z',
      minutes: 4,
      cause: 'A faulty load balancer dropped requests until we replaced it.',
    },
    { at: '2026-05-21T11:03:00Z', minutes: 95 },
  ],
};
const NAMES = [
  ...['Checkout', 'Orders API', 'Search', 'Sign-in', 'Product images', 'Invoices', 'Webhooks'],
  ...['Mobile app', 'Help centre', 'Customer notifications by email and text message'],
  ...[
    '東京ストア',
    '서울 상점',
    'متجر دبي',
    ...[1, 2, 3, 4, 5, 6, 10].map((n) => `Warehouse ${n}`),
  ],
];
const IDS = NAMES.map((_, i) => `service-${i}`);
const credits = [
  { below: 99.9, credit: 10 },
  { below: 99, credit: 25 },
];
for (const [i, name] of NAMES.entries()) {
  await script.addMonitor(IDS[i]!, { name }, WATCHED, OUTAGES[name]);
  await upsertSla(database, IDS[i]!, { credits, timezone }, Date.UTC(2026, 1));
}
await script.addMaintenance(
  'march',
  IDS.slice(0, 2),
  '2026-03-22T01:00:00.000Z',
  '2026-03-22T01:30:00.000Z',
);
await script.addMaintenance('may', IDS, '2026-05-17T01:00:00.000Z', '2026-05-17T01:30:00.000Z');
// As release 0.11.0 stored it. Half of it lies in maintenance.
await database.query(
  "update incident set unobserved = int8multirange(int8range($1, $2)) where (opened_at at time zone 'UTC')::date = '2026-05-17'",
  [Date.parse('2026-05-17T01:27:00Z'), Date.parse('2026-05-17T01:33:00Z')],
);
const unsigned = { keyRings: { current: {} }, reportKey: { forRecords: { signer: null } } };
await convertListedUnobserved({ ...unsigned, database } as never);
await database.query(
  `insert into incident_group_member (incident, group_id, reason)
   select id, first_value(id) over (order by id), 'merged' from incident
    where (opened_at at time zone 'UTC')::date = '2026-05-21'`,
);
const logo = `data:image/png;base64,${readFileSync(new URL('logo.png', import.meta.url), 'base64')}`;
const groups = [{ name: 'Shop', select: { monitors: IDS } }];
await upsertStatusPage(
  database,
  { id: 'shop', title: 'Acme Status', logo, accent: '#5b3dd6', groups },
  null,
);
await upsertStatusPage(
  database,
  { id: 'a-customer', title: 'Globex', draft: true, accent: '#ffee00', groups },
  null,
);

await upsertOperator(database, { name: 'Northwind Web', logo });

const choose = (count: number, period = MARCH, statusPage?: string) => ({
  group: count === 1 ? null : 'Online shop',
  period,
  presentation: { timezone, ...(statusPage && { statusPage }) },
});
const reportOf = (count: number, period = MARCH, statusPage?: string) =>
  script.report(IDS.slice(0, count), choose(count, period, statusPage));

await reportOf(5);
const monitors = IDS.slice(0, 5).map((monitor) => ({
  monitor,
  name: monitor,
  createdAtMs: WATCHED.fromMs,
}));
const link = await shareReports({ ...choose(5), monitors }, SYSTEM, script.deps);
const REPORTS = {
  shared: await reportOf(5),
  ten: await reportOf(10),
  'one-half': await reportOf(1, FEBRUARY),
  'one-perfect': await reportOf(1, APRIL),
  'one-bad': await reportOf(1, MAY),
  'twenty-half': await reportOf(20, FEBRUARY),
  'twenty-perfect': await reportOf(20, APRIL),
  'twenty-bad': await reportOf(20, MAY),
};
const NAMED = Object.keys(REPORTS) as (keyof typeof REPORTS)[];

const statesOf = ({ chart }: Report) =>
  Object.fromEntries(
    chart.services[0]!.bars.flatMap(({ state }, i) => (state === 'up' ? [] : [[i + 1, state]])),
  );
const figuresOf = ({ figures }: Report) => figures.map(({ label, value }) => `${label}: ${value}`);

test.for([
  ['shared', 'All five services met their target of 99.9 %, despite two outages.'],
  ['one-perfect', 'Checkout met its target of 99.9 %, without an outage.'],
  ['one-half', 'Checkout met its target of 99.9 % in the time measured, without an outage.'],
  ['one-bad', 'Checkout missed its target of 99.9 %, with an uptime of 98.96 %.'],
  ['twenty-bad', 'Two of 20 services missed their target of 99.9 %: Checkout and Orders API.'],
] as const)('%s has its result in one sentence', ([name, sentence]) => {
  expect(REPORTS[name].result.sentence).toBe(sentence);
});

test('the result counts only the outages of the services that it names', async () => {
  await script.addMonitor('blog', { name: 'Blog' }, WATCHED, OUTAGES['Orders API']);
  const { result } = await script.report([IDS[0]!, 'blog'], choose(2));
  expect(result.sentence).toBe('Checkout met its target of 99.9 %, despite one outage.');
});

test('the preview is the first page of the report', async () => {
  const named = [{ ...monitors[0]!, name: 'Checkout' }];
  const sheet = await draftSheet(script.deps, { ...choose(1, MAY), monitors: named });
  expect(REPORTS['one-bad']).toMatchObject(sheet);
});

test('the outages of a bad month add up to its downtime, on the days of its time zone', () => {
  const report = REPORTS['one-bad'];
  expect([report.period, report.dates]).toEqual([
    'May 2026',
    '1 to 31 May 2026, Europe/Berlin time',
  ]);
  expect(figuresOf(report)).toEqual([
    'Uptime: 98.96 %',
    'Downtime: 7 h 43 min',
    'Planned maintenance: 30 min',
    'Credit: 25 %',
  ]);
  expect(statesOf(report)).toEqual({
    3: 'down',
    4: 'down',
    9: 'disrupted',
    17: 'down',
    21: 'down',
  });
  expect(report.outages).toMatchObject([
    { when: '3 May, 23:55', lasted: '24 min', cause: 'A certificate for pay had expired <b>&.' },
    {
      when: '17 May, 03:33',
      lasted: '7 min',
      remark: expect.stringMatching(
        /For 3 min more, the service was not observed.*planned maintenance/,
      ),
    },
    { when: '21 May, 13:02', lasted: '7 h 12 min', cause: POWER },
    { when: 'Other times', lasted: '30 s' },
  ]);
});

test('an incident group is listed once, with the cause that one member has', () => {
  expect(REPORTS['twenty-bad'].outages.filter(({ cause }) => cause === POWER)).toMatchObject([
    { services: 'Checkout and Orders API', lasted: 'up to 7 h 12 min' },
  ]);
});

test('a first half month says when monitoring began', () => {
  const report = REPORTS['one-half'];
  expect(report.notes).toEqual([
    'Monitoring began on 14 February; the time before is not counted.',
  ]);
  expect(Object.values(statesOf(report))).toEqual(Array(13).fill('unmeasured'));
});

test('a month without an outage asks for the same trust as one with, and no grade has a colour', () => {
  const [perfect, bad] = [REPORTS['one-perfect'], REPORTS['one-bad']];
  expect(perfect.trust).toMatch(/^You have to trust Northwind Web /);
  expect(perfect.trust).toBe(bad.trust);
  const rows = perfect.appendix.flatMap((section) => section.rows);
  expect(rows.filter((row) => row.length > 2)).toEqual([]);
  expect(rows.join()).toMatch(/Grade 1 of 3[^]*Signed file/);
  expect(rows.join()).toContain('does not prove that it lists every incident');
});

test('only a report that is shared has a link', () => {
  expect(NAMED.flatMap((name) => REPORTS[name].url ?? [])).toEqual([
    `https://status.acme.example/report/${link.id}`,
  ]);
});

test('a page that is not public gives its brand only when it is chosen', async () => {
  expect(REPORTS.shared.sender).toMatchObject({ name: 'Northwind Web', logo, ink: '#5b3dd6' });
  expect(REPORTS.shared.client).toBe('Acme');
  const { sender, client } = await reportOf(1, APRIL, 'a-customer');
  expect([client, sender.accent]).toEqual(['Globex', '#ffee00']);
  expect(sender.ink).not.toBe(sender.accent);
  await expect(requireSender(database, ['another'], 'a-customer')).rejects.toThrow(
    'no status page a-customer',
  );
});

test('an SLA gives credits only for the months of its own time zone', async () => {
  const period = periodOfMonth('2026-05', Infinity);
  const report = await script.report([IDS[0]!], { group: null, period, presentation: {} });
  expect([report.dates, figuresOf(report)[3]]).toEqual(['1 to 31 May 2026, UTC', 'Credit: –']);
});

test('without a target, one bad service does not hide those that had no downtime', async () => {
  const ids = ['plain-a', 'plain-b', 'plain-c'];
  const outages = [{ at: '2026-04-10T10:00:00Z', minutes: 432 }];
  for (const id of ids)
    await script.addMonitor(id, { name: id }, WATCHED, id === 'plain-b' ? outages : []);
  expect((await script.report(ids, choose(3, APRIL))).result.sentence).toBe(
    'Two of three services had no downtime; the lowest uptime was 99.00 %, of plain-b.',
  );
});

test('a report with downtime outside incidents does not deny an outage', async () => {
  const outages = [{ at: '2026-04-10T10:00:00Z', minutes: 0.5 }];
  await script.addMonitor('unlisted', { name: 'Cart' }, WATCHED, outages);
  const alone = await script.report(['unlisted'], choose(1, APRIL));
  expect(alone.result.sentence).toMatch(/^Cart was available 99\.99\d* % of the time\.$/);
  expect(alone.figures[1]).toMatchObject({ label: 'Downtime', value: '30 s', note: '' });
  const both = await script.report(['unlisted', IDS[0]!], choose(2, APRIL));
  expect(both.figures[1]).toMatchObject({ label: 'Downtime', value: '30 s', note: 'Cart' });
});

test('the page and the email say what the model does, and users’ text stays text', async () => {
  const report = REPORTS['twenty-bad'];
  const mail = renderMail(writeLetter(report, Buffer.from(''), script.root), 'a@example.com');
  for (const html of [(await reportPage(report, 'id')).html, mail.html]) {
    for (const text of [
      report.result.sentence,
      report.trust,
      POWER,
      '東京ストア',
      'expired &lt;b&gt;&amp;.',
    ])
      expect(html.replaceAll('\u00A0', ' ')).toContain(text);
  }
  expect(mail.from.name).toBe('Northwind Web');
  // Gmail cuts off what is longer.
  expect(Buffer.byteLength(mail.html)).toBeLessThan(100_000);
});

test('a damaged logo does not stop the PDF', async () => {
  const report = REPORTS['one-perfect'];
  const pdf = await renderPdf({
    ...report,
    sender: { ...report.sender, logo: logo.slice(0, 222) },
  });
  expect(pdf.toString('latin1')).toMatch(/^%PDF[^]*%%EOF/);
});

describe('the first page, as Poppler reads it', () => {
  const hasPoppler = spawnSync('pdftotext', ['-v']).error === undefined;
  const readFirstPage = (input: Buffer): string =>
    execFileSync('pdftotext', ['-raw', '-l', '1', '-', '-'], {
      input,
      encoding: 'utf8',
    }).replaceAll(/\s+/g, ' ');

  test.for(NAMED)('of %s is short and plain', async (name, { skip }) => {
    skip(!hasPoppler, 'needs poppler-utils');
    const report = REPORTS[name];
    const pdf = await renderPdf(report);
    await keepForReview(name, report, pdf);
    const text = readFirstPage(pdf);
    for (const sentence of [report.result.sentence, report.trust]) expect(text).toContain(sentence);
    expect(text).not.toMatch(
      /[0-9a-f]{8}|service-[0-9]\b|grade|quorum|revision|agent|witness|checkpoint|drain|root|key ring/i,
    );
    const above = text.slice(0, text.indexOf('Day by day'));
    const beside = [above, ...report.notes, text.slice(text.indexOf('About these figures'))];
    expect(beside.join(' ').split(' ').length).toBeLessThanOrEqual(200);
    expect(pdf.includes('/URI')).toBe(name === 'shared');
  });

  test('holds ten services and their outages', async ({ skip }) => {
    skip(!hasPoppler, 'needs poppler-utils');
    const text = readFirstPage(await renderPdf(REPORTS.ten));
    for (const words of [...NAMES.slice(0, 10), 'The database ran out', 'A faulty load balancer'])
      expect(text).toContain(words);
    expect(text).not.toContain('next page');
  });

  test('has Japanese and Korean names where the machine has a font', async ({ skip }) => {
    skip(
      !hasPoppler || !existsSync('/usr/share/fonts/truetype/wqy'),
      'needs poppler-utils and fonts-wqy-microhei',
    );
    const text = readFirstPage(await renderPdf(REPORTS['twenty-perfect'])).replaceAll(' ', '');
    for (const name of ['東京ストア', '서울상점']) expect(text).toContain(name);
  });
});

async function keepForReview(name: string, report: Report, pdf: Buffer): Promise<void> {
  const folder = process.env['TM_SCREENSHOTS'] ?? '';
  if (folder === '') return;
  const path = join(folder, `report-${name}`);
  writeFileSync(`${path}.pdf`, pdf);
  writeFileSync(`${path}.html`, (await reportPage(report, 'id')).html);
  writeFileSync(
    `${path}.mail.html`,
    renderMail(writeLetter(report, pdf, script.root), 'a@example.com').html,
  );
}
