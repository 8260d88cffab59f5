/**
 * An announcement names all its monitors, and goes into the signed report of each. So an occurrence that covers several
 * groups or clients is also announced in parts, one for each, without the window's id, selector and reason.
 */
import { makeUuid7, type Uuid7 } from '@trustmonitor/protocol';
import { randomBytes } from 'node:crypto';
import type { Queryable } from '../../platform/store/database.ts';
import { isPageKey, listOutletsOf, selectOutlets } from '../../platform/store/outlets-table.ts';
import type { TeamMonitor } from '../../platform/store/selectable-table.ts';
import type { StoredOccurrence } from './occurrences-table.ts';

const NEUTRAL = { id: 'maintenance', selector: {}, reason: 'Planned maintenance' };

/** The ids of each part's monitors. Empty if the monitors need no parts. */
export async function divideMonitors(
  db: Queryable,
  monitors: readonly TeamMonitor[],
): Promise<string[][]> {
  if (monitors.length < 2) return [];
  const outlets = (await selectOutlets(db)).filter(({ key }) => !isPageKey(key));
  const parts = Map.groupBy(monitors, (one) =>
    JSON.stringify([one.client, one.group, listOutletsOf(outlets, one)]),
  );
  return parts.size < 2
    ? []
    : [...parts.values()].map((some) => some.map(({ id }) => id).toSorted());
}

export async function insertParts(
  tx: Queryable,
  occurrence: Uuid7,
  division: readonly (readonly string[])[],
  nowMs: number,
): Promise<void> {
  if (division.length === 0) return;
  const parts = division.map((monitors) => ({ id: makeUuid7(nowMs, randomBytes(10)), monitors }));
  await tx.query(
    `insert into maintenance_part (id, occurrence, monitors)
     select id, $1, monitors from json_to_recordset($2) as part (id uuid, monitors text[])`,
    [occurrence, JSON.stringify(parts)],
  );
}

/** A part has the times and the effect of its whole. */
export interface Part extends StoredOccurrence {
  readonly whole: Uuid7;
}

/** All parts of these occurrences, or those of one monitor. */
export async function selectParts(
  db: Queryable,
  occurrences: readonly StoredOccurrence[],
  monitor: string | null = null,
): Promise<Part[]> {
  if (occurrences.length === 0) return [];
  const { rows } = await db.query<Pick<Part, 'id' | 'whole' | 'monitors'>>(
    `select id, occurrence as whole, monitors from maintenance_part
      where occurrence = any($1::uuid[]) and ($2::text is null or $2 = any(monitors)) order by id`,
    [occurrences.map(({ id }) => id), monitor],
  );
  const parts = Map.groupBy(rows, ({ whole }) => whole);
  return occurrences.flatMap((whole) =>
    (parts.get(whole.id) ?? []).map((part) => ({
      ...whole,
      ...part,
      window: NEUTRAL.id,
      definition: { ...whole.definition, ...NEUTRAL },
    })),
  );
}
