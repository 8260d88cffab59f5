/** The named escalations among the routing rules, and who may choose them. */
import {
  ESCALATION_LABEL,
  TrustMonitorError,
  type EscalationResource,
  type Selectable,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { selectEverSelectable, type Reach } from '../../platform/teams/index.ts';
import { loadNamedEscalations } from '../../recipients/on-call/escalation-teams.ts';

async function readEscalations(db: Queryable, reach: Reach) {
  const all = await loadNamedEscalations(db, reach.teams ?? []);
  return all.map(({ id, name, teams }) => ({ id, name, isOffered: reach.has({ teams }) }));
}

/** Also those that an admin has chosen for one of the caller's monitors. */
export async function listEscalations(db: Queryable, reach: Reach): Promise<EscalationResource[]> {
  const all = await readEscalations(db, reach);
  const own = all.length === 0 ? [] : (await selectSelectable(db)).filter((one) => reach.has(one));
  return all.flatMap(({ id, name, isOffered }) => {
    const monitors = own
      .filter(({ labels }) => labels[ESCALATION_LABEL] === id)
      .map((one) => one.id);
    return isOffered || monitors.length > 0 ? [{ id, name, monitors }] : [];
  });
}

/** Throws `auth.forbidden`. The one that the monitor has already may stay. */
export async function requireOwnEscalation(
  db: Queryable,
  reach: Reach,
  { id, labels }: Selectable,
) {
  const chosen = labels[ESCALATION_LABEL];
  if (!reach.isLimited || chosen === undefined) return;
  const [before] = await selectEverSelectable(db, [id]);
  if (before?.labels[ESCALATION_LABEL] === chosen) return;
  if ((await readEscalations(db, reach)).every((one) => one.id !== chosen || one.isOffered)) return;
  throw new TrustMonitorError('auth.forbidden', `your teams have no escalation ${chosen}`, {
    where: `/labels/${ESCALATION_LABEL}`,
    hint: 'Choose one that names a channel, a person or a rotation of the team.',
  });
}
