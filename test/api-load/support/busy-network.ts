/** A network of real processes with 1,000 monitors and a year of history, in which outages can be staged. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll } from 'vitest';
import { sumTimelines } from '../../../packages/coordinator/src/history/timeline/totals.ts';
import { openDatabase } from '../../../packages/coordinator/src/platform/store/database.ts';
import { ApiClient } from '../../../packages/coordinator/test/support/api-client.ts';
import { Sql } from '../../../packages/coordinator/test/support/database.ts';
import { callOk } from '../../../packages/coordinator/test/support/sources.ts';
import { startNetwork } from '../../support/network.ts';

const MONITORS = Array.from({ length: 1_000 }, (_, i) => `m${i}`);
/** Those whose latency is near their limit. The others change twice a day. */
export const FLICKERING = MONITORS.slice(0, 12);
const INTERVAL_MS = 30_000;
/** No page waits to be grouped with the recovery before it, and the crowd's own channels get none. */
export const ROUTING = { groupInterval: '0s', notify: ['ops'] };
const REGIONS = ['ap-south', 'eu-west', 'us-east'];

export type BusyNetwork = Awaited<ReturnType<typeof startBusyNetwork>>;

/** Call at the top level of a file. */
export async function startBusyNetwork() {
  const targets = await startTargets();
  const nowhere = `http://127.0.0.1:${await closedPort()}`;
  const meter = `--import ${new URL('stall-meter.mjs', import.meta.url).href}`;
  const stalls: { ms: number; cpuMs: number }[] = [];
  const complaints: string[] = [];
  const network = await startNetwork({
    members: REGIONS.map((region) => ({ region, group: region })),
    env: (name) =>
      name === 'coordinator' ? { NODE_OPTIONS: meter, TM_GLOBALPING_URL: nowhere } : {},
    onOutput(name, text) {
      for (const line of name === 'coordinator' ? text.split('\n') : []) {
        const [word, ms, cpuMs] = line.split(' ');
        if (word === 'stall') stalls.push({ ms: Number(ms), cpuMs: Number(cpuMs) });
        else if (/PostgreSQL cannot be used|second connection/.test(line)) complaints.push(line);
      }
    },
  });
  const api = new ApiClient(network.api.url, network.api.token);
  const sql = new Sql(network.databaseUrl);
  afterAll(() => sql.close());
  const file = describeNetwork(targets.origin);
  await callOk(api, 'POST', '/v1/apply', file);
  await until(
    'a round of every monitor',
    async () => (await sql.count('monitor_state')) >= MONITORS.length,
  );
  await addYear(sql);
  // A network that has run for a year has its totals.
  const database = await openDatabase({ url: network.databaseUrl, poolSize: 1 });
  await sumTimelines(database, Date.now()).finally(() => database.close());
  let staged = 0;
  const stageOutage = () => targets.stageOutage(api, `staged-${(staged += 1)}`);
  return { ...targets, network, api, sql, file, stalls, complaints, stageOutage };
}

const describeNetwork = (origin: string) => ({
  owner: 'network',
  routing: ROUTING,
  channels: [{ id: 'ops', type: 'webhook', url: `${origin}/hook` }],
  monitors: MONITORS.map((id) => ({
    id,
    name: id,
    url: `${origin}/${id}`,
    labels: { flickers: String(FLICKERING.includes(id)) },
  })),
  slos: [{ id: 'all', name: 'All', selector: { monitors: FLICKERING }, target: 99.9 }],
  statusPages: [{ id: 'all', title: 'All', groups: [{ name: 'All', select: {} }] }],
});

async function addYear(sql: Sql): Promise<void> {
  const toMs = Date.now() - 300_000;
  for (const [ids, everyMs] of [
    [FLICKERING, MINUTE_MS],
    [MONITORS.slice(FLICKERING.length), DAY_MS / 2],
  ] as const) {
    await sql.rows(
      `insert into timeline (monitor, at_ms, state)
       select id, n * $2, (array['up', 'degraded'])[n % 2 + 1]
         from unnest($1::text[]) as id, generate_series($3::bigint / $2::bigint, $4::bigint / $2) as n`,
      [ids, everyMs, toMs - 365 * DAY_MS, toMs],
    );
  }
  await sql.rows("update monitor set created_at = now() - interval '366 days'");
  await sql.rows("update monitor_revision set created_at = now() - interval '366 days'");
  await sql.rows('analyze timeline');
}

/** One server is every monitor's target, and the webhook at `/hook`. */
async function startTargets() {
  const checkedAtMs = new Map<string, number[]>();
  /** By monitor: when it first answered with an error. */
  const broken = new Map<string, number | null>();
  const pagedAtMs = new Map<string, number>();
  const server = createServer((request, response) => {
    const [id, nowMs] = [request.url?.slice(1) ?? '', performance.now()];
    void request.toArray().then((chunks: Buffer[]) => {
      if (id === 'hook') {
        const page = JSON.parse(Buffer.concat(chunks).toString()) as Page;
        for (const { type, monitor } of page.alerts ?? [page]) {
          if (type === 'incident.opened') pagedAtMs.set(monitor.id, nowMs);
        }
      } else if (broken.has(id)) {
        broken.set(id, broken.get(id) ?? nowMs);
        response.statusCode = 500;
      } else checkedAtMs.set(id, [...(checkedAtMs.get(id) ?? []), nowMs]);
      response.end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterAll(() => server.close().closeAllConnections());
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  /** Returns the time from the target's first error to the page. The monitor confirms as by default. */
  async function stageOutage(api: ApiClient, id: string): Promise<number> {
    const monitor = { name: id, url: `${origin}/${id}`, interval: '2s', timeout: '2s' };
    await callOk(api, 'PUT', `/v1/monitors/${id}`, { ...monitor, alerts: [{ notify: 'ops' }] });
    await until(`a check of ${id}`, () => (checkedAtMs.get(id)?.length ?? 0) > REGIONS.length);
    broken.set(id, null);
    const atMs = await until(`the page of ${id}`, () => pagedAtMs.get(id));
    await callOk(api, 'DELETE', `/v1/monitors/${id}`);
    return atMs - (broken.get(id) ?? NaN);
  }
  return { origin, checkedAtMs, stageOutage };
}

interface Page {
  readonly type: string;
  readonly monitor: { readonly id: string };
  readonly alerts?: readonly Page[];
}

/** Stages one outage after another until `work` ends, and returns the time to each page. */
export async function pageDuring(
  { stageOutage }: BusyNetwork,
  work: Promise<unknown>,
): Promise<number[]> {
  const state = { isOver: false };
  const ended = work.finally(() => (state.isOver = true));
  const delaysMs: number[] = [];
  const stage = async () => {
    do delaysMs.push(await stageOutage());
    while (!state.isOver);
  };
  await Promise.all([ended, stage()]);
  return delaysMs;
}

/** The monitors that went without a check for half an interval too long, at any time since `fromMs`. */
export function listMissed({ checkedAtMs }: BusyNetwork, fromMs: number): string[] {
  const nowMs = performance.now();
  return MONITORS.filter((id) => {
    const times = [fromMs, ...(checkedAtMs.get(id) ?? []).filter((atMs) => atMs > fromMs), nowMs];
    return times.some((atMs, i) => atMs - (times[i - 1] ?? atMs) > 1.5 * INTERVAL_MS);
  });
}
