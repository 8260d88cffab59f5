/** Numbers as Apache, nginx, Prometheus and PostgreSQL write them. */
// @module-tag scenario
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { completeMonitor, readJobValues, writeJobValues } from '@trustmonitor/protocol';
import { startPostgres } from '@trustmonitor/servers';
import { because } from '@trustmonitor/testkit';
import { freePort, startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { probeAt, using, type Monitored } from '../support/probing.ts';
import { programOf, Servers } from '../support/servers.ts';

const lacks = (name: string) => because(`${name} is not installed`, programOf(name) === null);

function openServers(): Servers {
  const servers = new Servers();
  // Apache and PostgreSQL give up root.
  chmodSync(servers.folder, 0o755);
  onTestFinished(() => servers.close());
  return servers;
}

async function readNumbers(monitored: Monitored): Promise<Record<string, number>> {
  const values = readJobValues(writeJobValues(completeMonitor({ name: 'test', ...monitored })));
  const attempt = await probeAt(monitored, { values });
  const { measurements = [] } = attempt.values ?? {};
  return Object.fromEntries(measurements.map(({ name, value }) => [name, Number(value)]));
}

const fetchText = (url: string): Promise<string> =>
  until(url, async () => {
    const response = await fetch(url);
    return response.ok && response.text();
  });

/** Serves the answer again, so that each of its figures is compared with JavaScript's reading of the same text. */
async function expectAllRead(figures: readonly string[]): Promise<void> {
  const target = await using(
    startHttpTarget((_request, response) => response.end(JSON.stringify(figures))),
  );
  for (let start = 0; start < figures.length; start += 8) {
    const some = figures.slice(start, start + 8);
    const values = Object.fromEntries(some.map((_, i) => [`v${i}`, `json($[${start + i}])`]));
    expect(Object.values(await readNumbers({ url: target.url, values }))).toEqual(some.map(Number));
  }
}

test.skipIf(lacks('apache2'))('Apache’s status, which omits the zero before a point', async () => {
  const [servers, port] = [openServers(), await freePort()];
  const { folder } = servers;
  const config = [
    ...[
      `ServerRoot ${folder}`,
      `DefaultRuntimeDir ${folder}`,
      'PidFile apache.pid',
      'ErrorLog apache.log',
    ],
    ...['mpm_event', 'authz_core', 'status'].map(
      (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
    ),
    ...['ServerName shop.test', 'User nobody', 'Group nogroup', 'StartServers 1'],
    ...[`Listen 127.0.0.1:${port}`, 'ExtendedStatus On', 'SetHandler server-status'],
  ];
  servers.start(['apache2', '-DFOREGROUND', '-f', servers.write('apache.conf', config.join('\n'))]);
  const url = `http://127.0.0.1:${port}/?auto`;
  const text = await until('a figure without its zero', async () => {
    const status = await fetchText(url);
    return /^ReqPerSec/m.test(status) && /: \.\d+$/m.test(status) && status;
  });
  await expectAllRead(text.match(/(?<=^(?!Scoreboard)[\w ]+: )[\d.e+-]+$/gm) ?? []);
  const values = {
    busy: 'body matches "BusyWorkers: (.+)"',
    rate: 'body matches "ReqPerSec: (.+)"',
  };
  const { busy, rate } = await readNumbers({ url, values });
  expect(Math.min(busy!, rate!)).toBeGreaterThan(0);
});

test.skipIf(lacks('nginx'))('nginx’s status, and its times with three decimals', async () => {
  const [servers, port] = [openServers(), await freePort()];
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  const config = `daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; ${temporary.map((name) => `${name}_temp_path .;`).join(' ')}
      server { listen 127.0.0.1:${port}; location / { stub_status; add_header x-time $request_time; add_header x-now $msec; } }
    }`;
  servers.start([
    'nginx',
    '-p',
    servers.folder,
    '-e',
    'stderr',
    '-c',
    servers.write('nginx.conf', config),
  ]);
  const url = `http://127.0.0.1:${port}/`;
  await fetchText(url);
  const values = {
    now: 'header(x-now)',
    time: 'header(x-time)',
    writing: 'body matches "Writing: (\\\\d+)"',
  };
  const startedS = Math.floor(Date.now() / 1_000);
  const { now, ...rest } = await readNumbers({ url, values });
  expect(rest).toEqual({ time: expect.any(Number) as number, writing: 1 });
  expect(now).toBeGreaterThanOrEqual(startedS);
});

test.skipIf(lacks('prometheus'))(
  'Prometheus’s metrics with exponents, and its results in quotes',
  async () => {
    const [servers, port] = [openServers(), await freePort()];
    const config = servers.write('prometheus.yml', '{}');
    servers.start([
      'prometheus',
      `--config.file=${config}`,
      `--storage.tsdb.path=${servers.folder}/data`,
      `--web.listen-address=127.0.0.1:${port}`,
    ]);
    const base = `http://127.0.0.1:${port}`;
    await fetchText(`${base}/-/ready`);
    const figures = (await fetchText(`${base}/metrics`)).match(/(?<=^[a-z].* )[\d.e+-]+$/gm) ?? [];
    const withExponent = [...new Set(figures.filter((one) => one.includes('e')))];
    expect(withExponent.length).toBeGreaterThan(8);
    await expectAllRead(withExponent);
    for (const number of [14, 1.015, 4.2e-7, -4.2e25]) {
      const url = `${base}/api/v1/query?query=${encodeURIComponent(`vector(${number})`)}`;
      const values = { result: 'json($.data.result[0].value[1])' };
      expect(await readNumbers({ url, values })).toEqual({ result: number });
    }
  },
);

test('PostgreSQL’s types of number', async () => {
  const dataDirectory = join(openServers().folder, 'pg');
  const server = await startPostgres({ dataDirectory, log: () => undefined });
  onTestFinished(() => server.stop());
  const expected = {
    '42::bigint': 42,
    '1.015::numeric': 1.015,
    '4.2e20::float8': 4.2e20,
    '1.5e-5::real': 1.5e-5,
    '(-1600)::money': -1_600,
    "to_char(1234567.8, '9,999,999.99')": 1_234_567.8,
    "to_char(0.05, '9.99')": 0.05,
    true: 1,
  };
  for (const [expression, number] of Object.entries(expected)) {
    const monitored = {
      url: server.url,
      postgres: { query: `select ${expression}` },
      values: { n: 'json($.value)' },
    };
    expect([expression, await readNumbers(monitored)]).toEqual([expression, { n: number }]);
  }
});
