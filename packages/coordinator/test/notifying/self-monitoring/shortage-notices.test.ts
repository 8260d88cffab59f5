import type { Shortage } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  evaluate,
  type Evaluation,
} from '../../../src/notifying/self-monitoring/notices/notices.ts';
import { shortageNotices } from '../../../src/notifying/self-monitoring/notices/shortage-notices.ts';

test('a disk is notified once at each step, and recovers only when there is room', () => {
  let state: Evaluation = { pending: [], failing: [], notify: [], ended: [] };
  let nowMs = 0;
  let startedAtMs = 0;
  const report = (kind: string | null | undefined): string[] => {
    const found: Shortage[] = typeof kind === 'string' ? [{ kind, detail: kind }] : [];
    const machines = [
      { name: 'agent eu-1', startedAtMs, shortages: kind === undefined ? null : found },
    ];
    return [0, 1].flatMap(() => {
      nowMs += 60_000;
      state = evaluate(shortageNotices(machines, state.failing, nowMs), state, nowMs);
      const ended = state.ended.map(({ subject }) => `over: ${subject}`);
      return [...state.notify.map(({ topic, subject }) => `${topic}: ${subject}`), ...ended];
    });
  };
  expect(report('disk-week')).toEqual(['disk.filling: agent eu-1, 7 days']);
  startedAtMs = nowMs + 1;
  expect(report(null), 'a new process has no forecast yet').toEqual([]);
  nowMs += 15 * 3_600_000;
  expect(report(null)).toEqual(['over: agent eu-1, 7 days']);
  expect(report('disk-week')).toHaveLength(1);
  expect(report('disk-day')).toEqual(['disk.filling: agent eu-1, 1 day']);
  expect(report('disk')).toEqual(['resource.exhausted: agent eu-1, disk']);
  expect(report(undefined), 'an agent that does not report has not recovered').toEqual([]);
  expect(report(null)).toHaveLength(3);
});

test('a full disk that the coordinator reports too raises no notice, and ends none', () => {
  const covered = [{ kind: 'disk', detail: 'the disk of /data/agents/eu-1 is full' }];
  const agent = { name: 'agent eu-1', startedAtMs: 0, shortages: [], covered };
  const notice = {
    topic: 'resource.exhausted',
    subject: 'agent eu-1, disk',
    detail: '',
    blinds: false,
    sinceMs: 1,
    isNotified: true,
  } as const;
  expect(shortageNotices([agent], [], 2)).toEqual([]);
  expect(shortageNotices([agent], [notice], 2)).toEqual([notice]);
  expect(shortageNotices([{ ...agent, covered: [] }], [notice], 2)).toEqual([]);
});
