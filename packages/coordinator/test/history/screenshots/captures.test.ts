/** Browser checks go to agents with a browser, and only what their votes sign is shown. */
import { createHash, randomBytes } from 'node:crypto';
import { requestCapture } from '@trustmonitor/bus';
import { DAY_MS, makeUuid7, type CaptureResource, type ResultV2 } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { expireCaptures } from '../../../src/history/screenshots/index.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork([
  { agent: 'eu-1', region: 'eu', group: 'a' },
  { agent: 'eu-2', region: 'eu', group: 'a' },
  { agent: 'us-1', region: 'us', group: 'b' },
]);
await network.start();
const { api, sql } = network;
const [honest, plain, lying] = [
  network.agent('eu-1'),
  network.agent('eu-2'),
  network.agent('us-1'),
];

const beat = () =>
  Promise.all(
    [honest, plain, lying].map((agent) =>
      agent.beat({
        noBrowser: agent === plain ? 'None.' : null,
      }),
    ),
  );
await beat();
const beating = setInterval(() => void beat().catch(() => undefined), 1_000);
afterAll(() => clearInterval(beating));

const PICTURE = Buffer.from('a picture');
const LOG = {
  url: 'https://shop.example/',
  errors: [],
  requests: [],
  omitted: { errors: 0, requests: 0 },
};
const sha256 = (content: Buffer | string) => createHash('sha256').update(content).digest('hex');

const sendCapture = (agent: typeof honest, round: string, monitor: string, picture = PICTURE) => {
  const capture = {
    v: 1 as const,
    monitor,
    round,
    screenshot: picture.toString('base64'),
    log: JSON.stringify(LOG),
  };
  return requestCapture(agent.bus, agent.keys.agent, capture, 30_000);
};

test('an incident shows the captures that are signed, and keeps them for 30 days', async () => {
  await api.create('shop', {
    type: 'browser',
    interval: '1m',
    timeout: '1m',
    confirm: { rounds: 1, after: 0 },
  });
  const findings = [
    { code: 'screenshot', detail: '', values: { sha256: [sha256(PICTURE)] } },
    { code: 'page_log', detail: '', values: { sha256: [sha256(JSON.stringify(LOG))] } },
  ];
  for (const agent of [honest, lying]) {
    const job = await agent.nextJob('shop');
    await sendCapture(agent, job.round, 'shop', agent === lying ? Buffer.from('another') : PICTURE);
    const failure = { class: 'step_failed', attribution: 'target', detail: 'gone' } as const;
    const result = agent.resultOf(job, { outcome: 'down' });
    agent.send({
      ...result,
      v: 2,
      failure,
      warnings: [],
      timeoutMs: 60_000,
      findings,
    } satisfies ResultV2);
  }
  const { id } = await api.incidentOf('shop', 'open');
  expect(plain.lastJob('shop')).toBeNull();

  for (let i = 1; i <= 6; i += 1)
    await sendCapture(honest, makeUuid7(Date.now() + i, randomBytes(10)), 'shop');
  await sendCapture(honest, makeUuid7(Date.now(), randomBytes(10)), 'no-such-monitor');
  expect(await sql.count('capture', "agent = 'eu-1'")).toBe(5);

  const shown = async () => {
    const { body } = await api.call<{ items: CaptureResource[] }>(
      'GET',
      `/v1/incidents/${id}/captures`,
    );
    return body.items.map(({ screenshot, log }) => [screenshot, log]);
  };
  expect(await shown()).toEqual([
    [sha256(PICTURE), LOG],
    [null, LOG],
  ]);
  const forged = await api.call('GET', `/v1/incidents/${id}/screenshots/${sha256('another')}`);
  expect(forged.status).toBe(404);

  const db = {
    query: (text: string, values: unknown[]) => sql.rows(text, values),
  } as unknown as Queryable;
  await expireCaptures(db, Date.now() + 29 * DAY_MS);
  expect(await shown()).toHaveLength(2);
  await expireCaptures(db, Date.now() + 31 * DAY_MS);
  expect(await shown()).toEqual([]);
});
