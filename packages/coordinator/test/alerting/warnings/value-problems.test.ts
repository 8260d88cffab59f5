/** The warnings of a value that is beyond a limit, or that does nothing for its author. */
import {
  completeMonitor,
  identifySource,
  VALUES_ATTEMPT,
  writeFlawFinding,
  type ValueFlaw,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { judgeRound, type Known, type Round } from '../../../src/alerting/warnings/judge.ts';
import type { WarningKind } from '../../../src/alerting/warnings/kind.ts';
import { SETUP } from '../../../src/alerting/warnings/kinds/setup.ts';
import { WARN } from '../../../src/alerting/warnings/kinds/warn.ts';
import { newRoundId } from '../../../src/core/rounds/round-id.ts';

const FROM = 'json($.heap)';

function watch(kind: WarningKind, rules: object = {}) {
  const define = (own: object) =>
    completeMonitor({
      name: 'Search',
      url: 'https://search.example/',
      values: { heap: { from: FROM, ...own } },
    });
  let monitor = define(rules);
  let known: Known = {};
  let atMs = Date.parse('2026-01-07T12:00:00Z');
  const describe = (read: number | ValueFlaw['why']) =>
    typeof read === 'number'
      ? { measurements: [{ name: 'heap', value: String(read), unit: '' }] }
      : {
          findings: [
            writeFlawFinding({ name: 'heap', source: identifySource(FROM), why: read, seen: 'x' }),
          ],
        };
  return {
    edit(own: object) {
      monitor = define(own);
    },
    listSubjects: () => known.open?.map(({ subject }) => subject),
    restart() {
      const memory: unknown = JSON.parse(JSON.stringify(kind.stored?.(known.memory) ?? null));
      known = { open: known.open ?? [], memory: memory ?? undefined };
    },
    /** Returns the reasons of the warnings that are open afterwards. */
    play(read: number | ValueFlaw['why'], rounds = 10): string[] {
      for (let left = rounds; left > 0; left -= 1, atMs += monitor.intervalMs) {
        const id = newRoundId(atMs);
        const vote = {
          v: 2,
          region: 'eu',
          round: id,
          final: true,
          attempt: 1,
          outcome: 'up',
          warnings: [],
        };
        const report = { ...vote, final: false, attempt: VALUES_ATTEMPT, ...describe(read) };
        const votes = [{ region: 'eu', vote: 'up' }];
        const round = { id, openedAt: atMs, closedAt: atMs, members: votes, votes };
        const seen = { monitor, state: { incident: null }, round, results: [vote, report] };
        known = judgeRound(kind, seen as unknown as Round, known);
      }
      return known.open?.map(({ reason }) => reason) ?? [];
    },
  };
}

test('a limit warns once it has been passed for a minute, and until the number is back', () => {
  const search = watch(WARN, { above: 1, below: 85, unit: '%' });
  expect([search.play(14), search.play(90, 1), search.play(14)]).toEqual([[], [], []]);
  const warning = ['expected heap below 85 %, but it was 85 %'];
  expect(search.play(85)).toEqual(warning);
  search.restart();
  expect(search.play('missing')).toEqual(warning);
  expect(search.play(14)).toEqual([]);
  expect(search.play(0.5)).toEqual(['expected heap above 1 %, but it was 0.5 %']);
});

test('a value warns while it has never been read, and a restart does not forget that it was', () => {
  const search = watch(SETUP);
  expect(search.play('missing')).toEqual(['json($.heap) finds nothing in "x"']);
  expect(search.play(14)).toEqual([]);
  search.restart();
  expect([search.play('missing'), search.play('not_number')]).toEqual([[], []]);
  expect(search.play('ambiguous')).toHaveLength(1);
});

test('a limit that can no longer be checked warns, unless its value is optional', () => {
  for (const optional of [false, true]) {
    const search = watch(SETUP, { below: 85, optional });
    expect(search.play(14)).toEqual([]);
    expect(search.play('missing')).toHaveLength(optional ? 0 : 1);
    expect(search.play('not_number')).toEqual(['"x" is not a number']);
  }
});

test('an edit of a limit that is still passed keeps its warning open, with the new limit', () => {
  const search = watch(WARN, { below: 1000 });
  search.play(5000);
  const subjects = search.listSubjects();
  search.edit({ below: 2000, unit: 'MB' });
  search.restart();
  expect(search.play(5000, 1)).toEqual(['expected heap below 2000 MB, but it was 5000 MB']);
  expect(search.listSubjects()).toEqual(subjects);
  search.edit({ below: 6000 });
  expect(search.play(5000)).toEqual([]);
});
