/** Runs the router on an imagined alert. Nothing is stored or sent. */
import { NO_ALERTS, route, ruleOf, type AlertFacts } from '@trustmonitor/alerting';
import {
  completeRouting,
  formatTimestamp,
  type Monitor,
  type RoutingPreview,
  type RoutingPreviewInput,
} from '@trustmonitor/protocol';
import { loadPeople } from '../on-call/people.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { selectRoutingState } from '../messages/alerts-table.ts';
import { readRoutingConfig } from './config.ts';
import { incidentFacts, warningFacts } from '../messages/facts.ts';
import { requireRecipients } from './replace-routing.ts';

type Alert = NonNullable<RoutingPreviewInput['alert']>;

const KEY = '00000000-0000-7000-8000-000000000000';

export async function previewRouting(
  db: Queryable,
  { monitor: id, alert = 'down', routing }: RoutingPreviewInput,
  atMs: number,
): Promise<RoutingPreview> {
  const tree = routing && completeRouting(routing);
  if (routing !== undefined) await requireRecipients(db, routing);
  const { definition: monitor } = found(await selectMonitor(db, id), `monitor ${id}`);
  const notRaised = whyNotRaised(monitor, alert);
  if (notRaised !== null) return { notRaised, recipients: [] };

  // The outages of other monitors count, because this one may depend on them.
  const { alerts } = await selectRoutingState(db);
  const others = [...alerts].filter(
    ([, { facts }]) => facts.kind === 'incident' && facts.monitor?.id !== id,
  );
  const config = await readRoutingConfig(db, atMs, [id], tree);
  const news = [{ id: 0, step: 'opened', facts: factsOf(monitor, alert) } as const];
  const { state } = route({ ...NO_ALERTS, alerts: new Map(others) }, { atMs, news }, config);
  const people = await loadPeople(db);
  const recipients = (state.alerts.get(KEY)?.tracks ?? []).map((track) => {
    const { channel, afterMs, remindEveryMs, held } = track;
    const owner = people.find(({ channels }) => channels.some((one) => one.id === channel));
    return {
      channel,
      person: owner?.name ?? null,
      rule: ruleOf(track),
      afterMs,
      remindEveryMs,
      held:
        held === null || held.kind === 'escalation'
          ? null
          : {
              kind: held.kind,
              until: held.untilMs === null ? null : formatTimestamp(held.untilMs),
            },
    };
  });
  return { notRaised, recipients };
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
