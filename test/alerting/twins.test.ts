/** Twins on real agents and real targets: each is predicted from the other's past, and compared with its own inbox. */
// @module-tag long
// @module-tag soak
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fnv1a, type Replay } from '@trustmonitor/protocol';
import { freePort } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { startDraws } from '../../packages/coordinator/test/support/twins.ts';
import { SEED } from '../support/long-run.ts';
import { startNetwork, tellSoon } from '../support/network.ts';

const { api } = await startNetwork({
  members: ['ap', 'eu', 'us'].map((region) => ({ region, group: region })),
});

const INTERVAL_MS = 5_000;
const FAILING_MS = 220_000;
const EDITS = [
  ...['7s', '10s', '15s', '20s'].map((after) => ({ confirm: { rounds: 2, after } })),
  { confirm: { rounds: 3, after: '12s' } },
  { confirm: { rounds: 5, after: '25s' } },
  { recover: { rounds: 5 } },
  { quorum: 'all' },
];

async function serve(listener: RequestListener): Promise<string> {
  const [server, port] = [createServer(listener), await freePort()];
  await once(server.listen(port, '127.0.0.1'), 'listening');
  afterAll(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${port}`;
}

/** Each monitor has a phone of its own, so no group spares it a page. */
const inbox: { readonly topic: string; readonly title: string; readonly atMs: number }[] = [];
const phones = await serve((request, response) => {
  void text(request).then((body) => {
    inbox.push({ ...(JSON.parse(body) as { topic: string; title: string }), atMs: Date.now() });
    response.end('{}');
  });
});
const listPages = (id: string) =>
  inbox.filter(
    ({ topic, title }) =>
      topic === id &&
      /down|flapping/i.test(title) &&
      !/up again|is up|stopped|no longer/i.test(title),
  );

const healthy = await serve((_request, response) => response.end());

/** An edit keeps a monitor's ticks, which follow from its id. */
function findTwinId(id: string): string {
  for (let n = 0; ; n += 1) {
    if (fnv1a(`${id}-${n}`) % INTERVAL_MS === fnv1a(id) % INTERVAL_MS) return `${id}-${n}`;
  }
}

let startMs = Infinity;
const pairs = await Promise.all(
  EDITS.map(async (edit, i) => {
    const draw = startDraws(SEED * 100 + i);
    const faults: { fromMs: number; toMs: number; hangs: boolean }[] = [];
    for (let fromMs = 20_000 * draw(); fromMs < FAILING_MS - 40_000;) {
      const toMs = fromMs + 3_000 * 13 ** draw();
      faults.push({ fromMs, toMs, hangs: draw() < 0.25 });
      fromMs = toMs + 30_000 + 50_000 * draw();
    }
    const url = await serve((_request, response) => {
      const fault = faults.find(
        ({ fromMs, toMs }) => fromMs <= Date.now() - startMs && Date.now() - startMs < toMs,
      );
      if (fault?.hangs !== true) response.writeHead(fault ? 502 : 200).end();
    });
    const settings = (id: string, more: object) => ({
      ...{ id, name: id, url, interval: '5s', timeout: '3s', retries: 0, warnings: 'off' },
      ...{ confirm: { rounds: 2, after: '1s' }, alerts: [{ notify: id }], ...more },
    });
    return { edit, ids: [`shop${i}`, findTwinId(`shop${i}`)] as const, settings };
  }),
);

test(
  'an outage that paged the twin is never spared, and most ranges hold its count',
  { timeout: 600_000 },
  async () => {
    await tellSoon(api);
    for (const { edit, ids, settings } of pairs) {
      for (const [i, id] of ids.entries()) {
        await api.call('PUT', `/v1/channels/${id}`, { id, type: 'ntfy', topic: id, url: phones });
        expect(
          (await api.call('PUT', `/v1/monitors/${id}`, settings(id, i === 0 ? {} : edit))).status,
        ).toBe(200);
      }
    }
    // Without healthy monitors, so many failures would brake the fleet, which a replay cannot know.
    const monitors = Array.from({ length: 40 }, (_, n) => ({
      id: `calm${n}`,
      url: healthy,
      interval: '1m',
    }));
    await api.call('POST', '/v1/apply', { monitors });
    // The faults follow a plan in real time.
    startMs = Date.now() + 20_000;
    await sleep(20_000 + FAILING_MS + 40_000);

    const rows = [];
    for (const { edit, ids, settings } of pairs) {
      for (const [source, twin, more] of [
        [ids[0], ids[1], edit],
        [ids[1], ids[0], {}],
      ] as const) {
        const answer = await api.call<{ replay: Replay }>('POST', '/v1/replay', {
          monitor: settings(source, more),
        });
        const { summary, pages, outages, leftOut } = answer.body.replay;
        const spared = outages.filter(({ outcome }) => outcome === 'spared');
        const paged = (await api.incidents(twin)).data.filter(({ openedAt, resolvedAt }) =>
          listPages(twin).some(
            ({ atMs }) => atMs >= Date.parse(openedAt) && atMs <= Date.parse(resolvedAt ?? '2999'),
          ),
        );
        const wrong = spared.filter(({ beganAt, durationMs }) =>
          paged.some(
            ({ openedAt }) =>
              Date.parse(openedAt) >= Date.parse(beganAt) &&
              Date.parse(openedAt) <= Date.parse(beganAt) + durationMs,
          ),
        );
        const [own, truth] = [listPages(source).length, listPages(twin).length];
        const holds = pages !== null && pages.least <= truth && truth <= pages.most;
        rows.push({
          source,
          edit: JSON.stringify(more),
          own,
          ...pages,
          truth,
          holds,
          spared: spared.length,
          wrong: wrong.length,
          leftOut: leftOut.join() || (pages === null ? summary : ''),
        });
      }
    }
    process.stdout.write(`${rows.map((row) => JSON.stringify(row)).join('\n')}\n`);
    expect(rows.filter(({ wrong }) => wrong > 0)).toEqual([]);
    expect(rows.filter(({ holds }) => holds).length).toBeGreaterThanOrEqual(rows.length * 0.75);
  },
);
