import { expect, test } from 'vitest';
import { evidenceFindings } from '../../../src/commands/server/doctor/evidence.ts';

test("doctor names the network's grade and what would raise it, and warns of the lowest", () => {
  const evidence = { sentence: 'Signed.', raise: 'Add time-stamps.', notes: ['One machine.'] };
  expect(evidenceFindings({ evidence: { ...evidence, level: 2 } })).toEqual([
    {
      name: 'evidence',
      level: 'ok',
      seen: 'Grade 2 of 3: Signed. One machine.',
      advice: 'Add time-stamps.',
    },
  ]);
  expect(evidenceFindings({ evidence: { ...evidence, level: 1 } })[0]?.level).toBe('warn');
  expect(evidenceFindings({})).toEqual([]);
});
