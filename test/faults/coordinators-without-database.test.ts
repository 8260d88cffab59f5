/**
 * The database is away, drops its packets or is read-only, and one of two coordinators may be lost with it. Incidents are then about to open,
 * or have paged and wait for their next step. The soak adds seeded delays to these moments.
 */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { JobStatus } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import pg from 'pg';
import { afterAll, expect, onTestFailed, test } from 'vitest';
import { startReceiver } from '../../packages/coordinator/test/support/receiver.ts';
import { Rng } from '../sim/kernel/rng.ts';
import { isLongRun, listSeeds, sampleFirst } from '../support/long-run.ts';
import { CLI } from '../support/program.ts';
import { expectVerified } from './support/invariants.ts';
import { startPair } from './support/pair.ts';
import { promisedMs, say, scaled } from './support/scale.ts';
import { DOWN, UP } from './support/truth.ts';
import { incidentOf, REGIONS, verdict, watch } from './support/world.ts';

const INTERVAL_MS = 2_000;
const STEP_MS = 10_000;
const LIMIT_MS = promisedMs(90_000);
/** `pagedIn` names the channels that have the page of the early outages when the database fails. */
const FAULTS = [
  { database: 'away', loses: 'one', pagedIn: ['first'] },
  { database: 'read-only', loses: 'no', pagedIn: ['first'] },
  { database: 'away', loses: 'no', pagedIn: ['first', 'second'] },
  { database: 'silent', loses: 'one', pagedIn: ['first'] },
  { database: 'read-only', loses: 'one', pagedIn: [] },
  { database: 'away', loses: 'no', pagedIn: [] },
] as const;

const pair = await startPair({ isBundled: true });
const { world } = pair;
const { network, truth, sql } = world;
const { api } = network;
const receiver = await startReceiver();
const admin = new pg.Client({ connectionString: network.databaseUrl });
await admin.connect();
afterAll(() => Promise.all([receiver.close(), admin.end()]));
for (const id of ['first', 'second'])
  await api.call('PUT', `/v1/channels/${id}`, {
    id,
    type: 'webhook',
    url: `${receiver.url}/${id}`,
  });
await api.call('PUT', '/v1/routing', { groupInterval: '0s' });
await api.call('DELETE', '/v1/monitors/failing');

interface Said {
  readonly type: string;
  readonly incident?: string;
  readonly monitor?: { readonly id: string };
  readonly subjects?: readonly string[];
}

/** As a receiver sees them that drops a repeated id. */
function listMessages(channel: string, monitor: string): Said[] {
  const unique = new Map(
    receiver.of(`/hook/${channel}`).map(({ id, body }) => [id, body as unknown as Said]),
  );
  return [...unique.values()].filter(
    ({ type, ...one }) =>
      (type.startsWith('incident.') && one.monitor?.id === monitor) ||
      one.subjects?.includes(monitor),
  );
}

const isPage = ({ type }: Said): boolean => /opened|escalated|failing/.test(type);
const countPages = (channel: string, monitor: string): number =>
  listMessages(channel, monitor).filter(isPage).length;

/** What a pager would still show. */
function countOpen(channel: string, monitor: string): number {
  const last = new Map(
    listMessages(channel, monitor).map(({ incident, type }) => [incident, type]),
  );
  return [...last.values()].filter((type) => !/resolved|recovered/.test(type)).length;
}

async function expectInBoth(
  what: 'paged' | 'resolved',
  monitors: readonly string[],
): Promise<void> {
  for (const id of monitors) {
    for (const channel of ['first', 'second']) {
      await until(
        `${id} to be ${what} in ${channel}`,
        () => countOpen(channel, id) > 0 === (what === 'paged'),
        LIMIT_MS,
      );
    }
  }
}

async function setDatabase(state: 'away' | 'silent' | 'read-only' | 'back'): Promise<void> {
  const name = admin.escapeIdentifier(admin.database ?? '');
  await admin.query(
    `alter database ${name} set default_transaction_read_only = ${state === 'read-only'}`,
  );
  for (const { database } of pair.ways.values()) {
    database.down(state === 'silent' ? 'dropped' : 'refused');
    if (state === 'read-only' || state === 'back') database.up();
  }
}

/** Waits until both coordinators have their share, and have since copied the other's. */
async function settle() {
  const { holder, other } = await pair.roles('steady');
  await until(
    'fair shares',
    async () => (await pair.sharesOf(holder)) === 8 && (await pair.sharesOf(other)) === 8,
    LIMIT_MS,
  );
  for (const _ of [1, 2]) {
    const since = new Date().toISOString();
    for (const one of [holder, other]) {
      await until('a copy', async () => {
        const { body } = await one.api.call<{ jobs: JobStatus[] }>('GET', '/v1/system');
        return body.jobs.some(
          ({ name, lastSuccessAt }) =>
            name === 'copy-monitors-to-memory' && (lastSuccessAt ?? '') > since,
        );
      });
    }
  }
  return [holder, other];
}

