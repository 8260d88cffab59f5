import { beforeEach, expect, test } from 'vitest';
import { UndecidedThrottle } from '../../../src/core/rounds/undecided-throttle.ts';
import type { ScheduledMonitor } from '../../../src/core/rounds/scheduler.ts';
import { T0, roundOf, scheduledMonitor } from '../../support/scheduled.ts';

const NAMES = Array.from({ length: 300 }, (_, i) => `m${i}`);
const LEAST = 100;

let scheduled: Map<string, ScheduledMonitor>;
let due: string[];
let limit: UndecidedThrottle;

beforeEach(() => {
  scheduled = new Map(NAMES.map((id) => [id, scheduledMonitor(id)]));
  due = [];
  limit = new UndecidedThrottle({
    get: (id) => scheduled.get(id),
    get size() {
      return scheduled.size;
    },
    reschedule: (ids) => {
      due.push(...ids);
    },
  });
  const unknown = { since: T0, rounds: 1, alerted: false };
  for (const id of NAMES) set(id, { verdict: 'up', unknown });
});

function set(id: string, changes: Partial<ScheduledMonitor['state']>): void {
  const before = scheduled.get(id)!;
  scheduled.set(id, { ...before, state: { ...before.state, ...changes } });
}

/** Opens a round for each monitor, as a turn does. */
function open(ids: readonly string[]): void {
  for (const id of ids) set(id, { round: openRound });
  note(ids);
}

function note(ids: readonly string[]): void {
  limit.note({ states: new Map(ids.map((id) => [id, true])), results: [] });
}

/** Reports `count` results from healthy or overloaded agents. */
function hear(count: number, hadTime: boolean): void {
  const detail = 'the event loop was late';
  const overloaded = { class: 'agent_overloaded', attribution: 'self', detail } as const;
  const result = { final: true, failure: hadTime ? null : overloaded };
  limit.note({ states: new Map(), results: Array.from({ length: count }, () => ({ result })) });
}

function close(ids: readonly string[], isDecided: boolean): void {
  for (const id of ids) set(id, { round: null, ...(isDecided ? { unknown: null } : {}) });
  note(ids);
}

const { phase, ...closed } = roundOf({});
const openRound = {
  id: closed.id,
  openedAt: T0,
  members: closed.members,
  required: 2,
  phase,
  unasked: [],
  asked: [],
  votes: [],
  resendAt: null,
  deadlineAt: T0 + 1_000,
};

test('limits concurrent rounds, and releases waiting monitors in FIFO order', () => {
  const first = limit.admit(NAMES);
  expect(first).toEqual(NAMES.slice(0, LEAST));
  open(first);
  expect(limit.waiting).toBe(200);
  limit.release();
  expect(due).toEqual([]);
  close(['m7', 'm8'], false);
  limit.release();
  expect(due).toEqual(['m100', 'm101']);
  expect(limit.admit(['m7', ...due])).toEqual(['m7', 'm100']);
  expect(limit.waiting).toBe(199);
});

test('eventually admits every monitor', () => {
  const asked = new Set<string>();
  due = [...NAMES];
  while (due.length > 0) {
    const next = limit.admit(due.splice(0));
    expect(next.length).toBeLessThanOrEqual(LEAST);
    open(next);
    for (const id of next) asked.add(id);
    close(next, true);
    limit.release();
  }
  expect(asked.size).toBe(NAMES.length);
});

test('never delays a steady monitor or one with an open round', () => {
  open(limit.admit(NAMES.slice(0, LEAST)));
  set('m200', { unknown: null });
  expect(limit.admit(['m200', 'm3', 'm201'])).toEqual(['m200', 'm3']);
});

test('frees the slots of monitors that moved to another coordinator', () => {
  open(limit.admit(NAMES.slice(0, LEAST)));
  expect(limit.admit(['m250'])).toEqual([]);
  for (const id of NAMES.slice(0, 10)) scheduled.delete(id);
  limit.release();
  expect(due).toEqual(['m250']);
  expect(limit.admit(due)).toEqual(['m250']);
});

test('also limits monitors without a verdict', () => {
  for (const id of NAMES) set(id, { verdict: null, unknown: null });
  expect(limit.admit(NAMES)).toEqual(NAMES.slice(0, LEAST));
});

test('lowers the limit on overload, and restores it on healthy results', () => {
  hear(100, false);
  expect(limit.admit(NAMES)).toHaveLength(5);
  hear(20, true);
  expect(limit.admit(NAMES)).toHaveLength(25);
  hear(1_000, true);
  expect(limit.admit(NAMES)).toHaveLength(LEAST);
});

test('raises the limit for large networks, admitting 100 per turn', () => {
  const other = scheduledMonitor('other');
  for (let i = 0; i < 20_000; i += 1) scheduled.set(`other-${i}`, other);
  for (const from of [0, 100, 200]) {
    const admitted = limit.admit(NAMES.slice(from));
    expect(admitted).toEqual(NAMES.slice(from, from + 100));
    open(admitted);
  }
});
