/** When the acknowledgement that a source sends expires. */
import { applyHours, findAckTimeoutMs, type AlertFacts } from '@trustmonitor/alerting';
import type { Queryable } from '../../platform/store/database.ts';
import { confineRoutes } from '../../platform/teams/index.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { listCalleeRoles } from './callees.ts';
import { loadPeople } from './people.ts';
import { selectRotations } from './rotations-table.ts';

/** After the `ackTimeout` of the alert's routes; null without one. */
export async function loadAckEnds(
  db: Queryable,
  { atMs }: { readonly atMs: number },
): Promise<(facts: AlertFacts) => Date | null> {
  const written = await selectRouting(db);
  if (written === null) return () => null;
  const staff = { people: await loadPeople(db), rotations: await selectRotations(db) };
  const confined = await confineRoutes(db, written, (name) => listCalleeRoles(name, staff));
  const { tree } = applyHours({ tree: confined, version: '' }, atMs);
  return (facts) => {
    const timeoutMs = findAckTimeoutMs(facts, tree);
    return timeoutMs === null ? null : new Date(atMs + timeoutMs);
  };
}
