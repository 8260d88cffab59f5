/** What the regions' states add to open incidents between their signed steps. */
import type { Monitor, Uuid7 } from '@trustmonitor/protocol';
import { isRegionalOutage, listAffected } from '@trustmonitor/quorum';
import type { Decisions } from './decisions.ts';

export interface LateNews {
  readonly incident: Uuid7;
  readonly monitor: Monitor;
  readonly affected: readonly string[];
  readonly isOutage: boolean;
  readonly atMs: number;
}

export function listLateNews(decisions: Decisions): LateNews[] {
  const announced = new Map(
    decisions.incidents.map(({ effect }) => [effect.incident.id, effect.regions]),
  );
  return [...new Set(decisions.regions.map(({ scheduled }) => scheduled))].flatMap((scheduled) => {
    const { state } = decisions.read(scheduled);
    if (state.incident === null) return [];
    const { id: incident } = state.incident;
    const step = announced.get(incident);
    const [affected, isOutage] = [listAffected(state), isRegionalOutage(state)];
    const wasOutage = step?.isOutage ?? isRegionalOutage(scheduled.state);
    if (isOutage === wasOutage && affected.every((one) => step?.affected.includes(one))) return [];
    return { incident, monitor: scheduled.definition, affected, isOutage, atMs: state.clock };
  });
}
