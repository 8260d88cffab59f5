/** Which alerts a team may see and answer. */
import type { AlertFacts } from '@trustmonitor/alerting';
import type { Memberships, Reach } from '../../platform/teams/index.ts';
import type { Alert, AlertStore } from './alert.ts';

type About = Pick<AlertFacts, 'kind' | 'source' | 'monitor' | 'about' | 'covers'>;

export const listMonitors = ({ monitor, about = [], covers }: About): readonly string[] =>
  covers?.length ? covers : [monitor?.id ?? [], about].flat();

/** An alert about several monitors needs all of them. A notice pages each of their teams, so one is enough there. */
export function isWithin(reach: Reach, facts: About, memberships: Memberships): boolean {
  const has = (id: string): boolean => reach.has({ teams: memberships.get(id) ?? [] });
  const isOwner = reach.has({ teams: facts.monitor?.teams ?? [] });
  if (facts.kind === 'notice') return isOwner || listMonitors(facts).some(has);
  if (facts.source !== undefined || facts.monitor === null) return isOwner;
  return listMonitors(facts).every(has);
}

export async function keepWithin(
  store: AlertStore,
  alerts: readonly Alert[],
  reach: Reach,
): Promise<Alert[]> {
  if (!reach.isLimited || alerts.length === 0) return [...alerts];
  const memberships = await store.readMemberships();
  return alerts.filter(({ facts }) => isWithin(reach, facts, memberships));
}
