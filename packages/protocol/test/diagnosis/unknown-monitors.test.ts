import { expect, test } from 'vitest';
import { unknownFindings } from '../../src/diagnosis/unknown-monitors.ts';

test('unknown monitors fail, with one finding for each reason', () => {
  const forgotten = 'abcdefg'.split('').map((id) => ({ id, unknownReason: 'no plugin' }));
  const findings = unknownFindings([...forgotten, { id: 'db', unknownReason: 'it hangs' }]);
  expect(findings.map(({ level, seen }) => `${level} ${seen}`)).toEqual([
    'fail a, b, c, d, e and 2 more: no plugin',
    'fail db: it hangs',
  ]);
});
