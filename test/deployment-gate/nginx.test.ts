/** Real clients go through a real nginx to a service that is broken in many ways, and count what they get. */
// @module-tag scenario
// @module-tag alone
// @module-tag soak
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer, get, type ClientRequest, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TRAFFIC_STEP_MS } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { LogReader } from '../../packages/agent/src/traffic/log-source.ts';
import { byLog, parseSources } from '../../packages/agent/src/traffic/settings.ts';
import { Sums } from '../../packages/agent/src/traffic/sums.ts';
import { isLongRun } from '../support/long-run.ts';
import { lacksProxies, startNginx } from '../support/proxies.ts';
import { describeUsers, rollOut, takeRows } from './support/verdicts.ts';

const CLIENTS = 100;
type Behaviour = (response: ServerResponse, client: ClientRequest) => unknown;

/** Longer than the canary's limit, and than anything that this machine has served. */
let longMs = 0;
const answers =
  (status: number): Behaviour =>
  (response) =>
    response.writeHead(status).end();
const hangs: Behaviour = (_response, client) => setTimeout(() => client.destroy(), longMs);
const isSlow: Behaviour = (response) => setTimeout(() => response.end(), longMs);
const resets: Behaviour = ({ socket }) => socket?.resetAndDestroy();

interface Fault {
  readonly does?: Behaviour;
  /** To one request of so many. */
  readonly every?: number;
  /** The location of nginx if all is broken, and if only the canary is. */
  readonly paths?: readonly [all: string | null, canary: string];
}

const [AFFECTED, FIGURES] = ['Users are affected', "Users' requests"];
const FAULTS: [string, Fault, string][] = [
  ['hangs', { does: hangs }, AFFECTED],
  ['hangs for a tenth', { does: hangs, every: 10 }, AFFECTED],
  [
    'hangs until nginx gives up',
    { does: () => undefined, paths: ['/impatient', '/impatient'] },
    AFFECTED,
  ],
  ['resets', { does: resets }, AFFECTED],
  [
    'resets a tenth, without retries',
    { does: resets, every: 10, paths: ['/once', '/once'] },
    AFFECTED,
  ],
  ['closes', { does: ({ socket }) => socket?.end() }, AFFECTED],
  [
    'sends broken headers',
    { does: ({ socket }) => socket?.end('HTTP/1.1 200 OK\r\nx\0\r\n\r\n') },
    AFFECTED,
  ],
  [
    'resets after its status',
    {
      does: (response) =>
        response
          .writeHead(200, { 'content-length': 5_000 })
          .write('a', () => setTimeout(() => response.socket?.resetAndDestroy(), 50)),
    },
    AFFECTED,
  ],
  ['is dead', { paths: ['/dead', '/half-dead'] }, AFFECTED],
  ['answers 500', { does: answers(500) }, AFFECTED],
  ['answers 503 to a twentieth', { does: answers(503), every: 20 }, AFFECTED],
  ['answers 404', { does: answers(404) }, AFFECTED],
  ['answers 429 to a third', { does: answers(429), every: 3 }, AFFECTED],
  ['is slow', { does: isSlow }, FIGURES],
  ['has a slow tail', { does: isSlow, every: 50 }, FIGURES],
  ['gets no traffic', { paths: [null, '/stable'] }, AFFECTED],
];

