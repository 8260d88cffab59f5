/** What a limited person may write: nothing that leaves their teams, or leads to another's data. */
import {
  SERVICE_LABEL,
  TrustMonitorError,
  parseRecipient,
  type Monitor,
} from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';
import { selectMonitor } from '../store/monitors.ts';
import { selectEverSelectable } from './members-table.ts';
import type { Reach } from './reach.ts';
import { takenId } from './claims.ts';
import { placeMonitors } from './membership.ts';

/** Throws `auth.forbidden`. References that the monitor has already may stay. */
export async function requireWritable(db: Queryable, reach: Reach, monitor: Monitor) {
  if (!reach.isLimited) return;
  const { id } = monitor;
  // A deleted monitor counts too: its history would come back with its id.
  const [earlier] = await selectEverSelectable(db, [id]);
  if (earlier !== undefined && !reach.has(earlier)) throw takenId(id);
  const [placed = null] = await placeMonitors(db, reach, [monitor]);
  if (!reach.has(placed)) throw reach.refusal('the monitor would be outside your teams', '');
  const before = (await selectMonitor(db, id))?.definition;
  requireOwnChannels(reach, monitor.alerts, before?.alerts);
  await requireOwnDependencies(db, reach, monitor, before);
  const service = monitor.labels[SERVICE_LABEL];
  if (service === undefined || service === before?.labels[SERVICE_LABEL]) return;
  if (await reach.hasService(db, service)) return;
  throw new TrustMonitorError(
    'auth.forbidden',
    `no monitor of your teams has the service ${service}`,
    {
      where: `/labels/${SERVICE_LABEL}`,
      hint: 'This label shows the traffic and deployments of a service. Ask an admin to set it once.',
    },
  );
}

type Alerts = readonly { readonly notify: string }[] | null;

export function requireOwnChannels(reach: Reach, alerts?: Alerts, before?: Alerts): void {
  for (const [i, { notify }] of (alerts ?? []).entries()) {
    if (parseRecipient(notify).kind !== 'channel') continue;
    if (before?.some((one) => one.notify === notify) === true) continue;
    requireOwnChannel(reach, notify, `/alerts/${i}/notify`);
  }
}

export function requireOwnChannel(reach: Reach, id: string, where: string): void {
  if (reach.hasChannel(id)) return;
  const hint = 'Ask an admin to add it to the team.';
  throw new TrustMonitorError('auth.forbidden', `your teams have no channel ${id}`, {
    where,
    hint,
  });
}

async function requireOwnDependencies(
  db: Queryable,
  reach: Reach,
  { dependsOn = [], vendor }: Monitor,
  before: Monitor | undefined,
): Promise<void> {
  if (vendor !== undefined && vendor !== before?.vendor) {
    await reach.requireContains(db, { monitors: [vendor] }, '/vendor');
  }
  const kept = new Set(before?.dependsOn?.map((one) => JSON.stringify(one)));
  for (const [i, one] of dependsOn.entries()) {
    if (kept.has(JSON.stringify(one))) continue;
    const selector = typeof one === 'string' ? { monitors: [one] } : one;
    await reach.requireContains(db, selector, `/dependsOn/${i}`);
  }
}
