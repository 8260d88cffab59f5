/** Writes SLOs of several monitors, through the API or as code. */
import { TrustMonitorError, type Slo, type SloChange } from '@trustmonitor/protocol';
import { prunes, requireWritable, type Ownership } from '../monitors/ownership.ts';
import { digestOfState } from '../runtime/state-digest.ts';
import { insertAudit, type Actor } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import { deleteSlo, selectSlos, upsertSlo, type StoredSlo } from './slos-table.ts';

/** Writes the SLO if it has changed. `stored` must be locked. */
export async function writeSlo(
  tx: Queryable,
  slo: StoredSlo,
  stored: StoredSlo | null,
  actor: Actor,
): Promise<SloChange['action']> {
  const action = changeOf(slo, stored);
  if (action === 'unchanged' && slo.owner === stored?.owner) return action;
  await upsertSlo(tx, slo);
  const before = stored === null ? null : digestOfState(stored.definition);
  const after = digestOfState(slo.definition);
  const detail = slo.owner === null ? {} : { owner: slo.owner };
  const { id } = slo.definition;
  await insertAudit(tx, { actor, action: 'slo.written', subject: id, detail, before, after });
  return action;
}

export async function removeSlo(tx: Queryable, stored: StoredSlo, actor: Actor): Promise<void> {
  const { id } = stored.definition;
  await deleteSlo(tx, id);
  const before = digestOfState(stored.definition);
  await insertAudit(tx, { actor, action: 'slo.deleted', subject: id, before });
}

/** A reference to a missing channel would lose alerts silently. */
export function requireSloChannels(
  { alerts }: Slo,
  channels: readonly { readonly id: string }[],
): void {
  for (const [i, { notify }] of (alerts ?? []).entries()) {
    if (channels.some(({ id }) => id === notify)) continue;
    const pointer = `/alerts/${i}/notify`;
    const detail = `there is no channel ${notify}`;
    throw new TrustMonitorError('input.invalid', detail, {
      where: pointer,
      fields: [{ pointer, detail }],
    });
  }
}

/** `slos` is null if the plan has no such section, which prunes none. */
export interface SloPlan extends Ownership {
  readonly slos: readonly Slo[] | null;
}

/** A dry run: changes in file order, then deletions. */
export async function planSlos(db: Queryable, plan: SloPlan): Promise<SloChange[]> {
  return changesOf(plan, await selectSlos(db)).map(({ change }) => change);
}

/** The SLO table must be locked. Throws `monitor.owned` for another owner's SLOs. */
export async function applySlos(tx: Queryable, plan: SloPlan, actor: Actor): Promise<SloChange[]> {
  const changes = changesOf(plan, await selectSlos(tx));
  for (const { slo, stored } of changes) {
    if (slo !== null) await writeSlo(tx, { definition: slo, owner: plan.owner }, stored, actor);
    else if (stored !== null) await removeSlo(tx, stored, actor);
  }
  return changes.map(({ change }) => change);
}

interface PlannedSlo {
  /** Null for a deletion. */
  readonly slo: Slo | null;
  readonly stored: StoredSlo | null;
  readonly change: SloChange;
}

function changesOf(plan: SloPlan, stored: readonly StoredSlo[]): PlannedSlo[] {
  if (plan.slos === null) return [];
  const byId = new Map(stored.map((slo) => [slo.definition.id, slo]));
  const owners = plan.slos.map(({ id }) => byId.get(id)?.owner ?? null);
  requireWritable(plan, owners, (i) => `/slos/${i}/id`);
  const written = plan.slos.map((slo): PlannedSlo => {
    const before = byId.get(slo.id) ?? null;
    const action = changeOf({ definition: slo, owner: plan.owner }, before);
    return { slo, stored: before, change: { id: slo.id, action } };
  });
  const ids = new Set(plan.slos.map(({ id }) => id));
  const pruned = stored.filter(
    ({ definition, owner }) => prunes(plan, owner) && !ids.has(definition.id),
  );
  return [
    ...written,
    ...pruned.map((slo): PlannedSlo => ({
      slo: null,
      stored: slo,
      change: { id: slo.definition.id, action: 'delete' },
    })),
  ];
}

function changeOf(slo: StoredSlo, stored: StoredSlo | null): SloChange['action'] {
  if (stored === null) return 'create';
  const isSame = digestOfState(slo.definition) === digestOfState(stored.definition);
  return isSame ? 'unchanged' : 'update';
}
