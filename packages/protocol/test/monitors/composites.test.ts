/** A composite's verdict, against every way in which its undecided members could turn out. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MEMBER_STATES, tallyMembers } from '../../src/monitors/composites.ts';

test('it is unknown exactly if the undecided members could change the answer', async () => {
  const members = fc.array(fc.constantFrom(...MEMBER_STATES), { minLength: 1, maxLength: 7 });
  await fc.assert(
    fc.property(members, fc.integer({ min: 1, max: 100 }), (states, percent) => {
      let counts = [0];
      for (const state of states.filter((one) => one !== 'up' && one !== 'partial'))
        counts = counts.flatMap((down) => (state === 'down' ? down + 1 : [down, down + 1]));
      const well = states.every((state) => state === 'up') ? 'up' : 'degraded';
      const [answer, other] = new Set(
        counts.map((down) => (down * 100 >= percent * states.length ? 'down' : well)),
      );
      const { verdict } = tallyMembers(
        { members: {}, downWhen: `${percent}%` },
        states.map((state) => ({ state })),
      );
      expect(verdict).toBe(other === undefined ? answer : 'unknown');
    }),
    { numRuns: 1_000 },
  );
});
