/**
 * Decides, when a status update is written, which other outages of its incident group it explains. Sharing a host does not
 * let the update for one team's or one client's customers reach those of another.
 */
import { areApart, mayShow, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import { isPageKey } from '../outlets-table.ts';
import { epochMs } from '../sql-time.ts';
import { Tenures, clampToOutage, isGuarded, nameTenure, type Tenure } from './tenures.ts';

/** Lists of tenures, as `MONITOR/REVISION`. Null stands for all. */
export interface Audience {
  readonly outages: readonly string[] | null;
  /** Explained only if they are in the incident group because they depend on the update's monitor. */
  readonly dependents: readonly string[] | null;
}

export function explains(audience: Audience, tenure: Tenure, isDependent: boolean): boolean {
  const has = (keys: Audience['outages']): boolean => keys?.includes(nameTenure(tenure)) ?? true;
  return has(audience.outages) || (isDependent && has(audience.dependents));
}

const isForAll = (tenures: Tenures, own: Tenure): boolean =>
  own.teams.length === 0 &&
  own.client === null &&
  (own.outlets.length === 0 || tenures.isShared(own));

/** The audience among the candidates of an update that is written now, in the tenure `own`. */
export function decideAudience(
  tenures: Tenures,
  own: Tenure,
  candidates: readonly Tenure[],
): Audience {
  if (isForAll(tenures, own)) return { outages: null, dependents: null };
  const [outages, dependents] = [new Set<string>(), new Set<string>()];
  for (const other of candidates.filter((one) => mayShow(own, one))) {
    const isApart = own.client === null && tenures.isApart(own, other);
    const lacking = isApart ? own.outlets.filter((key) => !other.outlets.includes(key)) : [];
    if (lacking.length === 0 && !areApart(own, other)) outages.add(nameTenure(other));
    // One company may have a page for each product, and post once on what they depend on.
    else if (lacking.every(isPageKey)) dependents.add(nameTenure(other));
  }
  return {
    outages: [...outages],
    dependents: isGuarded(own) ? [...dependents] : null,
  };
}

interface Outage {
  readonly monitor: string;
  readonly fromMs: number;
  readonly toMs: number | null;
}

interface Undecided extends Outage {
  readonly id: Uuid7;
  readonly atMs: number;
  /** Of its incident group. */
  readonly members: readonly Outage[];
}

const OUTAGE = (i: string): string =>
  `${i}.monitor, ${epochMs(`${i}.opened_at`)} as "fromMs", ${epochMs(`${i}.resolved_at`)} as "toMs"`;

async function selectUndecided(db: Queryable, ids: readonly Uuid7[] | null): Promise<Undecided[]> {
  const { rows } = await db.query<Undecided>(
    `select n.id, ${epochMs('n.at')} as "atMs", ${OUTAGE('i')},
            (select coalesce(json_agg(member), '[]') from (
               select ${OUTAGE('other')}
                 from incident_group_member own join incident_group_member m using (group_id)
                 join incident other on other.id = m.incident where own.incident = i.id) as member) as members
       from incident_note n join incident i on i.id = n.incident
      where n.is_public and n.incident is not null and n.audience is null and ($1::uuid[] is null or n.id = any($1))`,
    [ids],
  );
  return rows;
}

/** Of these notes, or with null of all that an earlier release wrote. */
export async function recordAudiences(tx: Queryable, ids: readonly Uuid7[] | null): Promise<void> {
  const notes = await selectUndecided(tx, ids);
  if (notes.length === 0) return;
  const findTenure = (tenures: Tenures, outage: Outage, { atMs }: Undecided): Tenure[] =>
    [tenures.at(outage.monitor, clampToOutage(outage, atMs)) ?? []].flat();
  const few = await Tenures.read(tx, [...new Set(notes.map(({ monitor }) => monitor))]);
  const isOpen = notes.every((note) =>
    findTenure(few, note, note).every((own) => isForAll(few, own)),
  );
  const tenures = isOpen ? few : await Tenures.read(tx, null);
  const present = tenures.listPresent();
  const decided = notes.map((note) => {
    const [own] = findTenure(tenures, note, note);
    const members = note.members.flatMap((member) => findTenure(tenures, member, note));
    // More outages can join the group. Those of an earlier release are too many to list all monitors for each.
    const mayGrow = ids !== null || [note, ...note.members].some(({ toMs }) => toMs === null);
    const candidates = mayGrow ? [...members, ...present] : members;
    const audience =
      own === undefined
        ? { outages: [], dependents: [] }
        : decideAudience(tenures, own, candidates);
    return { id: note.id, audience };
  });
  await tx.query(
    `update incident_note n set audience = decided.audience
       from json_to_recordset($1) as decided (id uuid, audience jsonb) where n.id = decided.id`,
    [JSON.stringify(decided)],
  );
}
