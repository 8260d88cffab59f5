/** A line of the monitor's `warn` fails, or a value is beyond a limit. Each has its own warning. */
import { warningsOf } from '@trustmonitor/protocol';
import type { WarningDetails } from '../kind.ts';
import { lastingAcrossRestarts } from '../lasting.ts';
import { findBreaches } from '../values/limits.ts';

export const WARN = lastingAcrossRestarts({
  name: 'warn',
  isOfAnyAddress: true,
  look: (seen) => {
    const { monitor, results } = seen;
    const answers = results.filter(({ final, outcome }) => final && outcome === 'up');
    if (answers.length === 0) return undefined;
    const problems = new Map<string, WarningDetails>();
    for (const result of answers) {
      for (const { code, detail } of warningsOf(result)) {
        if (code !== 'warn_failed') continue;
        // `expected X, but Y was Z`: only the first part is the same in every round.
        const [expected = detail] = detail.split(', but ', 1);
        problems.set(expected, {
          subject: `${monitor.id}: ${expected}`,
          summary: `${monitor.name} has a warning: ${expected}`,
          reason: detail,
          regions: [...(problems.get(expected)?.regions ?? []), result.region],
        });
      }
    }
    return [...problems.values(), ...findBreaches(seen)];
  },
});
