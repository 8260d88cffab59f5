/** The monitor checks something else than its author wrote or meant. */
import { findTargetFlaw, type Monitor } from '@trustmonitor/protocol';
import type { WarningDetails } from '../kind.ts';
import { lasting } from '../lasting.ts';
import { findWarned } from './failures.ts';

/** A revision is read once, not in each round. */
const flaws = new WeakMap<Monitor, WarningDetails[] | null>();

export const SETUP = lasting({
  name: 'setup',
  look: ({ monitor, results }) => {
    if (!flaws.has(monitor)) flaws.set(monitor, describeFlaw(monitor));
    return (
      flaws.get(monitor) ??
      findWarned(results, 'text_differs')?.map((seen) => ({
        ...seen,
        summary: `${monitor.name} has a text that it must not have, in another spelling`,
      }))
    );
  },
});

function describeFlaw(monitor: Monitor): WarningDetails[] | null {
  const flaw = findTargetFlaw(monitor);
  return flaw && [{ ...flaw, summary: `${monitor.name} does not check the port that it names` }];
}
