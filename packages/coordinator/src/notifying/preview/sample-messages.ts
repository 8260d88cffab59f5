/** Writes an imagined outage and its recovery as a limited channel gets them. Nothing is stored or sent. */
import {
  MINUTE_MS,
  badField,
  isSelected,
  requireTimezone,
  targetOf,
  type ChannelSample,
  type ChannelSampleInput,
} from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredIncident } from '../../platform/store/incidents.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { Reach } from '../../platform/teams/index.ts';
import { limitedMessage } from '../delivery/limited-message.ts';
import { storedViews } from '../delivery/stored-directory.ts';
import { restateIncident } from '../../messages/announce.ts';
import { placeMonitor } from '../../messages/kinds/which-monitor.ts';
import { LocalTime } from '../../messages/local-time.ts';
import { buildStory } from '../../messages/story.ts';
import { readRoutingConfig } from '../routing/config.ts';

const LASTS_MS = 5 * MINUTE_MS;

export async function sampleMessages(
  db: Queryable,
  { only, timezone, monitor: asked }: ChannelSampleInput,
  { apiUrl, nowMs }: { readonly apiUrl: string; readonly nowMs: number },
): Promise<ChannelSample> {
  requireTimezone(timezone, '/timezone');
  const own = (await selectSelectable(db)).filter((one) => isSelected(one, only));
  const ids = own.map(({ id }) => id).toSorted();
  if (asked !== undefined && !ids.includes(asked))
    throw badField('/monitor', 'must be one of the monitors that only matches');
  const { definition } = (await selectMonitor(db, asked ?? ids[0] ?? '')) ?? {};
  if (definition === undefined) return { monitors: 0, messages: [] };
  const { id: monitor, name, check, runbook } = definition;
  const config = await readRoutingConfig(db, nowMs, [monitor]);
  const openedAtMs = nowMs - LASTS_MS;
  const summary = {
    monitorName: name,
    target: targetOf(check),
    reason: 'connection refused',
    regions: [],
    regionsDown: [],
  };
  const incident = {
    id: newRoundId(openedAtMs),
    monitor,
    kind: 'down',
    summary,
    openedAtMs,
  } as const;
  const steps: StoredIncident[] = [
    { ...incident, verdict: 'down', resolvedAtMs: null },
    { ...incident, verdict: 'up', resolvedAtMs: nowMs },
  ];
  const messages = [];
  for (const step of steps) {
    const atMs = step.resolvedAtMs ?? openedAtMs;
    const whole = placeMonitor(restateIncident(step, atMs, { apiUrl, runbook }), config);
    const seen = await limitedMessage(storedViews(db), whole, only, Reach.ALL);
    if (seen === null) continue;
    const { title, lead, facts, links } = buildStory(seen, new LocalTime(atMs, timezone));
    messages.push({ title, lead, facts: [...facts], links: [...links] });
  }
  return { monitors: own.length, messages };
}