const runs = listSeeds(scaled('no database', { full: 3, fast: 1, unit: 'seeds' })).flatMap((seed) =>
  sampleFirst(FAULTS, 4).map((fault) => ({ seed, ...fault })),
);

test.each(runs)(
  'seed $seed: the database is $database, and $loses coordinator is lost, after pages in $pagedIn',
  async ({ seed, database, loses, pagedIn }) => {
    const rng = new Rng(seed, `${database} ${loses}`);
    const delay = (mostMs: number) => pause(isLongRun ? rng.below(mostMs) : 0);
    const name = (role: string): string => `${role}-${database}-${loses}-${pagedIn.length}-${seed}`;
    const early = ['early-ends', 'early-lasts'].map(name);
    const late = ['late-ends', 'late-lasts'].map(name);
    const all = [...early, ...late];
    const [ending, lasting] = ['ends', 'lasts'].map((end) =>
      all.filter((id) => id.includes(end)),
    ) as [string[], string[]];
    const child = name('child');
    const settings = {
      interval: `${INTERVAL_MS}ms`,
      timeout: '2s',
      // Its extra checks after every recovery would count as requests too many.
      warnings: { intermittent: 'off' },
      alerts: [{ notify: 'first' }, { notify: 'second', after: `${STEP_MS}ms` }],
    };
    await Promise.all(all.map((id) => watch(world, id, settings)));
    await watch(world, child, { ...settings, dependsOn: [name('early-lasts')] });
    const lost = (await settle())[rng.below(2)]!;
    onTestFailed(() => setDatabase('back'));
    onTestFailed(() =>
      say(
        'no database',
        receiver.messages
          .slice(-60)
          .map(
            ({ path, body }) =>
              `${String(body['at'])} ${path} ${String(body['type'])} ${String(body['summary'])}`,
          )
          .join('\n'),
      ),
    );
    const beganAt = performance.now();
    const requests = await truth.countRequests();

    for (const id of early) truth.set(id, DOWN);
    for (const channel of pagedIn)
      await until(`a page in ${channel}`, () => countPages(channel, early[0]!), LIMIT_MS);
    await delay(STEP_MS);
    await setDatabase(database);
    for (const id of late) truth.set(id, DOWN);
    const loss = loses === 'one' && delay(2 * STEP_MS).then(() => lost.process.signal('SIGKILL'));
    // A dependency that has lost its votes, as on a starved machine, holds no page back.
    await until('its dependency', () => countPages('first', name('early-lasts')), LIMIT_MS);
    truth.set(child, DOWN);
    await loss;
    await expectInBoth('paged', all);
    for (const id of ending) truth.set(id, UP);
    await expectInBoth('resolved', ending);
    const countAll = () => all.flatMap((id) => [countPages('first', id), countPages('second', id)]);
    const pages = countAll();

    await setDatabase('back');
    if (loses === 'one') await pair.replace(lost);
    for (const id of [...lasting, child]) await incidentOf(world, id, 'open', LIMIT_MS);
    for (const id of ending) await verdict(world, id, 'up', LIMIT_MS);
    for (const id of [...lasting, child]) truth.set(id, UP);
    for (const id of [...lasting, child]) await verdict(world, id, 'up', LIMIT_MS);
    await expectInBoth('resolved', all);
    // A page that was on its way when the database or its sender was lost is sent again.
    expect(Math.max(...countAll()), 'pages of one outage in one channel').toBeLessThanOrEqual(2);
    expect(countPages('first', child), 'pages of the dependant').toBe(0);
    say(
      'no database',
      `seed ${seed}: pages ${pages.join('')} without the database, ${countAll().join('')} in the end`,
    );

    for (const id of all) truth.set(id, DOWN);
    await expectInBoth('paged', all);
    for (const id of all) truth.set(id, UP);
    await expectInBoth('resolved', all);

    // Every region in every interval, and the confirming rounds of each change and each takeover.
    const mostRequests = REGIONS.length * ((performance.now() - beganAt) / INTERVAL_MS + 8);
    const after = await truth.countRequests();
    for (const id of [child, ...all]) {
      expect(after.get(id)! - requests.get(id)!, `requests to ${id}`).toBeLessThan(mostRequests);
      await api.call('DELETE', `/v1/monitors/${id}`);
    }
    expect(await sql.count('incident', 'resolved_at is null')).toBe(0);
  },
  4 * LIMIT_MS,
);

test(
  'the evidence verifies, and the audit passes',
  async () => {
    expect(await expectVerified(world)).toBeGreaterThan(0);
    const audit = ['log', 'audit', '--root', network.rootFile, '--url', api.url];
    await promisify(execFile)(process.execPath, [CLI, ...audit], { env: { TM_TOKEN: api.token } });
  },
  4 * LIMIT_MS,
);
