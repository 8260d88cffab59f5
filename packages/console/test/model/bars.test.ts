/** The uptime bars, and the votes and latencies that are shown with them. */
import type { History, RoundDetail } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { barsOf, gridOf, readingOf, spoken } from '../../src/model/bars.ts';
import { seenNow } from '../../src/monitor-page/seen-now.ts';

const NOW = Date.UTC(2026, 10, 21, 12, 30, 20);
const minute = (ago: number) => new Date(Date.UTC(2026, 10, 21, 12, 30 - ago)).toISOString();
const none = { up: 0, degraded: 0, partial: 0, down: 0, unknown: 0 };
const quorum = (timeMs: object) => ({
  rounds: none,
  timeMs: { ...none, ...timeMs },
  measuredMs: 60_000,
});
const region = (counts: object) => ({ up: 0, down: 0, abstain: 0, slow: 0, ...counts });
const history = {
  to: minute(0),
  regions: ['eu', 'us'],
  buckets: [
    {
      at: minute(3),
      quorum: quorum({ up: 59_000, down: 1_000 }),
      regions: { eu: region({ up: 2, down: 1 }) },
    },
    { at: minute(2), quorum: null, regions: { eu: null, us: region({ abstain: 1 }) } },
    {
      at: minute(1),
      quorum: quorum({ up: 60_000 }),
      regions: { eu: region({ up: 3, slow: 1 }), us: region({ down: 3 }) },
    },
  ],
} as unknown as History;

describe('bars', () => {
  const grid = gridOf('1h', NOW);
  const states = (cells: readonly { state: string | null }[]) =>
    cells.slice(-4).map(({ state }) => state);

  test('line up, show the worst state of each cell, and leave unknown cells empty', () => {
    const { quorum: all, regions, measuredMs } = barsOf(history, grid);
    expect(all.length).toBe(60);
    expect(grid.toMs - grid.fromMs).toBe(3_600_000);
    expect(states(all)).toEqual(['down', null, 'up', null]);
    expect(regions.map(({ region: name, cells }) => [name, states(cells)])).toEqual([
      ['eu', ['partial', null, 'degraded', null]],
      ['us', [null, 'unknown', 'down', null]],
    ]);
    expect(measuredMs).toBe(120_000);
    expect(all.at(-4)?.words).toBe('down 1 s, up 59 s');
    expect(spoken(all)).toBe('no data in 58, down in 1, up in 1');
  });

  test('include live votes, each in its own minute', () => {
    const live = [
      { atMs: NOW, region: 'eu', vote: 'down' as const },
      { atMs: NOW - 3_600_000, region: 'eu', vote: 'up' as const },
    ];
    const { regions } = barsOf(history, grid, live, ['ap']);
    expect(regions.map(({ region: name, cells }) => [name, cells.at(-1)?.state])).toEqual([
      ['ap', null],
      ['eu', 'down'],
      ['us', null],
    ]);
  });

  test('show neither excluded maintenance nor a refuted failure as down', () => {
    const rounds = { ...none, down: 2 };
    const buckets = [
      {
        at: minute(0),
        quorum: { ...quorum({ up: 5_000 }), rounds, excludedMs: 15_000 },
        regions: {},
      },
    ];
    const { quorum: all } = barsOf({ ...history, buckets } as unknown as History, grid);
    expect(all.at(-1)).toMatchObject({ state: 'maintenance', words: 'up 5 s, maintenance 15 s' });
  });

  test('add recent checks to an hour that is partly rolled up, and count none twice', () => {
    const regions = { eu: region({ up: 27 }) };
    const buckets = [{ at: minute(30), quorum: quorum({ up: 27 * 60_000, down: 1_000 }), regions }];
    const before = {
      regions: ['eu'],
      to: minute(0),
      countedTo: minute(3),
      buckets,
    } as unknown as History;
    const live = [
      { atMs: Date.parse(minute(4)), region: 'eu', vote: 'up' as const },
      { atMs: NOW, region: 'eu', vote: 'down' as const },
    ];
    const bars = barsOf(before, gridOf('24h', NOW), live);
    expect(readingOf(bars, null).lines).toEqual([
      { name: 'quorum', state: 'down', words: 'down 1 s, up 27 min' },
      { name: 'eu', state: 'partial', words: '1 down, 27 up' },
    ]);
  });

  test('are read at one time, falling back to the latest cell', () => {
    const bars = barsOf(history, grid);
    const { atMs = 0 } = bars.quorum.at(-4) ?? {};
    expect(readingOf(bars, atMs)).toEqual({
      index: 56,
      atMs,
      lines: [
        { name: 'quorum', state: 'down', words: 'down 1 s, up 59 s' },
        { name: 'eu', state: 'partial', words: '1 down, 2 up' },
        { name: 'us', state: null, words: 'no data' },
      ],
    });
    for (const gone of [null, grid.fromMs - 60_000]) {
      expect(readingOf(bars, gone)).toMatchObject({ index: 59, atMs: grid.toMs - 60_000 });
    }
  });

  test("show a region's latest vote and flag details from an earlier round", () => {
    const at = (second: number) => new Date(NOW + second * 1_000).toISOString();
    const result = (region: string, receivedAt: string) => ({
      receivedAt,
      result: {
        region,
        final: true,
        outcome: 'up',
        phases: { totalUs: 5 },
        selfCheck: { loopDelayUs: 0 },
      },
    });
    const round = { id: 'b', results: [result('eu', at(10)), result('us', at(10))] };
    const seen = (cast: { round: string; at: string } | null, region = 'eu') =>
      seenNow(
        round as unknown as RoundDetail,
        region,
        cast && { ...cast, vote: 'down', latencyUs: 7 },
      );
    const fields = ({ vote, at: when, latencyUs, isEarlier }: ReturnType<typeof seenNow>) => [
      vote,
      when,
      latencyUs,
      isEarlier,
    ];
    expect(fields(seen(null))).toEqual(['up', at(10), 5, false]);
    // The feed was disconnected meanwhile, so its last vote is stale.
    expect(fields(seen({ round: 'a', at: at(5) }))).toEqual(['up', at(10), 5, false]);
    expect(fields(seen({ round: 'b', at: at(9) }))).toEqual(['down', at(9), 7, false]);
    expect(fields(seen({ round: 'c', at: at(15) }))).toEqual(['down', at(15), 7, true]);
    expect(fields(seen({ round: 'c', at: at(15) }, 'ap'))).toEqual(['down', at(15), 7, false]);
    expect(fields(seen(null, 'ap'))).toEqual([null, null, null, false]);
  });
});
