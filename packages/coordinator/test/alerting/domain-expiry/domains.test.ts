/** From a local RDAP registry to warnings, with a real database and a fake clock. */
import { checkDigest } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { selectDomains } from '../../../src/alerting/domain-expiry/domains-table.ts';
import { findProblem } from '../../../src/alerting/domain-expiry/problem.ts';
import { RdapClient } from '../../../src/alerting/domain-expiry/rdap.ts';
import { DomainWatch } from '../../../src/alerting/domain-expiry/watch.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { testStore } from '../../support/database.ts';
import { monitorOf } from '../../support/scheduled.ts';

const { database } = await testStore();
let now = Date.UTC(2026, 2, 1);
let isFailing = false;
const asked: string[] = [];
const registry = new Map([
  ['acme.co.uk', { ends: '2026-03-25T12:00:00Z', status: ['active'] }],
  [
    'held.com',
    { ends: '2030-01-01T00:00:00Z', status: ['client transfer prohibited', 'client hold'] },
  ],
  ['calm.com', { ends: '2030-01-01T00:00:00Z', status: ['client transfer prohibited'] }],
]);

const server = await startHttpTarget(({ url = '' }, response) => {
  if (url === '/dns.json') {
    const services = [[['com', 'uk'], [new URL('/rdap/', server.url).href]]];
    response.end(JSON.stringify({ version: '1.0', services }));
    return;
  }
  const ldhName = url.replace('/rdap/domain/', '');
  asked.push(ldhName);
  const { ends, status } = registry.get(ldhName) ?? {};
  const events = [
    { eventAction: 'registration', eventDate: '2001-01-01T00:00:00Z' },
    { eventAction: 'expiration', eventDate: ends },
  ];
  response.statusCode = isFailing ? 429 : ends === undefined ? 404 : 200;
  response.end(JSON.stringify({ objectClassName: 'domain', ldhName, status, events }));
});
afterAll(() => server.close());

/** Each run is by a new coordinator, as after a restart. */
async function runAfter(ms: number): Promise<void> {
  now += ms;
  await new DomainWatch({
    database,
    clock: () => now,
    apiUrl: 'https://tm.example',
    log: pino({ level: 'silent' }),
    rdapBootstrapUrl: new URL('/dns.json', server.url).href,
  }).run();
}

async function notified(): Promise<string[]> {
  const { rows } = await database.query<{ message: { type: string; summary: string } }>(
    'delete from alert_event returning message',
  );
  return rows.map(({ message }) => `${message.type}: ${message.summary}`);
}

test('warns once for a domain, again as its end nears, and resolves when it is renewed', async () => {
  const hosts = ['www.acme.co.uk', 'api.acme.co.uk', 'held.com', 'calm.com', 'gone.com', 'shop.de'];
  const unasked = ['db.internal', 'www.example.com', 'shop.test', '192.0.2.1', 'me.github.io'];
  const monitors = [...hosts, ...unasked].map((host, i) =>
    monitorOf(`m${i}`, { url: `https://${host}/` }),
  );
  monitors.push({ ...monitorOf('off', { url: 'https://off.com/' }), warnings: { domain: 'off' } });
  await insertRevisions(
    database,
    monitors.map((definition) => ({
      definition,
      revision: 1,
      checkDigest: checkDigest(definition.check),
      sealedSecrets: {},
    })),
  );

  await runAfter(0);
  await runAfter(23 * HOUR_MS);
  expect(asked).toEqual(['acme.co.uk', 'calm.com', 'gone.com', 'held.com']);
  expect((await selectDomains(database)).map(({ domain, state }) => `${domain} ${state}`)).toEqual([
    'acme.co.uk registered',
    'calm.com registered',
    'gone.com not_found',
    'held.com registered',
    'shop.de no_rdap',
  ]);
  expect((await notified()).toSorted()).toEqual([
    'warning.opened: The domain gone.com is not registered',
    'warning.opened: The domain held.com is on hold',
  ]);

  await runAfter(3 * DAY_MS);
  await runAfter(DAY_MS);
  expect(await notified()).toEqual(['warning.opened: The domain acme.co.uk expires on 2026-03-25']);

  isFailing = true;
  await runAfter(14 * DAY_MS);
  expect(await notified()).toEqual([expect.stringMatching(/^warning.updated: .*acme.co.uk/)]);
  expect((await selectDomains(database))[0]?.error).toContain('HTTP 429');

  isFailing = false;
  registry.set('acme.co.uk', { ends: '2027-03-25T12:00:00Z', status: ['active'] });
  await runAfter(3 * HOUR_MS);
  expect(await notified()).toEqual([expect.stringMatching(/^warning.resolved: .*acme.co.uk/)]);
});

test.each<[string, string | null, string | undefined, string?]>([
  ['auto renew period', '2026-02-24', 'The domain a.com expired on 2026-02-24'],
  ['auto renew period', '2027-02-24', undefined],
  ['auto renew period', null, 'The domain a.com may have lapsed'],
  ['auto renew period', '2027-02-24', undefined, 'active'],
  ['auto renew period', '2027-02-24', 'The domain a.com may have lapsed', 'auto renew period'],
  ['active', '2025-01-28', undefined],
  ['clientHold', null, 'The domain a.com is on hold'],
])('%s, with the registrar’s end %s: %s', async (status, paidUntil, summary, ofRegistrar) => {
  const end = (eventAction: string, eventDate: string) => ({
    objectClassName: 'domain',
    events: [{ eventAction, eventDate }],
  });
  const mock = await startHttpTarget(({ url = '', headers: { host = '' } }, response) => {
    const links = [{ rel: 'related', href: `http://${host}/registrar/domain/a.com` }];
    const answers: Record<string, unknown> = {
      '/': { services: [[['com'], [`http://${host}`]]] },
      '/domain/a.com': { ...end('expiration', '2027-02-24'), status: [status], links },
      '/registrar/domain/a.com':
        paidUntil &&
        (ofRegistrar
          ? { ...end('expiration', paidUntil), status: [ofRegistrar] }
          : end('registrar expiration', paidUntil)),
    };
    if (url in answers) response.end(JSON.stringify(answers[url]));
    else response.writeHead(404).end('<h1>Not Found</h1>');
  });
  onTestFinished(() => mock.close());
  const [rdap, { signal }] = [new RdapClient(mock.url), new AbortController()];
  await rdap.prepare(now, signal);
  const blank = {
    domain: 'a.com',
    expiresAt: null,
    holds: [],
    error: null,
    checkedAt: null,
    dueAt: null,
  };
  const stored = { ...blank, ...(await rdap.lookUp('a.com', signal)) };
  expect(findProblem(stored, 21 * DAY_MS, now)?.summary).toBe(summary);
  await expect(rdap.lookUp('b.com', signal)).rejects.toThrow('HTTP 404');
});
