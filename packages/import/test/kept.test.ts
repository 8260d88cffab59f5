/** For every tool, a monitor keeps its verdict and its recipients, or a note says that it does not. */
import { expect, test } from 'vitest';
import { probeAt, using } from '../../probes/test/support/probing.ts';
import { listen } from '@trustmonitor/testkit/targets';
import { createServer } from 'node:http';
import * as importers from '../src/index.ts';
import { startTarget } from './answers.ts';

const json = (value: unknown) => [{ file: 'a.json', text: JSON.stringify(value) }];
const lossesOf = ({ notes }: importers.Imported) =>
  notes.flatMap(({ lost, what }) => (lost === undefined ? [] : `${lost}: ${what}`));
const url = 'https://shop.example/';

const robot = (own: object) =>
  importers.importUptimeRobot(json({ data: [{ id: 1, type: 'HTTP', url, ...own }] }));
const stack = (own: object) =>
  importers.importBetterStack(json({ data: [{ id: 1, attributes: { url, ...own } }] }));
const checkly = (own: object) =>
  importers.importCheckly(json([{ id: 1, name: 'a', checkType: 'API', request: { url }, ...own }]));
const upptime = (own: object) => importers.importUpptime(json({ sites: [{ url, ...own }] }));
const gatus = (own: object, alerting = {}) =>
  importers.importGatus(
    json({ alerting, endpoints: [{ name: 'a', url, conditions: ['[STATUS] == 200'], ...own }] }),
  );

test.each([
  ['UptimeRobot', robot, { assignedAlertContacts: [{ alertContactId: 1 }] }],
  ['Better Stack', stack, { email: true }],
  ['Checkly', checkly, { alertChannelSubscriptions: [{ alertChannelId: 1, activated: true }] }],
])('%s: recipients that cannot be imported are a loss', (_, read, own) => {
  expect(lossesOf(read({}))).toEqual([]);
  expect(lossesOf(read(own))).toEqual([expect.stringMatching(/^recipient: /)]);
});

test('Upptime: `ipv4` is kept, and is no loss', () => {
  const imported = upptime({ ipv4: true });
  expect(imported.monitors).toMatchObject([{ ipFamily: 'ipv4' }]);
  expect(imported.notes).toEqual(upptime({}).notes);
});

test('Gatus: a WebDAV method is kept', () => {
  expect(gatus({ method: 'PROPFIND' }).monitors).toMatchObject([{ http: { method: 'PROPFIND' } }]);
});

test('a monitor is named when its channel turns out to be invalid', () => {
  const imported = gatus({ alerts: [{ type: 'gotify' }] }, { gotify: { token: 'a' } });
  expect(lossesOf(imported)).toContain('recipient: does not notify gotify, which was left out');
});

test.each([
  ['UptimeRobot', robot, { interval: 30, timeout: 60 }],
  ['Better Stack', stack, { check_frequency: 30, request_timeout: 60 }],
  ['Checkly', checkly, { frequency: 0, frequencyOffset: 10 }],
  ['Upptime', upptime, { requestTimeout: 400 }],
  ['Gatus', gatus, { interval: '5s' }],
])('%s: a timeout that is cut is a difference', (_, read, own) => {
  expect(lossesOf(read(own))).toEqual([expect.stringMatching(/^difference: its timeout of/)]);
});

test('tools that prefer no type of content do not ask for HTML', async () => {
  const server = createServer(({ headers }, response) => {
    response.writeHead(headers.accept?.includes('html') ? 406 : 200).end();
  });
  const own = `http://127.0.0.1:${(await using(listen(server))).port}/`;
  const job = { job_name: 'a', metrics_path: '/probe', static_configs: [{ targets: [own] }] };
  const modules = { http_2xx: { prober: 'http' } };
  const blackbox = importers.importBlackbox(json({ modules, scrape_configs: [job] }));
  for (const { monitors } of [gatus({ url: own }), upptime({ url: own }), blackbox]) {
    expect((await probeAt(monitors[0]!)).outcome).toBe('up');
  }
});

test.each([
  ['$.items', 'NOT_EMPTY', '', ['up', 'down']],
  ['$.items', 'IS_EMPTY', '', ['down', 'up']],
  ['$.items.length', 'GREATER_THAN', '0', ['up', 'down']],
])('Checkly: %s %s %s counts the entries of a list', async (property, comparison, target, want) => {
  const web = await startTarget([
    [200, '{"items":[1]}'],
    [200, '{"items":[]}'],
  ]);
  const assertions = [{ source: 'JSON_BODY', property, comparison, target }];
  const attempts = await Promise.all(
    [0, 1].map((i) =>
      probeAt(checkly({ request: { url: web.urlOf(i), assertions } }).monitors[0]!),
    ),
  );
  await web.close();
  expect(attempts.map(({ outcome }) => outcome)).toEqual(want);
});

test("a recording's unknown fields are named", () => {
  const steps = [{ type: 'navigate', url, later: 1 }];
  expect(lossesOf(importers.importRecorder(json({ title: 'a', steps, newer: 1 })))).toEqual([
    'setting: later was left out: there is no such setting here',
    'setting: newer was left out: there is no such setting here',
  ]);
});

test('accents do not split an id, and history still finds the id of an earlier import', () => {
  const names = ['Café München', 'Boë Gütü-Giçrébö', 'Łódź Straße Ærø', 'Cafe Munchen'];
  const sites = names.map((name) => ({ name, url }));
  const { monitors } = importers.importUpptime(json({ sites }));
  expect(monitors.map(({ id }) => id)).toEqual([
    'cafe-munchen',
    'boe-gutu-gicrebo',
    'lodz-strasse-aero',
    'cafe-munchen-2',
  ]);
  const history = { source: 'Uptime Kuma', days: [] } as never;
  const stored = [{ id: 'cafe-mu-nchen', name: 'Café München', check: { url } }];
  expect(importers.placeHistories(new Map([['cafe-munchen', history]]), monitors, stored)).toEqual({
    placed: [{ id: 'cafe-mu-nchen', history }],
    refused: [],
  });
});
