/** Sets each field of each tool in turn: the output changes, a note names it, or it is listed as harmless. */
import { PlanInput, StatusPage } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { CHART_TARGET, JOB, moduleGuide, PROBE } from '../src/blackbox/fields.ts';
import { configGuide, ENDPOINT, PROVIDER } from '../src/gatus/fields.ts';
import { BETTER_STACK, CHECKLY, UPTIME_ROBOT } from '../src/hosted/fields.ts';
import * as importers from '../src/index.ts';
import { GROUP, MAINTENANCE, monitorGuide, notificationGuide, PAGE } from '../src/kuma/fields.ts';
import { harmlessBecause, layered, readFields, type Guide } from '../src/read-fields.ts';
import { HAR_ENTRY, OPERATION, POSTMAN } from '../src/requests/fields.ts';
import { SITE } from '../src/upptime.ts';
import { at, fieldsOf, type Fields } from '../src/values.ts';
import * as others from './schemas/others.ts';
import type { Schema } from './schemas/schema.ts';
import * as selfHosted from './schemas/self-hosted.ts';

const schemas = { ...selfHosted, ...others };

const json = (value: unknown) => [{ file: 'a.json', text: JSON.stringify(value) }];
const url = 'https://shop.example/';

const kuma = (monitor: Fields, notifications: Fields[] = []) => {
  const nothing = { maintenance: [], pages: [], groups: [], members: [], timezone: null };
  return importers.importKuma({ ...nothing, monitors: [{ id: 1, ...monitor }], notifications }, 0);
};
const gatus = (endpoint: Fields, alerting: Fields) =>
  importers.importGatus(json({ alerting, endpoints: [endpoint] }));
const blackbox = (module: Fields) => {
  const target = { http: url, tcp: 'a.example:1' }[String(module['prober'])] ?? '192.0.2.1';
  const job = { job_name: 'a', metrics_path: '/probe', static_configs: [{ targets: [target] }] };
  return importers.importBlackbox(json({ modules: { http_2xx: module }, scrape_configs: [job] }));
};

type Suite = [
  name: string,
  schemas: readonly Schema[],
  guide: (base: Fields) => Guide,
  run: (item: Fields) => importers.Imported,
];

const SUITES: Suite[] = [
  [
    'Gatus endpoint',
    schemas.GATUS_ENDPOINT,
    () => ENDPOINT,
    (item) => gatus(item, { slack: { 'webhook-url': url } }),
  ],
  ...Object.entries(schemas.GATUS_PROVIDERS).map(([type, schema]): Suite => [
    `Gatus ${type}`,
    [schema],
    () => PROVIDER,
    (item) => gatus({ name: 'a', url, alerts: [{ type }] }, { [type]: item }),
  ]),
  ['Kuma monitor', schemas.KUMA_MONITOR, ({ type }) => monitorGuide(String(type)), kuma],
  [
    'Kuma notification',
    schemas.KUMA_NOTIFICATION,
    ({ type }) => notificationGuide(String(type)),
    (item) => kuma({ type: 'http', url }, [{ id: 1, name: 'a', config: JSON.stringify(item) }]),
  ],
  [
    'blackbox module',
    schemas.BLACKBOX_MODULE,
    ({ prober }) => moduleGuide(String(prober)),
    blackbox,
  ],
  [
    'Probe',
    schemas.PROBE,
    () => PROBE,
    (item) => importers.importBlackbox(json({ kind: 'Probe', ...item })),
  ],
  [
    'Better Stack',
    schemas.BETTER_STACK_MONITOR,
    () => BETTER_STACK,
    (attributes) => importers.importBetterStack(json({ data: [{ id: 1, attributes }] })),
  ],
  [
    'UptimeRobot',
    schemas.UPTIME_ROBOT_MONITOR,
    () => UPTIME_ROBOT,
    (item) => importers.importUptimeRobot(json({ data: [{ id: 1, ...item }] })),
  ],
  [
    'Checkly',
    schemas.CHECKLY_CHECK,
    () => CHECKLY,
    (item) => importers.importCheckly(json([{ id: 1, ...item }])),
  ],
  [
    'Upptime',
    schemas.UPPTIME_SITE,
    () => SITE,
    (item) => importers.importUpptime(json({ sites: [item] })),
  ],
  [
    'Postman',
    schemas.POSTMAN_ITEM,
    () => POSTMAN,
    (item) => importers.importPostman(json({ item: [item] })),
  ],
  [
    'HAR',
    schemas.HAR_REQUEST,
    () => HAR_ENTRY,
    (item) => importers.importHar(json({ log: { entries: [item] } })),
  ],
  [
    'OpenAPI',
    schemas.OPENAPI_OPERATION,
    () => OPERATION,
    (get) =>
      importers.importOpenApi(
        json({ openapi: '3.1.0', servers: [{ url }], paths: { '/a': { get } } }),
      ),
  ],
];

