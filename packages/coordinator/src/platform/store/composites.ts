/** Composites with their members' confirmed states. Votes, routing and the API all read them here. */
import {
  isMemberOf,
  type CompositeRule,
  type MemberState,
  type Uuid7,
  type Verdict,
} from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';
import { SHOWN_VERDICT } from './monitors.ts';
import { SELECTABLE, type TeamMonitor } from './selectable-table.ts';
import { epochMs } from './sql-time.ts';
import { COMPOSITE_RULE } from './check-columns.ts';

interface CombinableMonitor extends TeamMonitor {
  readonly revision: number;
  readonly enabled: boolean;
  readonly rule: CompositeRule | null;
}

async function selectCombinable(db: Queryable): Promise<CombinableMonitor[]> {
  const { rows } = await db.query<CombinableMonitor>(
    `select ${SELECTABLE}, m.revision, (r.definition ->> 'enabled')::boolean as enabled, ${COMPOSITE_RULE} as rule
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null order by m.id`,
  );
  return rows;
}

type Named = Pick<CombinableMonitor, 'id' | 'name' | 'teams' | 'enabled'>;

interface Resolved {
  readonly monitor: CombinableMonitor;
  readonly rule: CompositeRule;
  readonly members: ReadonlyMap<string, Named>;
}

export interface CountedMember extends Named {
  readonly state: MemberState;
  /** The regions that have yet to see its open incident end. */
  readonly regionsDown: readonly string[];
  readonly openIncident: Uuid7 | null;
}

export interface CountedComposite extends Omit<Resolved, 'members'> {
  /** Its own, as it was last committed. */
  readonly stored: StoredState | undefined;
  readonly members: readonly CountedMember[];
}

interface StoredState {
  readonly id: string;
  readonly verdict: Verdict | null;
  readonly standsUntilMs: number | null;
  readonly openIncident: Uuid7 | null;
  readonly isDown: boolean;
  readonly regionsDown: readonly string[] | null;
  /** While it has no state: when its last incident was closed, which deleted that. */
  readonly resetAtMs: number | null;
}

/** Matching selectors needs every monitor's definition, so it is repeated only after a monitor has changed. */
export class CompositeReader {
  #known = { mark: '', composites: new Map<string, Resolved>() };

  /** Leaves out the ids that are no composites. One statement, unless a monitor has changed. */
  async read(db: Queryable, ids: readonly string[], nowMs: number): Promise<CountedComposite[]> {
    if (ids.length === 0) return [];
    let known = this.#known;
    const pick = () => ids.flatMap((id) => known.composites.get(id) ?? []);
    let found = await selectStates(db, pick());
    if (found.mark !== known.mark) {
      known = { mark: found.mark, composites: resolve(await selectCombinable(db)) };
      this.#known = known;
      found = await selectStates(db, pick());
    }
    const states = new Map(found.states.map((one) => [one.id, one]));
    return pick().map(({ monitor, rule, members }) => ({
      monitor,
      rule,
      stored: states.get(monitor.id),
      members: [...members.values()].map((member) => ({
        ...member,
        state: judgeMember(member, states.get(member.id), nowMs),
        regionsDown: states.get(member.id)?.regionsDown ?? [],
        openIncident: states.get(member.id)?.openIncident ?? null,
      })),
    }));
  }

  /** The composites that a change of this monitor may change, as of the last read. An edit may make it match any selector. */
  listAffected(id: string, change: 'state' | 'edit'): string[] {
    return [...this.#known.composites.values()]
      .filter(
        ({ members, rule }) =>
          members.has(id) || (change === 'edit' && !Array.isArray(rule.members)),
      )
      .map(({ monitor }) => monitor.id);
  }
}

function resolve(all: readonly CombinableMonitor[]): Map<string, Resolved> {
  const byId = new Map<string, Named>(all.map((one) => [one.id, one]));
  const resolved = new Map<string, Resolved>();
  for (const monitor of all) {
    const { rule } = monitor;
    if (rule === null) continue;
    // An earlier release deletes a member without asking. It then counts as unknown.
    const members: readonly Named[] = Array.isArray(rule.members)
      ? rule.members.map((id) => byId.get(id) ?? { id, name: id, teams: [], enabled: true })
      : all.filter((one) => isMemberOf(monitor, one));
    resolved.set(monitor.id, {
      monitor,
      rule,
      members: new Map(members.map((one) => [one.id, one])),
    });
  }
  return resolved;
}

/** As on its timeline, an open outage lasts without checks, and any other verdict expires. */
function judgeMember(
  { enabled }: Named,
  stored: StoredState | undefined,
  nowMs: number,
): MemberState {
  if (!enabled) return 'paused';
  if (stored?.isDown === true) return 'down';
  if (stored === undefined || (stored.standsUntilMs ?? Infinity) < nowMs) return 'unknown';
  return stored.verdict === 'degraded' ? 'up' : (stored.verdict ?? 'pending');
}

/** `mark` changes with any monitor's revision or teams, also when the database goes back. */
async function selectStates(db: Queryable, composites: readonly Resolved[]) {
  const { rows } = await db.query<{ mark: string; states: StoredState[] }>(
    `select (select concat(count(*), ' ', sum(hashtextextended(concat(id, teams), revision)))
               from monitor where deleted_at is null) as mark,
            coalesce(json_agg(one), '[]') as states
       from (select m.id, ${SHOWN_VERDICT} as verdict, ${epochMs('s.stands_until')} as "standsUntilMs",
                    i.id as "openIncident", i.verdict is not distinct from 'down' as "isDown",
                    case when i.id is not null then jsonb_path_query_array(
                      s.state, '$.regional.regions[*] ? (@.state == "down").region') end as "regionsDown",
                    case when s.monitor is null then
                      (select ${epochMs('max(resolved_at)')} from incident where monitor = m.id) end as "resetAtMs"
               from monitor m
               left join lateral current_state(m.id) as s on true
               left join incident i on i.monitor = m.id and i.resolved_at is null
              where m.id = any($1::text[]) and m.deleted_at is null) as one`,
    [composites.flatMap(({ monitor, members }) => [monitor.id, ...members.keys()])],
  );
  return rows[0] ?? { mark: '', states: [] };
}
