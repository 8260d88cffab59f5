/** Compares the original tool's verdicts with those of the imported monitors, on the same targets. */
import type { FiledMonitor } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { probeAt } from '../../probes/test/support/probing.ts';
import { importBlackbox, importGatus, importKuma, type Imported } from '../src/index.ts';
import { startTarget } from './answers.ts';
import {
  BLACKBOX_ANSWERS,
  DNS_VERDICTS,
  HTTP_VERDICTS,
  TCP_VERDICTS,
} from './blackbox-verdicts.ts';
import {
  GATUS_ANSWERS,
  GATUS_DNS_VERDICTS,
  GATUS_TCP_VERDICTS,
  GATUS_VERDICTS,
} from './gatus-verdicts.ts';
import { KUMA_ANSWERS, KUMA_DNS_VERDICTS, KUMA_VERDICTS } from './kuma-verdicts.ts';
import { startNames, startSpeakers } from './sockets.ts';

const names = await startNames();
const speakers = await startSpeakers();
afterAll(() => Promise.all([names.close(), speakers.close()]));

let compared = 0;

/** `1` for up, as the tables have it. */
async function verdictOf(monitor: FiledMonitor): Promise<string> {
  compared += 1;
  for (;;) {
    // A check may abstain on a busy machine: retry.
    const { outcome, failure } = await probeAt(monitor);
    // A 429 that the monitor does not accept is not up here either, but it opens no incident.
    if (failure?.class === 'rate_limited') return '0';
    if (outcome !== 'abstain') return outcome === 'up' ? '1' : '0';
  }
}

/** Replaces each row's last column with the imported monitors' verdicts, one digit each. */
async function judged<Row extends readonly unknown[]>(
  rows: readonly Row[],
  importedOf: (row: Row) => Imported,
): Promise<unknown[][]> {
  const all: unknown[][] = [];
  for (const row of rows) {
    const { monitors, notes } = importedOf(row);
    expect(notes.filter(({ what }) => /left out|not quite/.test(what))).toEqual([]);
    const verdicts = await Promise.all(monitors.map(verdictOf));
    all.push([...row.slice(0, -1), verdicts.join('')]);
  }
  return all;
}

/** For rows that mostly wait for timeouts. */
const judgedConcurrently: typeof judged = async (rows, importedOf) =>
  (await Promise.all(rows.map((row) => judged([row], importedOf)))).flat();

const gatus = (endpoints: readonly object[]): Imported => {
  const named = endpoints.map((endpoint) => ({ name: 'x', ...endpoint }));
  return importGatus([{ file: 'gatus.yaml', text: JSON.stringify({ endpoints: named }) }]);
};

/** From the fifth response on, the body is no object: verdicts differ, and a note says so. */
const sameFor = (condition: string): number => (/\[BODY\](?:\.|\[)/.test(condition) ? 4 : 6);

test('Gatus', async () => {
  const target = await startTarget(GATUS_ANSWERS);
  const http = await judged(GATUS_VERDICTS, ([condition]) =>
    gatus(
      GATUS_ANSWERS.slice(0, sameFor(condition)).map((_, i) => ({
        url: target.urlOf(i),
        conditions: [condition],
      })),
    ),
  );
  expect(http).toEqual(
    GATUS_VERDICTS.map(([condition, holds]) => [condition, holds.slice(0, sameFor(condition))]),
  );
  await target.close();
  const dns = await judged(GATUS_DNS_VERDICTS, ([name, type, condition]) => {
    const question = { 'query-name': name, 'query-type': type };
    return gatus([{ url: names.address, dns: question, conditions: [condition] }]);
  });
  expect(dns).toEqual(GATUS_DNS_VERDICTS);
  const tcp = await judgedConcurrently(GATUS_TCP_VERDICTS, ([scheme, body, condition]) =>
    gatus(
      speakers.addresses.map((address) => ({
        url: `${scheme}://${address}`,
        body,
        conditions: [condition],
        client: { timeout: '1s' },
      })),
    ),
  );
  expect(tcp).toEqual(GATUS_TCP_VERDICTS);
});

const kuma = (monitors: readonly object[]): Imported => {
  const nothing = { notifications: [], maintenance: [], pages: [], groups: [], members: [] };
  const rows = monitors.map((monitor, id) => ({ id, name: 'x', interval: 60, ...monitor }));
  return importKuma({ ...nothing, timezone: null, monitors: rows }, 0);
};

test('Uptime Kuma', async () => {
  const target = await startTarget(KUMA_ANSWERS);
  const http = await judged(KUMA_VERDICTS, ([type, settings]) =>
    kuma(KUMA_ANSWERS.map((_, i) => ({ type, url: target.urlOf(i), ...settings }))),
  );
  expect(http).toEqual(KUMA_VERDICTS);
  await target.close();
  const [server, port] = names.address.split(':');
  const dns = await judged(KUMA_DNS_VERDICTS, ([hostname, type, conditions]) => {
    const question = { dns_resolve_type: type, dns_resolve_server: server, port, hostname };
    return kuma([{ type: 'dns', ...question, conditions: JSON.stringify(conditions) }]);
  });
  expect(dns).toEqual(KUMA_DNS_VERDICTS);
  const [hostname, open] = speakers.addresses[0]?.split(':') ?? [];
  const closed = await closedPort();
  const ports = [
    [false, '10'],
    [true, '01'],
  ] as const;
  const sockets = await judged(ports, ([upside_down]) =>
    kuma([open, closed].map((port) => ({ type: 'port', hostname, port, upside_down }))),
  );
  expect(sockets).toEqual(ports);
});

test('blackbox_exporter', async () => {
  const blackbox = (prober: string, settings: object, targets: readonly string[]): Imported => {
    const modules = { m: { prober, timeout: '1s', [prober]: settings } };
    const job = { job_name: 'x', metrics_path: '/probe', params: { module: ['m'] } };
    const scrape_configs = [{ ...job, static_configs: [{ targets }] }];
    const text = JSON.stringify({ modules, scrape_configs });
    return importBlackbox([{ file: 'both.yml', text }]);
  };
  const web = await startTarget(BLACKBOX_ANSWERS);
  const urls = BLACKBOX_ANSWERS.map((_, i) => web.urlOf(i));
  const http = await judged(HTTP_VERDICTS, ([settings]) => blackbox('http', settings, urls));
  expect(http).toEqual(HTTP_VERDICTS);
  await web.close();
  const tcp = await judgedConcurrently(TCP_VERDICTS, ([settings]) =>
    blackbox('tcp', settings, speakers.addresses),
  );
  expect(tcp).toEqual(TCP_VERDICTS);
  const dns = await judged(DNS_VERDICTS, ([settings]) =>
    blackbox('dns', settings, [names.address]),
  );
  expect(dns).toEqual(DNS_VERDICTS);
});

test('the tables compare hundreds of verdicts', () => {
  expect(compared).toBeGreaterThan(600);
});
