/** The end of an acknowledgement, and handovers. */
import { expect, test } from 'vitest';
import { Bench, HOUR, MINUTE } from './bench.ts';

const calleeOf = (who: string) => {
  const channels = [
    { channel: who, afterMs: 0 },
    { channel: `${who}-sms`, afterMs: MINUTE },
  ];
  return { onCall: [{ sees: null, channels }], fallback: [], members: [] };
};

function staff(bench: Bench, now: string, next: string, failing = ''): void {
  const ids = ['a', 'b', 'c'].flatMap((who) => [who, `${who}-sms`]);
  bench.set({
    version: now + next + failing,
    channels: new Map(
      ids.map((id) => [id, { maxItems: 100, isPersonal: true, isFailing: id === failing }]),
    ),
    callees: new Map([
      ['rotation:r', calleeOf(now)],
      ['rotation:r/next', calleeOf(next)],
    ]),
  });
}

function acknowledgedAfter(waitMs: number): Bench {
  const escalate = [{ afterMs: 10 * MINUTE, notify: ['rotation:r/next'] }];
  const bench = new Bench({ tree: { groupIntervalMs: 0, notify: ['rotation:r'], escalate } });
  staff(bench, 'a', 'b');
  bench.open('x');
  bench.wait(waitMs);
  bench.emit(['acknowledged', 'x']);
  bench.takeSent();
  return bench;
}

function sentWithin(bench: Bench, ms: number): string[] {
  bench.wait(0);
  bench.wait(ms);
  return bench.takeSent();
}

const endIn = (bench: Bench, ms: number) =>
  bench.set({ ackEndsMs: new Map([['x', bench.atMs + ms]]) });

test.each([0, HOUR])(
  'acknowledged after %i ms, it escalates from the start on expiry',
  (waitMs) => {
    const bench = acknowledgedAfter(waitMs);
    endIn(bench, HOUR);
    expect(sentWithin(bench, HOUR - 1)).toEqual([]);
    expect(sentWithin(bench, 1)).toEqual(['a escalated x']);
    expect(sentWithin(bench, 9 * MINUTE)).toEqual(['a-sms escalated x']);
    expect(sentWithin(bench, HOUR)).toEqual(['b escalated x', 'b-sms escalated x']);
  },
);

test('an expiry waits for a silence, and a new acknowledgement stops its escalation', () => {
  const bench = acknowledgedAfter(0);
  const silence = {
    id: 's',
    match: { monitors: ['x'] },
    reason: '',
    fromMs: 0,
    untilMs: bench.atMs + MINUTE / 2,
  };
  bench.set({ silences: [silence] });
  endIn(bench, 0);
  expect(sentWithin(bench, 0)).toEqual([]);
  expect(sentWithin(bench, MINUTE / 2)).toEqual(['a escalated x']);
  endIn(bench, 2 * HOUR);
  bench.emit(['acknowledged', 'x']);
  expect(sentWithin(bench, HOUR)).toEqual(['a acknowledged x']);
});

test.each([0, HOUR])('acknowledged after %i ms, it reaches each new person once', (waitMs) => {
  const bench = acknowledgedAfter(waitMs);
  for (const [now, next] of [
    ['b', 'c'],
    ['c', 'a'],
    ['a', 'b'],
  ] as const) {
    staff(bench, now, next);
    expect(sentWithin(bench, HOUR)).toEqual([`${now} reminder x`]);
  }
  staff(bench, 'a', 'c');
  expect(sentWithin(bench, HOUR)).toEqual([]);
});

test("a handover takes the person's next channel if the first fails, and the expiry pages only them", () => {
  const bench = acknowledgedAfter(0);
  staff(bench, 'b', 'c');
  expect(sentWithin(bench, 0)).toEqual(['b reminder x']);
  staff(bench, 'b', 'c', 'b');
  expect(sentWithin(bench, 0)).toEqual(['b-sms reminder x']);
  endIn(bench, 0);
  expect(sentWithin(bench, 0)).toEqual(['b escalated x', 'b-sms escalated x']);
});
