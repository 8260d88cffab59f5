import { expect, test } from 'vitest';
import type { Snapshot } from '../../src/notifying/in-memory/snapshot.ts';
import { Unstored } from '../../src/notifying/in-memory/unstored.ts';
import {
  writeCutOff,
  writeGap,
  fitFindings,
  withFindings,
  type FoundOutage,
} from '../../src/messages/kinds/gap.ts';

test.each([
  [-90_000, -30_000, /^Not watching from .*\(10m\): why$/],
  [15_000, 595_000, /^Not recording from .*\(10m\): why\. Checks .* heartbeats$/],
  [15_000, 420_000, /^Not recording .* heartbeats\. Not watching from .*00:07.* \(3m\)$/],
])('a gap leaves out the time in memory from %i to %i', (fromMs, toMs, summary) => {
  const now = {
    nowMs: 600_000,
    gapMs: 60_000,
    apiUrl: 'https://tm.example',
    inMemory: [{ fromMs, toMs }],
  };
  expect(writeGap(0, 'why', now).summary).toMatch(summary);
});

test('the stretch that a failover lost was watched', () => {
  const unstored = new Unstored();
  for (let atMs = 0; atMs <= 200_000; atMs += 5_000)
    unstored.noteWatched(atMs, atMs < 150_000 ? 'database' : 'memory');
  const now = { nowMs: 200_000, gapMs: 60_000, inMemory: unstored.watched, apiUrl: 'http://tm' };
  expect(writeGap(10_000, null, now).summary).toContain('Not watching');
  unstored.noteRewind({} as Snapshot);
  expect(writeGap(10_000, null, now).summary).toMatch(/^Not recording .* except for heartbeats$/);
});

test('findings name what goes on first, and promise nothing of time that was not measured', () => {
  const gap = writeGap(0, null, { nowMs: 600_000, gapMs: 60_000, inMemory: [], apiUrl: '' });
  const outage = (name: string, minutes: number | null, more = {}): FoundOutage => ({
    monitor: name,
    name,
    verdict: 'down',
    since: new Date(0).toISOString(),
    until: minutes === null ? null : new Date(minutes * 60_000).toISOString(),
    isAlerted: false,
    isPlanned: false,
    isConfirmed: true,
    ...more,
  });
  const all = [
    outage('db', 9, { isPlanned: true }),
    outage('blog', 1, { isEndUnseen: true }),
    outage('shop', null),
  ];
  const message = withFindings(gap, all, true, { monitors: 5, measured: 3 });
  expect(message.summary).toMatch(
    /: shop .* after the gap; blog .*\(1m\) or longer; db .* in maintenance\. .* not measured: 2 of 5$/,
  );
  expect(fitFindings(message, () => false)).toEqual(gap);
  const alerted = ['a', 'b', 'c', 'd', 'e'].map((name) => outage(name, null, { isAlerted: true }));
  expect(withFindings(gap, [...alerted, outage('blog', 1)], true).summary).toMatch(
    /checking: blog was .* and 1 more$/,
  );
});

test.each([
  [[['office'], ['lab', 'office']], 'agents in office from'],
  [[['office'], ['lab']], 'agents from'],
])('a gap names the regions that all its outages share: %j', (lists, words) => {
  const outages = lists.map((regions) => ({ regions }));
  expect(writeCutOff({ fromMs: 0, toMs: 1 }, 1, '', outages).summary).toContain(words);
});
