/** From a result's `Retry-After` to the rounds of a real coordinator. */
import { MAX_RETRY_AFTER_MS, type Result } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import { countOverdue } from '../../../src/notifying/self-monitoring/notices/notices-table.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
afterAll(() => network.close());
await network.start();
beforeEach(() => network.showLogsOnFailure());
const { api, sql } = network;

const ANSWERS = {
  429: {
    outcome: 'abstain',
    failure: { class: 'rate_limited', attribution: 'network', detail: '429' },
  },
  503: {
    outcome: 'down',
    failure: { class: 'server_error', attribution: 'target', detail: '503' },
  },
} as const;

async function answerWith(id: string, status: 429 | 503, retryAfter: string): Promise<void> {
  const response = { ...emptyObservation(), status, headers: { 'retry-after': retryAfter } };
  const second = { v: 2, warnings: [], timeoutMs: 1_000 };
  network.behave(id, (job, agent) => [
    { ...agent.resultOf(job, { response }), ...second, ...ANSWERS[status] } as Result,
  ]);
  await api.create(id, { interval: '1s', timeout: '1s' });
}

const pauseOf = (id: string) =>
  until(`a pause of ${id}`, async () => {
    const [row] = await sql.rows<{ state: MonitorState; last_round_at: Date }>(
      'select state, last_round_at from monitor_state where monitor = $1',
      [id],
    );
    const untilMs = row?.state.pausedUntil ?? 0;
    return untilMs > 0 ? { untilMs, lastsMs: untilMs - row!.last_round_at.getTime() } : null;
  });

test('the pause is bounded, makes no monitor overdue, and ends with an edit', async () => {
  await answerWith('banned', 429, '86400');
  const { untilMs, lastsMs } = await pauseOf('banned');
  expect(lastsMs).toBe(MAX_RETRY_AFTER_MS);
  const db = {
    query: async (text: string, values: unknown[]) => ({ rows: await sql.rows(text, values) }),
  };
  const overdueAt = (atMs: number) => countOverdue(db as Queryable, atMs);
  expect([await overdueAt(untilMs), await overdueAt(untilMs + 60_000)]).toEqual([0, 1]);
  network.voteAll('banned', 'up');
  await api.call('PUT', '/v1/monitors/banned', {
    body: { name: 'Other', url: 'https://other.example/' },
  });
  await api.verdict('banned', 'up');
});

test('no round opens before the Retry-After of a 429 has passed', async () => {
  await answerWith('limited', 429, '3');
  const { untilMs, lastsMs } = await pauseOf('limited');
  expect(lastsMs).toBe(3_000);
  network.voteAll('limited', 'up');
  await api.verdict('limited', 'up');
  const measured = (await api.rounds('limited')).data.filter(({ verdict }) => verdict === 'up');
  expect(Date.parse(measured.at(-1)!.openedAt)).toBeGreaterThanOrEqual(untilMs);
});

test('the Retry-After of a 503 delays neither the incident nor its end', async () => {
  await answerWith('unavailable', 503, '3600');
  await api.incidentOf('unavailable', 'open');
  network.voteAll('unavailable', 'up');
  await api.incidentOf('unavailable', 'resolved');
});
