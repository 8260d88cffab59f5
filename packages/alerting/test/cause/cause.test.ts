/** Staged outages with known causes. The result names the true cause or none. Add a case for every misdiagnosis. */
import { causeOf } from '@trustmonitor/alerting';
import { expect, test } from 'vitest';
import { DNS } from './dns-cases.ts';
import {
  OLD,
  SILENT,
  UP,
  fails,
  http,
  moved,
  page,
  path,
  refused,
  says,
  sceneOf,
  type Case,
} from './staged.ts';

const timeout = fails('connect_timeout', 'no connection in time');
const silent = fails('read_timeout', 'no complete answer in time');
const e500 = http(500, 'Internal Server Error');
const e502 = http(502, 'Bad Gateway', { headers: { server: 'nginx/1.27' } });
const e503 = http(503, 'Service Unavailable');
const wrong = fails('assertion_failed', 'expected json($.ok) == true', { status: 200 });
const NEW = { ...OLD, sha256: 'b'.repeat(64) };
const EXPIRED = { ...OLD, notAfter: '2026-12-21T14:00:00.000Z' };
const expired = fails('tls_cert_expired', 'the certificate has expired', {
  certificates: [EXPIRED, OLD],
});
const misnamed = (certificates = [NEW]) =>
  fails('tls_hostname_mismatch', 'the certificate is for another name', { certificates });

const ROUTE: readonly Case[] = [
  [
    'carrier of two regions',
    { ap: timeout, eu: timeout, us: UP, found: path('192.0.2.7') },
    'Likely the route after 192.0.2.7: paths end there, and not those from us; seen in ap and eu',
  ],
  [
    'trap: a working path leads through the same place',
    {
      ap: timeout,
      eu: timeout,
      us: UP,
      found: {
        ap: path('192.0.2.7'),
        eu: path('192.0.2.7'),
        us: path('203.0.113.8', 'yes', ['1 192.0.2.7']),
      },
    },
    null,
  ],
  [
    'trap: paths end at different places',
    {
      all: timeout,
      found: { ap: path('192.0.2.1'), eu: path('192.0.2.2'), us: path('192.0.2.3') },
    },
    null,
  ],
  [
    'host without power',
    { all: timeout, found: path('198.51.100.1') },
    'Likely the host, or its network after 198.51.100.1: paths end there in all regions',
  ],
  [
    'host without power, just after a deployment',
    { all: timeout, found: path('198.51.100.1'), deployed: 60 },
    'Likely the host, or its network after 198.51.100.1: paths end there in all regions',
  ],
  [
    'trap: packets come through, connections time out',
    { all: timeout, found: path('203.0.113.8', 'yes') },
    null,
  ],
  [
    'trap: HTTP fails, and a firewall hides the path',
    { all: e500, found: path('192.0.2.7') },
    null,
  ],
  ['trap: nothing but a timeout', { all: timeout, deployed: 60 }, null],
];

const TLS: readonly Case[] = [
  [
    'certificate expired',
    { all: expired },
    'Likely the certificate: it expired on 2026-12-21, seen in all regions',
  ],
  [
    'certificate expired, just after a deployment',
    { all: expired, deployed: 20 },
    'Likely the certificate: it expired on 2026-12-21, seen in all regions',
  ],
  [
    'intermediate expired',
    { all: fails('tls_cert_expired', 'expired', { certificates: [OLD, EXPIRED] }) },
    'Likely an intermediate certificate: it expired on 2026-12-21, seen in all regions',
  ],
  ['trap: the clock of agents', { all: fails('tls_cert_expired', 'expired') }, null],
  [
    'certificate of another site installed',
    { all: misnamed() },
    'Likely the new certificate: it is for another name, unlike the one before, in all regions',
  ],
  ['trap: a name that never fitted', { all: misnamed([OLD]) }, null],
  [
    'intermediate forgotten at renewal',
    { all: fails('tls_missing_intermediate', 'x', { certificates: [NEW] }) },
    'Likely the new certificate: it comes without its intermediate certificate, unlike the one before, in all regions',
  ],
  [
    'trap: renewed, and broken otherwise',
    { all: http(500, 'Internal Server Error', { certificates: [NEW] }) },
    null,
  ],
  [
    'installed on one of two servers',
    { ap: misnamed(), eu: misnamed(), us: UP },
    'Possibly the new certificate: it is for another name, unlike the one before, in ap and eu',
  ],
];

const DEPLOYMENT: readonly Case[] = [
  [
    'version that crashes',
    { all: e500, deployed: 40 },
    'Likely the deployment of shop 1.4 at 14:02 UTC: HTTP 500 Internal Server Error in all regions',
  ],
  [
    'version that does not start',
    { all: refused, deployed: 40 },
    'Likely the deployment of shop 1.4 at 14:02 UTC: the connection was refused in all regions',
  ],
  [
    'version that answers wrongly',
    { all: wrong, deployed: 40 },
    'Likely the deployment of shop 1.4 at 14:02 UTC: expected json($.ok) == true in all regions',
  ],
  ['trap: the deployment was the repair', { all: e500, deployed: -30 }, null],
  ['trap: a deployment of the morning', { all: e500, deployed: 7_200 }, null],
  ['trap: one region sees the new version and is well', { all: e500, us: UP, deployed: 40 }, null],
  [
    'trap: what it depends on fell at the same time',
    { all: e500, deployed: 40, others: [['Orders DB', 'dependency', -5]] },
    'Likely "Orders DB", which it depends on: it is down since 14:02 UTC, HTTP 500',
  ],
  [
    'trap: the server went, with others on it',
    { all: refused, deployed: 40, others: [['Blog', 'address']] },
    'Likely the server at 203.0.113.8: "Blog" there failed in the same minute',
  ],
  [
    'maintenance',
    { all: e503, maintenance: 'New disks' },
    'Likely maintenance: "New disks" since 14:00 UTC',
  ],
  [
    'trap: certificate expired during maintenance',
    { all: expired, maintenance: 'New disks' },
    'Likely the certificate: it expired on 2026-12-21, seen in all regions',
  ],
];