function withField(item: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const copy = Array.isArray(item) ? [...(item as unknown[])] : { ...fieldsOf(item) };
  return Object.assign(copy, { [key]: withField(at(item, [key]), rest, value) });
}

const outputOf = ({ monitors, channels, maintenance }: importers.Imported) =>
  JSON.stringify([monitors, channels, maintenance]);
const plain = (text: string) => text.toLowerCase().replace(/[^a-z]/g, '');

test.each(SUITES)('%s: no field is dropped in silence', (_, all, guideOf, run) => {
  const silent = all.flatMap(({ base, fields }) => {
    const before = run(base);
    const leftOut = before.notes.filter(({ lost = 'setting' }) => !/setting|difference/.test(lost));
    expect(leftOut).toEqual([]);
    const known = new Set(before.notes.map(({ what }) => what));
    return Object.entries(fields).flatMap(([name, value]) => {
      const keys = name.split('.');
      const after = run(withField(base, keys, value) as Fields);
      const notes = after.notes.map(({ what }) => what).filter((what) => !known.has(what));
      // A note may name the block around the field, but not the block of the whole prober or resource.
      const names = keys.filter(
        (key) => /[a-z]{3}/i.test(key) && !/^(?:spec|http|dns|icmp|request|client)$/.test(key),
      );
      const isNamed = names.some((key) => notes.some((what) => plain(what).includes(plain(key))));
      const isHarmless = harmlessBecause(name, guideOf(base)) !== undefined;
      return outputOf(after) !== outputOf(before) || isNamed || isHarmless ? [] : [name];
    });
  });
  expect(silent).toEqual([]);
});

test('advice names only settings that exist', () => {
  const schema = JSON.stringify([PlanInput, StatusPage]);
  const guides = [
    ...SUITES.map(([, , guideOf]) => guideOf({})),
    ...[configGuide(''), JOB, CHART_TARGET, GROUP, MAINTENANCE, PAGE],
  ];
  const named = guides
    .flatMap(({ instead = {} }) => Object.keys(instead))
    .flatMap((advice) =>
      [...advice.matchAll(/`([\w.]+)/g)].flatMap(([, name]) => name!.split('.')),
    );
  expect(named).toContain('remindEvery');
  const unknown = named.filter((name) => !schema.includes(`"${name}":`));
  expect(unknown).toEqual([]);
});

test('notes what was not read, by its path and never by its value', () => {
  const notes: string[] = [];
  const guide = {
    defaults: { mode: 'fast' },
    off: 'debug',
    harmless: { state: '*_at' },
    instead: { 'write `tls`': 'client.tls' },
  };
  const item = {
    name: 'a',
    mode: 'fast',
    debug: 0,
    created_at: 1,
    empty: [],
    verify: false,
    token: 'planted',
    client: { timeout: 1, tls: { key: 'planted', ca: 'planted' } },
    servers: ['a', 'b'],
  };
  readFields(
    item,
    guide,
    (what) => notes.push(what),
    (fields) => {
      const both = layered({ name: 'b' }, fields);
      return [both['name'], at(both, ['client', 'timeout']), at(both, ['servers', '0'])];
    },
  );
  expect(notes).toEqual([
    'verify was left out: there is no such setting here',
    'token was left out: there is no such setting here',
    'client.tls was left out: write `tls`',
    'servers[1] was left out: there is no such setting here',
  ]);
});
