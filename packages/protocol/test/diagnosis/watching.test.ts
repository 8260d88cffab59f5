import { expect, test } from 'vitest';
import { examineWatching } from '../../src/diagnosis/watching.ts';

test.each([
  ['selfcheck.failing', 'warn'],
  ['rounds.overdue', 'warn'],
  ['log.refused', 'warn'],
  ['resource.exhausted', 'fail'],
  ['disk.filling', 'warn'],
] as const)('the notice %s is a finding of level %s', (topic, level) => {
  expect(examineWatching({ checks: [] }, [{ topic, detail: 'why' }])).toMatchObject([
    { level, seen: 'why' },
  ]);
});
