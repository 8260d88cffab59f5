/** When an acknowledgement expires. */
import { findAckTimeoutMs, type AlertFacts } from '@trustmonitor/alerting';
import type { Queryable } from '../../platform/store/database.ts';
import { confineRoutes } from '../../platform/teams/index.ts';
import { selectRouting } from '../messages/alerts-table.ts';
import { listCalleeTeams } from './callees.ts';
import { loadPeople } from './people.ts';
import { selectRotations } from './rotations-table.ts';

interface Asked {
  readonly atMs: number;
  readonly forMs?: number | undefined;
}

/** After `forMs`, or else after the `ackTimeout` of the alert's routes; null without either. */
export async function loadAckEnds(
  db: Queryable,
  { atMs, forMs }: Asked,
): Promise<(facts: AlertFacts) => Date | null> {
  if (forMs !== undefined) return () => new Date(atMs + forMs);
  const written = await selectRouting(db);
  if (written === null) return () => null;
  const staff = { people: await loadPeople(db), rotations: await selectRotations(db) };
  const tree = await confineRoutes(db, written, (name) => listCalleeTeams(name, staff));
  return (facts) => {
    const timeoutMs = findAckTimeoutMs(facts, tree);
    return timeoutMs === null ? null : new Date(atMs + timeoutMs);
  };
}