const DATABASE: readonly Case[] = [
  [
    'database hangs since a migration',
    { all: e503, found: says('db: timeout'), deployed: 40 },
    'Likely the database: /health says "db: timeout" in all regions since the deployment of 14:02 UTC',
  ],
  [
    'database down, one region is silent',
    { all: e503, ap: SILENT, found: says('postgres.primary: DOWN') },
    'Likely the database: /health says "postgres.primary: DOWN" in eu and us',
  ],
  [
    'trap: the cache, and the database is well',
    { all: e503, found: says('redis: refused') },
    'Likely the cache: /health says "redis: refused" in all regions',
  ],
  [
    'trap: the network behind it, so that all parts fail',
    { all: e503, found: says('db: timeout', 'redis: timeout') },
    'Likely several parts of the service: /health says "db: timeout" and "redis: timeout" in all regions',
  ],
  [
    'trap: one region of three says so',
    {
      all: e503,
      found: { ap: says('db: timeout'), eu: says('status: fail'), us: says('status: fail') },
    },
    null,
  ],
  [
    'a replica that two regions ask',
    { all: e503, us: UP, found: says('db: timeout') },
    'Possibly the database: /health says "db: timeout" in ap and eu',
  ],
  [
    'page of WordPress',
    { all: e500, found: page('Database Error', 'Error establishing a database connection') },
    'Likely the database: the answer says "Error establishing a database connection" in all regions',
  ],
  [
    'trap: a shop that sells databases',
    { all: e500, found: page('Error', 'Our database of 5,000 books is back soon') },
    null,
  ],
  [
    'a provider of payments',
    { all: e503, found: says('payments: unreachable') },
    'Likely "payments": /health says "payments: unreachable" in all regions',
  ],
  [
    'disk of the database full',
    { all: e500, found: says('error: could not extend file: No space left on device') },
    'Likely the disk: the answer says "could not extend file: No space left on device" in all regions',
  ],
];

const OVERLOAD: readonly Case[] = [
  [
    'too many requests of all',
    { all: e503, found: page('503', 'The server is too busy') },
    'Likely overload: the answer says "The server is too busy" in all regions',
  ],
  [
    'checks are limited',
    { all: http(429, 'Too Many Requests') },
    'Likely a rate limit: HTTP 429 Too Many Requests in all regions',
  ],
  [
    'workers used up',
    { all: e502 },
    'Likely a server behind nginx: HTTP 502 Bad Gateway in all regions',
  ],
  [
    'trap: 503 with Retry-After is maintenance too',
    { all: http(503, 'Service Unavailable', { headers: { 'retry-after': '60' } }) },
    null,
  ],
  ['trap: it connects, and hangs on a lock', { all: silent }, null],
  [
    'its own words',
    { all: e503, found: says('error: pool exhausted') },
    '/health says "error: pool exhausted" in all regions',
  ],
  [
    'unplanned maintenance page',
    { all: e503, found: page('Site maintenance') },
    'Likely maintenance: the answer says "Site maintenance" in all regions',
  ],
];

const ONE_REGION: readonly Case[] = [
  [
    'network of a region',
    { eu: timeout },
    'Likely the network between eu and the target: no connection in time, and the other regions reach it; seen in eu',
  ],
  [
    'blocked by country',
    { eu: http(451, 'Unavailable For Legal Reasons') },
    'Likely a rule of the target against eu: HTTP 451 Unavailable For Legal Reasons, and the other regions reach it; seen in eu',
  ],
  [
    'one server of a CDN',
    { eu: http(500, 'Internal Server Error', moved) },
    'Likely the server at 203.0.113.99, one of several: HTTP 500 Internal Server Error, and the other regions reach it; seen in eu',
  ],
  [
    'trap: the server of one region is off',
    { eu: fails('connect_timeout', 'timeout', moved), found: path('192.0.2.7') },
    'Likely the server at 203.0.113.99, one of several, or the route to it: timeout, and the other regions reach it; seen in eu',
  ],
  ['trap: one answer of many of the same server', { eu: e500, deployed: 40 }, null],
];

const ALL = { DNS, ROUTE, TLS, DEPLOYMENT, DATABASE, OVERLOAD, ONE_REGION };

test.each(
  Object.entries(ALL).flatMap(([kind, cases]) => cases.map((one) => [kind, ...one] as const)),
)('%s: %s', (_kind, _broken, staged, cause) => {
  expect(causeOf(sceneOf(staged))).toBe(cause);
});
