import { isCutShortInV1 } from '@trustmonitor/evidence';
import type { Result } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { resultOf } from '../fixture/incident.ts';
import { AGENTS } from '../fixture/network.ts';

const CHECK = { type: 'http', timeoutMs: 2_000 } as const;

const timedOut = (ms: number, changes: Partial<Result> = {}): Result =>
  ({
    ...resultOf(AGENTS[0]!, { outcome: 'down' }),
    failure: { class: 'read_timeout', attribution: 'target', detail: '' },
    phases: { ...resultOf(AGENTS[0]!).phases, totalUs: ms * 1_000 },
    ...changes,
  }) as Result;

test.each([
  ['a job that came 1.5 s late', timedOut(500), true],
  ['a job that was on its way for a moment', timedOut(1_990), false],
  ['a retry, which has what is left', timedOut(500, { attempt: 2 }), false],
  [
    'a target that refused',
    timedOut(500, { failure: { class: 'connect_refused', attribution: 'target', detail: '' } }),
    false,
  ],
  ['a target that is up', timedOut(500, { outcome: 'up', failure: null }), false],
])('of an older agent, %s', (_, result, isShort) => {
  expect(isCutShortInV1(result, CHECK)).toBe(isShort);
});
