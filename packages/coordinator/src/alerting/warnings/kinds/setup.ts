/** The monitor checks something else than its author wrote or meant. */
import { findTargetFlaw, type Monitor } from '@trustmonitor/protocol';
import { warningKind, type SeenRound, type WarningDetails } from '../kind.ts';
import { judgeLasting, type Suspect } from '../lasting.ts';
import { findUnread, listEverRead } from '../values/unread.ts';
import { findWarned } from './failures.ts';

/** A revision is read once, not in each round. */
const flaws = new WeakMap<Monitor, WarningDetails[] | null>();

/** Suspects, and the keys of the values that were ever read. One list, because 0.10.0 expects that after a rollback. */
type Memory = readonly (Suspect | string)[];

const listKeys = (memory: Memory = []): string[] => memory.filter((one) => typeof one === 'string');
const unlessEmpty = <T>(list: readonly T[]) => (list.length === 0 ? undefined : list);

export const SETUP = warningKind<Memory>({
  name: 'setup',
  stored: (memory) => unlessEmpty(listKeys(memory)),
  judge(seen, memory) {
    const everRead = listEverRead(seen, listKeys(memory));
    const ofCheck = lookAtCheck(seen);
    const shown = ofCheck && [...ofCheck, ...findUnread(seen, everRead)];
    const suspects = unlessEmpty(memory?.filter((one) => typeof one !== 'string') ?? []);
    const judged = judgeLasting(seen, suspects, shown, {});
    return { ...judged, memory: unlessEmpty([...(judged.memory ?? []), ...everRead]) };
  },
});

function lookAtCheck({ monitor, results }: SeenRound): WarningDetails[] | undefined {
  if (!flaws.has(monitor)) flaws.set(monitor, describeFlaw(monitor));
  return (
    flaws.get(monitor) ??
    findWarned(results, 'text_differs')?.map((seen) => ({
      ...seen,
      summary: `${monitor.name} has a text that it must not have, in another spelling`,
    }))
  );
}

function describeFlaw(monitor: Monitor): WarningDetails[] | null {
  const flaw = findTargetFlaw(monitor);
  return flaw && [{ ...flaw, summary: `${monitor.name} does not check the port that it names` }];
}
