/** Clues extracted from real failed responses. */
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { probeAt, using, type Monitored } from '../support/probing.ts';

interface Answer {
  readonly status?: number;
  readonly type?: string;
  readonly body: string | object;
  readonly monitored?: Partial<Monitored>;
}

async function cluesOf({ status = 503, type, body, monitored = {} }: Answer) {
  const isText = typeof body === 'string';
  const content = isText ? body : JSON.stringify(body);
  const target = await using(
    startHttpTarget((_request, response) => {
      response.writeHead(status, {
        'content-type': type ?? (isText ? 'text/html' : 'application/json'),
      });
      response.end(content);
    }),
  );
  const url = `http://127.0.0.1:${target.port}/health?token=tok-123456`;
  const { clues } = await probeAt({ url, ...monitored }, { investigate: true });
  return clues?.map(({ code, values }) => [
    code,
    ...(values['fields'] ?? [values['title'], values['lines']]),
  ]);
}

const db = { status: 'DOWN', details: { error: 'Connection to db:5432 refused' } };

test.each<[name: string, answer: Answer, fields: readonly string[] | undefined]>([
  ['plain', { body: { db: 'timeout', cache: 'ok' } }, ['db: timeout']],
  [
    'by a flag',
    { body: { db: { connected: false }, maintenance: false } },
    ['db.connected: false'],
  ],
  [
    'Spring Boot',
    { body: { status: 'DOWN', components: { db, redis: { status: 'UP' } } } },
    ['db: DOWN', 'db.error: Connection to db:5432 refused'],
  ],
  [
    'health+json',
    { body: { status: 'fail', checks: { 'pg:ping': [{ status: 'fail', output: 'gone' }] } } },
    ['pg:ping: fail', 'pg:ping.output: gone'],
  ],
  [
    'ASP.NET',
    { body: { status: 'Unhealthy', entries: { sql: { status: 'Unhealthy' } } } },
    ['sql: Unhealthy'],
  ],
  ['problem details', { body: { title: 'Busy', status: 503 } }, ['title: Busy']],
  ['with only an overall status', { body: { status: 'error' } }, ['status: error']],
  [
    'with credentials',
    { body: { error: 'no postgres://app:s3cr3t@db/x, password=hunter22' } },
    ['error: no postgres://[secret]@db/x, password=[secret]'],
  ],
  [
    'with tokens',
    {
      body: {
        error:
          'DB_PASSWORD="a b", Bearer abc123456789, eyJhbGc.eyJzdWIi.c2ln; Basic authentication',
      },
    },
    ['error: DB_PASSWORD=[secret], Bearer [secret], [secret]; Basic authentication'],
  ],
  ['without problems', { body: { db: 'ok', message: '' } }, undefined],
  [
    'with body capture off',
    { body: { db: 'down' }, monitored: { evidence: { captureBody: 'none' } } },
    undefined,
  ],
])('a JSON response, %s', async (_name, answer, fields) => {
  expect(await cluesOf(answer)).toEqual(fields && [['http_says', ...fields]]);
});

test('an error page yields its title and first lines as text', async () => {
  const body =
    '<!doctype html><head><title>502 Bad&nbsp;Gateway</title><style>p{}</style></head><body>' +
    '<script>alert(1)</script><h1>502 Bad Gateway</h1><p>No <b>backend</b> &lt;app-1&gt;</p>nginx';
  expect(await cluesOf({ status: 502, body })).toEqual([
    ['http_page', ['502 Bad Gateway'], ['No backend <app-1>', 'nginx']],
  ]);
  expect(await cluesOf({ body: '[+]ping ok\n[-]etcd failed', type: 'text/plain' })).toEqual([
    ['http_page', undefined, ['[+]ping ok', '[-]etcd failed']],
  ]);
  const missing = { assertions: ['body contains "welcome"'] };
  expect(await cluesOf({ status: 200, body, monitored: missing })).toBeUndefined();
});

test('every kind of entity is decoded, once, and before secrets are masked', async () => {
  const body =
    '<title>Nicht verf&uuml;gbar</title><p>&Uuml;berlast &#x2013; &#128; &amp;lt; &nope;<p>token&equals;abc';
  expect(await cluesOf({ body })).toEqual([
    ['http_page', ['Nicht verfügbar'], ['Überlast – € &lt; &nope;', 'token=[secret]']],
  ]);
});
