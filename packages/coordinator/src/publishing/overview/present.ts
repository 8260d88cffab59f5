/** The present state of all monitors. Only the exceptions are read: most monitors are simply up. */
import {
  confine,
  isSelected,
  mayBeSelected,
  shownState,
  type ShownState,
} from '@trustmonitor/protocol';
import { selectOpenSilences } from '../../notifying/routing/silences-table.ts';
import { readMaintenanceState } from '../../history/uptime/maintenance-state.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectFlapping, selectStatesNotUp } from '../../platform/store/monitor-lists.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { Entry } from './catalog.ts';

export interface Present {
  readonly state: (entry: Entry) => ShownState;
  readonly flapping: (entry: Entry) => boolean;
  readonly silenced: (entry: Entry) => boolean;
}

/** Only the silences within `reach` count. */
export async function readPresent(
  db: Queryable,
  reach: Reach | null,
  nowMs: number,
): Promise<Present> {
  const states = await selectStatesNotUp(db);
  const maintenance = await readMaintenanceState(db, nowMs);
  const flapping = await selectFlapping(db);
  const silences = (await selectOpenSilences(db, new Date(nowMs)))
    .filter(({ startsAt, claim }) => startsAt.getTime() <= nowMs && reach?.has(claim) === true)
    .map(({ match, claim }) => confine(match, claim));
  const mayBeSilenced = mayBeSelected(silences);
  return {
    state(entry) {
      const state = entry.isPaused ? 'paused' : (states.get(entry.id) ?? 'up');
      return shownState({ state, planned: maintenance(entry).planned });
    },
    flapping: ({ id }) => flapping.has(id),
    silenced: (entry) => mayBeSilenced(entry) && silences.some((one) => isSelected(entry, one)),
  };
}
