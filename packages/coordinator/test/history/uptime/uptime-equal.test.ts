/** The API, SLOs, status pages and signed reports compute the same uptime for any history. */
import { accountTime, checkDigest, figureOf, type Span } from '@trustmonitor/evidence';
import type { Verdict } from '@trustmonitor/protocol';
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { excludedTimes } from '../../../src/history/uptime/excluded-times.ts';
import { selectVerdictSpans } from '../../../src/history/days/spans-table.ts';
import { uptimeOf } from '../../../src/history/uptime/history.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { readVerdictDays } from '../../../src/publishing/status-pages/view/verdict-days.ts';
import { loadObjectives } from '../../../src/alerting/slo/objectives.ts';
import { statusesOf } from '../../../src/alerting/slo/status.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { insertRounds } from '../../../src/platform/store/rounds.ts';
import { Sql, testStore } from '../../support/database.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { insertMaintenance, newId, roundRow } from '../../support/rows.ts';

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** The history fits in one day, so every kind of window covers all of it. */
const T0 = Date.UTC(2026, 2, 10, 6);
const NOW = T0 + 5 * HOUR;

interface Stretch {
  /** Rounds with this verdict, no rounds, or a pause. */
  readonly is: Verdict | 'silent' | 'paused';
  readonly seconds: number;
}

const past = fc.record({
  stretches: fc.array(
    fc.record<Stretch>({
      is: fc.constantFrom('up', 'up', 'down', 'partial', 'degraded', 'unknown', 'silent', 'paused'),
      seconds: fc.integer({ min: 1, max: 900 }),
    }),
    { minLength: 2, maxLength: 12 },
  ),
  maintenance: fc.option(fc.record({ from: fc.nat(40), minutes: fc.integer({ min: 1, max: 40 }) })),
  /** An incident, which must not affect any figure. */
  incident: fc.record({ from: fc.nat(60), minutes: fc.nat(60) }),
});
type Past = typeof past extends fc.Arbitrary<infer T> ? T : never;

/** Inserts a round every 30 s and a revision per pause and resume. Returns the paused spans. */
async function live(id: string, { stretches, maintenance }: Past): Promise<Span[]> {
  const slo = { target: 99.9 };
  let revision = 0;
  let at = T0;
  const revise = async (enabled: boolean): Promise<void> => {
    revision += 1;
    const definition = monitorOf(id, { enabled, slo });
    await insertRevisions(database, [
      { definition, revision, checkDigest: checkDigest(definition.check), sealedSecrets: {} },
    ]);
    await sql.rows(
      'update monitor_revision set created_at = $3 where monitor = $1 and revision = $2',
      [id, revision, new Date(at)],
    );
    await sql.rows(
      `insert into rollup_dirty (minute, monitors) values (date_bin('1 minute', $2, 'epoch'), $1)`,
      [[id], new Date(at)],
    );
  };
  await revise(true);
  await sql.rows('update monitor set created_at = $2 where id = $1', [id, new Date(T0)]);
  const pauses: Span[] = [];
  for (const { is, seconds } of [...stretches, { is: 'paused', seconds: 60 } as const]) {
    const endMs = at + seconds * 1_000;
    if (is === 'paused') {
      await revise(false);
      pauses.push({ fromMs: at, toMs: endMs });
      at = endMs;
      await revise(true);
    } else if (is !== 'silent') {
      const rounds = [];
      for (let ms = at; ms < endMs; ms += 30_000) {
        const row = { id: newId(ms), monitor: id, revision, verdict: is, votes: [] };
        rounds.push(roundRow({ ...row, openedAtMs: ms, closedAtMs: ms + 9 }));
      }
      await insertRounds(database, rounds);
    }
    at = endMs;
  }
  if (maintenance !== null) {
    const fromMs = T0 + maintenance.from * MINUTE;
    const toMs = fromMs + maintenance.minutes * MINUTE;
    await insertMaintenance(database, { monitors: [id], fromMs, toMs });
  }
  return pauses;
}

test('every surface computes the same uptime and excludes paused time', async () => {
  await ensurePartitionsBetween(database, T0 / DAY - 1, T0 / DAY + 2);
  const pasts = fc.sample(past, { numRuns: 12, seed: 17 });
  const pauses: Span[][] = [];
  for (const [i, one] of pasts.entries()) pauses.push(await live(`m${i}`, one));
  await rollUp(database, { rawDays: 14, minuteDays: 7 }, NOW);
  const period = { fromMs: T0, toMs: NOW };
  const days = await readVerdictDays(
    database,
    pasts.map((_, i) => `m${i}`),
    { days: 1, nowMs: NOW },
  );

  for (const [i, { incident }] of pasts.entries()) {
    const id = `m${i}`;
    const spans = await selectVerdictSpans(database, id, period);
    for (const pause of pauses[i]!) {
      expect(spans.some((span) => span.fromMs < pause.toMs && span.toMs > pause.fromMs)).toBe(
        false,
      );
    }
    const excluded = await excludedTimes(database, [id], period);
    const fromMs = T0 + incident.from * MINUTE;
    const standing = { verdict: 'down' as const, fromMs, toMs: fromMs + incident.minutes * MINUTE };
    const { countedMs, downMs } = figureOf(accountTime(period, [[standing]], spans, excluded));

    const monitor = (await selectMonitor(database, id))!;
    const { quorum } = await uptimeOf(database, monitor, '24h', NOW);
    const [slo] = await statusesOf(database, await loadObjectives(database, { monitor: id }), NOW);
    const { measuredMs, budget, ratio } = slo!.indicators[0]!;
    const day = days.find((row) => row.monitor === id);
    const said = {
      api: [quorum?.measuredMs ?? 0, quorum?.timeMs.down ?? 0],
      slo: [measuredMs, budget.spentMs],
      page: [
        (day?.up ?? 0) + (day?.degraded ?? 0) + (day?.partial ?? 0) + (day?.down ?? 0),
        day?.down ?? 0,
      ],
    };
    expect({ id, ...said }).toEqual({
      id,
      api: [countedMs, downMs],
      slo: [countedMs, downMs],
      page: [countedMs, downMs],
    });
    expect([quorum?.uptime ?? null, ratio]).toEqual(
      Array(2).fill(countedMs === 0 ? null : (countedMs - downMs) / countedMs),
    );
  }
}, 120_000);