describe.skipIf(because('nginx is not installed', lacksProxies('nginx')))(
  'behind nginx',
  async () => {
    const [port, stable, canary, dead] = [
      await freePort(),
      await freePort(),
      await freePort(),
      await closedPort(),
    ];
    const closing: (() => unknown)[] = [];
    const clients: ClientRequest[] = [];
    let broken: Fault & { ports: number[]; seen: number } = { ports: [], seen: 0 };
    let log = '';

    beforeAll(async () => {
      const folder = await mkdtemp(join(tmpdir(), 'tm-requests-'));
      log = join(folder, 'access.log');
      for (const own of [stable, canary]) {
        const server = createServer(({ headers }, response) => {
          const { does, every = 1, ports } = broken;
          if (does && ports.includes(own) && ++broken.seen % every === 0)
            does(response, clients[Number(headers['client'])]!);
          else response.end();
        });
        await once(server.listen(own, '127.0.0.1'), 'listening');
        closing.push(() => server.close());
      }
      const manual = await readFile(new URL('../../docs/traffic.md', import.meta.url), 'utf8');
      const servers = (...ports: number[]) =>
        ports.map((one) => `server 127.0.0.1:${one} max_fails=0;`).join(' ');
      const nginx = await startNginx(
        folder,
        port,
        `${/^log_format timed[^;]*;/m.exec(manual)![0]}
       upstream both { ${servers(stable, canary)} }
       upstream half { ${servers(stable, dead)} }
       server {
         listen 127.0.0.1:${port}; access_log ${log} timed;
         location / { proxy_pass http://both; }
         location /impatient { proxy_pass http://both; proxy_read_timeout 500ms; }
         location /once { proxy_pass http://both; proxy_next_upstream off; }
         location /half-dead { proxy_pass http://half; }
         location /dead { proxy_pass http://127.0.0.1:${dead}; }
         location /stable { proxy_pass http://127.0.0.1:${stable}; }
       }`,
      );
      closing.push(
        () => nginx.stop(),
        () => rm(folder, { recursive: true }),
      );
    });
    afterAll(async () => {
      for (const close of closing) await close();
    });

    const isServed = (path: string, client: number) =>
      new Promise<boolean>((resolve) => {
        const options = { host: '127.0.0.1', port, path, headers: { client }, agent: false };
        clients[client] = get(options, (response) =>
          response
            .resume()
            .on('close', () => resolve(response.complete && response.statusCode === 200)),
        ).on('error', () => resolve(false));
      });

    /** An agent's reader, whose clock moves by one step with each round of the clients. */
    async function startAgent() {
      const match = { upstream_addr: [`127.0.0.1:${canary}`, `127.0.0.1:${dead}`] };
      const file = JSON.stringify([
        { service: 'shop', stage: 'canary', log, match },
        { service: 'shop', log },
      ]);
      let nowMs = 0;
      const sums = new Sums();
      const reader = new LogReader({
        sources: byLog(parseSources(file, 'f').logs)[0]!,
        positions: null,
        sums,
        floods: new Map(),
        clock: { now: () => nowMs, at: () => nowMs },
        log: pino({ level: 'silent' }),
      });
      closing.push(() => reader.close());
      await reader.poll(() => true);
      return async (path: string | null) => {
        nowMs += TRAFFIC_STEP_MS;
        const got =
          path === null
            ? []
            : await Promise.all(Array.from({ length: CLIENTS }, (_, i) => isServed(path, i)));
        reader.touch();
        const rows = takeRows(sums);
        await until('a line for each request', async () => {
          await reader.poll(() => true);
          rows.push(...takeRows(sums));
          return rows.reduce((all, { requests }) => all + requests, 0) === got.length;
        });
        return { rows, sent: got.length, served: got.filter(Boolean).length };
      };
    }

    async function suffer(fault: Fault, rounds: number) {
      const visit = await startAgent();
      const [all, onlyCanary] = fault.paths ?? ['/', '/'];
      broken = { ports: [], seen: 0 };
      const startedMs = performance.now();
      const before = await visit('/');
      longMs = 1_200 + 2 * (performance.now() - startedMs);
      broken = { ...fault, ports: [stable, canary], seen: 0 };
      const during = await visit(all);
      for (let round = 1; round < rounds; round += 1) {
        const { rows, sent, served } = await visit(all);
        during.rows.push(...rows);
        during.sent += sent;
        during.served += served;
      }
      broken = { ...fault, ports: [canary], seen: 0 };
      return {
        sentence: describeUsers(before.rows, during.rows, during),
        ...(await rollOut(6, async () => (await visit(onlyCanary)).rows)),
      };
    }

    test.each(FAULTS)(
      'a version that %s is described truly, and not promoted',
      async (_what, fault, words) => {
        // Less than a minute would give only the figures anyway.
        const { sentence, outcome } = await suffer(fault, words === FIGURES ? 6 : 1);
        expect(sentence).toContain(words);
        expect(outcome).not.toBe('allowed');
      },
    );

    test('a healthy version has no errors', async () => {
      const { sentence, outcome, reasons } = await suffer({}, 6);
      expect(sentence).not.toContain(AFFECTED);
      expect(reasons.join()).not.toContain('traffic.errors');
      // On a starved machine it really is slow.
      if (isLongRun) expect(outcome).toBe('allowed');
    });
  },
);
