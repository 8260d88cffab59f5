/** The overview's data, with one request per resource type. */
import { route } from '@trustmonitor/client';
import {
  isSelected,
  confine,
  type IncidentResource,
  type MonitorUptime,
  type SilenceResource,
  type Selector,
} from '@trustmonitor/protocol';
import { useAll, type Refresh, type Resource } from './resource.ts';

/** Votes do not change the list; the verdicts that follow do. */
export const LIST_REFRESH: Refresh = { everyMs: 15_000, on: ({ type }) => type !== 'vote.cast' };

const MAX_OPEN = 1_000;

export const INCIDENTS_REFRESH: Refresh = {
  everyMs: 15_000,
  on: ({ type }) => type.startsWith('incident.'),
};

export function useOpenIncidents(): Resource<readonly IncidentResource[]> {
  return useAll(route('/v1/incidents', { state: 'open' }), MAX_OPEN, INCIDENTS_REFRESH);
}

/** Includes silences that have not started yet. */
export function useOpenSilences(): Resource<readonly SilenceResource[]> {
  return useAll(route('/v1/silences', { state: 'open' }), 500, { everyMs: 30_000 });
}

type Selected = Pick<MonitorUptime, 'monitor' | 'name' | 'group' | 'labels' | 'teams'>;

const isCovered = (
  selected: Selected,
  selector: Selector,
  teams: readonly string[] = [],
): boolean =>
  isSelected({ ...selected, id: selected.monitor }, confine(selector, { teams, isJoint: true }));

/** The monitor's active silence that ends last, or null. */
export function silenceOf(
  monitor: Selected,
  silences: readonly SilenceResource[],
): SilenceResource | null {
  const own = silences.filter(
    ({ state, match, teams }) => state === 'active' && isCovered(monitor, match, teams),
  );
  return own.toSorted((a, b) => b.until.localeCompare(a.until))[0] ?? null;
}
