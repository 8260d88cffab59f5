/** Runs the router on an imagined alert. Nothing is stored or sent. */
import {
  NO_ALERTS,
  listNamed,
  route,
  ruleOf,
  type AlertFacts,
  type Track,
} from '@trustmonitor/alerting';
import {
  badField,
  completeAlert,
  completeMonitor,
  completeRouting,
  formatTimestamp,
  type Claim,
  type Monitor,
  type RoutingPreview,
  type RoutingPreviewInput,
} from '@trustmonitor/protocol';
import {
  OTHER_CHANNEL,
  placeMonitors,
  requireOwnChannels,
  type Reach,
} from '../../platform/teams/index.ts';
import { selectFailingChannels } from '../channels/outbox-table.ts';
import { requireCallees } from '../on-call/own-alerts.ts';
import { selectRotations } from '../on-call/rotations-table.ts';
import { isColleague, listUnreached } from '../on-call/unreached.ts';
import { requireOwnEscalation } from './escalations.ts';
import { loadPeople, type Person } from '../on-call/people.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { selectRoutingState } from '../messages/alerts-table.ts';
import { readRouting } from './config.ts';
import { incidentFacts, warningFacts } from '../messages/facts.ts';
import { requireRecipients } from './replace-routing.ts';

type Alert = NonNullable<RoutingPreviewInput['alert']>;

const KEY = '00000000-0000-7000-8000-000000000000';

export async function previewRouting(
  db: Queryable,
  input: RoutingPreviewInput,
  reach: Reach,
  atMs: number,
): Promise<RoutingPreview> {
  const { alert = 'down', routing } = input;
  if (routing !== undefined && reach.isLimited)
    throw reach.refusal('routing rules concern all teams', '/routing');
  const tree = routing && completeRouting(routing);
  if (routing !== undefined) await requireRecipients(db, routing);
  const monitor = await imagine(db, input, reach);
  const notRaised = whyNotRaised(monitor, alert);
  if (notRaised !== null) return { notRaised, recipients: [] };

  // The outages of other monitors count, because this one may depend on them.
  const { alerts } = await selectRoutingState(db);
  const others = [...alerts].filter(
    ([, { facts }]) => facts.kind === 'incident' && facts.monitor?.id !== monitor.id,
  );
  const config = (await readRouting(db, atMs, [], tree)).configAt(atMs, {
    alerts: [monitor.alerts],
  });
  const facts = { ...factsOf(monitor, alert), monitor };
  const news = [{ id: 0, step: 'opened', facts } as const];
  const { state } = route({ ...NO_ALERTS, alerts: new Map(others) }, { atMs, news }, config);
  const people = await loadPeople(db);
  const [rotations, failing] = [await selectRotations(db), await selectFailingChannels(db)];
  const scene = { people, rotations, failing, monitor, atMs, reach };
  const problems = new Set(listNamed(facts, config).flatMap((name) => listUnreached(name, scene)));
  return {
    notRaised,
    ...(problems.size > 0 && { problems: [...problems] }),
    recipients: (state.alerts.get(KEY)?.tracks ?? []).map((one) => showTrack(one, people, reach)),
  };
}

/** The monitor with the teams that it would have. Refuses the recipients that saving would refuse. */
async function imagine(
  db: Queryable,
  { monitor: id, unsaved }: RoutingPreviewInput,
  reach: Reach,
): Promise<Monitor & Claim> {
  const read = id === undefined ? null : await selectMonitor(db, id);
  const stored = id === undefined ? null : found(reach.has(read) ? read : null, `monitor ${id}`);
  if (unsaved === undefined) {
    if (stored === null) throw badField('/monitor', 'is required without unsaved');
    return { ...stored.definition, teams: stored.teams };
  }
  const before = stored?.definition ?? completeMonitor({ name: 'new', url: 'https://new.invalid' });
  const alerts = unsaved.alerts?.map(completeAlert) ?? null;
  const [placed] = await placeMonitors(db, reach, [
    { ...before, ...unsaved, id: id ?? unsaved.id, alerts, enabled: true },
  ]);
  if (placed === undefined || !reach.has(placed))
    throw reach.refusal('the monitor would be outside your teams', '/unsaved');
  requireOwnChannels(reach, alerts, before.alerts);
  await requireCallees(db, reach, alerts, before.alerts);
  await requireOwnEscalation(db, reach, placed);
  return placed;
}

function showTrack(
  track: Track,
  people: readonly Person[],
  reach: Reach,
): RoutingPreview['recipients'][number] {
  const { channel, afterMs, remindEveryMs, held } = track;
  const owner = people.find(
    (one) => isColleague(reach, one) && one.channels.some(({ id }) => id === channel),
  );
  const by = owner?.channels.find(({ id }) => id === channel)?.way;
  return {
    channel: owner !== undefined || reach.hasChannel(channel) ? channel : OTHER_CHANNEL,
    person: owner?.name ?? null,
    ...(by !== undefined && { by }),
    rule: ruleOf(track),
    afterMs,
    remindEveryMs,
    held:
      held === null || held.kind === 'escalation'
        ? null
        : { kind: held.kind, until: held.untilMs === null ? null : formatTimestamp(held.untilMs) },
  };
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
