/** The alert that a monitor, a source or an SLO would raise. */
import type { AlertFacts } from '@trustmonitor/alerting';
import {
  badField,
  completeAlert,
  completeMonitor,
  completeSlo,
  confine,
  isSelected,
  type Claim,
  type Monitor,
  type RoutingPreviewInput,
} from '@trustmonitor/protocol';
import { found } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { assignMonitors } from '../../platform/clients/index.ts';
import { selectMonitor, withTeams } from '../../platform/store/monitors.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { placeMonitors, requireOwnChannels, type Reach } from '../../platform/teams/index.ts';
import { burnFacts, burnKey, commonOf, incidentFacts, warningFacts } from '../../messages/facts.ts';
import { requireCallees } from '../../recipients/on-call/own-alerts.ts';
import { requireOwnEscalation } from '../routing/escalations.ts';
import { admitSlo } from '../../alerting/slo/change.ts';
import { selectSlo } from '../../alerting/slo/slos-table.ts';
import { newWarning } from '../../alerting/sources/life.ts';
import { reportTest } from '../../alerting/sources/own-alerts.ts';
import { loadTeams } from '../../alerting/sources/placement.ts';
import { inboundFacts } from '../../alerting/warnings/inbound.ts';

type Alert = NonNullable<RoutingPreviewInput['alert']>;

interface Imagined {
  readonly facts: AlertFacts;
  readonly notRaised?: string | null;
}

const KEY = '00000000-0000-7000-8000-000000000000';

export async function imagineAlert(
  db: Queryable,
  input: RoutingPreviewInput,
  reach: Reach,
  atMs: number,
): Promise<Imagined> {
  const { source, slo, alert = 'down' } = input;
  if ([source, slo, input.monitor ?? input.unsaved ?? input.alert].filter(Boolean).length > 1) {
    throw badField(source ? '/source' : '/slo', 'can be combined only with routing');
  }
  if (slo !== undefined) return imagineBurn(db, slo, reach);
  if (source !== undefined) {
    if (reach.isLimited) throw reach.refusal('sources concern all teams', '/source');
    const scene = { source, ...(await loadTeams(db)), atMs };
    return { facts: inboundFacts(newWarning(reportTest(source, 'a preview'), scene)) };
  }
  const monitor = await imagineMonitor(db, input, reach);
  return {
    facts: { ...factsOf(monitor, alert), monitor },
    notRaised: whyNotRaised(monitor, alert),
  };
}

async function imagineBurn(
  db: Queryable,
  slo: NonNullable<RoutingPreviewInput['slo']>,
  reach: Reach,
): Promise<Imagined> {
  // Neither the name nor the target affects routing.
  const definition = completeSlo({ ...slo, name: KEY, target: 99 });
  const { id: key, selector, alerts } = definition;
  const claim = await admitSlo(db, reach, definition, await selectSlo(db, key));
  const members = (await selectSelectable(db)).filter((one) =>
    isSelected(one, confine(selector, claim)),
  );
  const covers = members.map(({ id }) => id);
  const monitor = commonOf(burnKey(key, 'availability'), members);
  const burning = { slo: key, sli: 'availability', severity: 'critical', settleMs: 0 } as const;
  return {
    facts: burnFacts({ ...burning, monitor, alerts, covers, about: [] }),
    notRaised: members.length === 0 ? 'This SLO matches no monitor.' : null,
  };
}

/** The monitor with the teams that it would have. Refuses the recipients that saving would refuse. */
async function imagineMonitor(
  db: Queryable,
  { monitor: id, unsaved }: RoutingPreviewInput,
  reach: Reach,
): Promise<Monitor & Claim> {
  const read = id === undefined ? null : await selectMonitor(db, id);
  const stored = id === undefined ? null : found(reach.has(read) ? read : null, `monitor ${id}`);
  if (unsaved === undefined) {
    if (stored === null) throw badField('/monitor', 'is required without unsaved');
    return withTeams(stored);
  }
  const before = stored?.definition ?? completeMonitor({ name: 'new', url: 'https://new.invalid' });
  const alerts = unsaved.alerts?.map(completeAlert) ?? null;
  const assign = await assignMonitors(db);
  const [placed] = await placeMonitors(db, reach, [
    assign(
      { ...before, ...unsaved, id: id ?? unsaved.id, alerts, enabled: true },
      stored ? withTeams(stored) : undefined,
    ),
  ]);
  if (placed === undefined || !reach.has(placed))
    throw reach.refusal('the monitor would be outside your teams', '/unsaved');
  requireOwnChannels(reach, alerts, before.alerts);
  await requireCallees(db, reach, alerts, before.alerts);
  await requireOwnEscalation(db, reach, placed);
  return placed;
}

function whyNotRaised({ enabled, policy }: Monitor, alert: Alert): string | null {
  if (!enabled) return 'This monitor is paused.';
  const isOnlyShown = alert === 'partial' && !policy.partialOpens;
  return isOnlyShown ? 'This monitor opens no incident for a partial outage.' : null;
}

function factsOf(monitor: Monitor, alert: Alert): AlertFacts {
  return alert === 'warning'
    ? warningFacts(monitor, {
        kind: 'certificate',
        alertKey: KEY,
        severity: 'warning',
        isShared: false,
      })
    : incidentFacts(monitor, { id: KEY, verdict: alert, regionsDown: [] });
}
