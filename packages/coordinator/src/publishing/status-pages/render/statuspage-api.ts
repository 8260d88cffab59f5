/**
 * The page in the JSON format of Atlassian Statuspage's `/api/v2`, following its public
 * documentation. That format has no unknown state, so unknown is reported as `degraded_performance`,
 * never as operational, and marked by a field of our own.
 */
import { formatTimestamp } from '@trustmonitor/protocol';
import { changedAt, isDeclared, statusOf, storiesOf, type Story } from '../view/stories.ts';
import { summaryOf, type State } from '../view/state.ts';
import type { ComponentView, MaintenanceView, Named, PageView } from '../view/view.ts';
import { headlineOf } from '../view/headline.ts';
import { fill } from '../view/words.ts';
import { findDetails, publicIdOf } from '../view/rows.ts';

const COMPONENT_STATUS = {
  operational: 'operational',
  degraded: 'degraded_performance',
  partial: 'partial_outage',
  down: 'major_outage',
  maintenance: 'under_maintenance',
  unknown: 'degraded_performance',
} as const satisfies Record<State, string>;

const INDICATOR = {
  operational: 'none',
  degraded: 'minor',
  partial: 'major',
  down: 'critical',
  maintenance: 'maintenance',
  unknown: 'minor',
} as const satisfies Record<State, string>;

type Make = (view: PageView, base: string) => object;

/** The fields of each file below `api/v2/`, besides `page`. `base` is the URL of the page's folder. */
export const STATUSPAGE_FILES: Readonly<Record<string, Make>> = {
  'status.json': (view) => ({ status: indicatorOf(view) }),
  'components.json': (view) => ({ components: componentsOf(view) }),
  'incidents.json': (view, base) => ({ incidents: incidentsOf(view, base) }),
  'incidents/unresolved.json': (view, base) => ({ incidents: unresolvedOf(view, base) }),
  'scheduled-maintenances.json': (view, base) => scheduledOf(view, base, () => true),
  'scheduled-maintenances/upcoming.json': (view, base) =>
    scheduledOf(view, base, ({ stage }) => stage === 'scheduled'),
  'scheduled-maintenances/active.json': (view, base) =>
    scheduledOf(view, base, ({ stage }) => stage === 'in_progress'),
  'summary.json': (view, base) => ({
    status: indicatorOf(view),
    components: componentsOf(view),
    incidents: unresolvedOf(view, base),
    ...scheduledOf(view, base, ({ stage }) => stage !== 'completed'),
  }),
};

function indicatorOf(view: PageView): object {
  if (view.isLastKnown === true) {
    return {
      indicator: INDICATOR[view.state === 'operational' ? 'unknown' : view.state],
      description: fill(view.words.page.lastKnown, { time: formatTimestamp(view.atMs) }),
      unknown: true,
    };
  }
  return {
    indicator: INDICATOR[view.state],
    description: headlineOf(view),
    ...markUnknown(view.state),
  };
}

const markUnknown = (state: State) => (state === 'unknown' ? { unknown: true } : {});

function incidentsOf(view: PageView, base: string): object[] {
  return storiesOf(view).map((story) => incidentOf(story, view, base));
}

function unresolvedOf(view: PageView, base: string): object[] {
  const open = storiesOf(view).filter(({ resolvedAtMs }) => resolvedAtMs === null);
  return open.map((story) => incidentOf(story, view, base));
}

function scheduledOf(view: PageView, base: string, test: (one: MaintenanceView) => boolean) {
  const windows = [...view.maintenance, ...view.past].filter(test);
  return { scheduled_maintenances: windows.map((one) => maintenanceOf(one, view, base)) };
}

export function pageOf({ page, atMs, isLastKnown }: PageView, base: string): object {
  const { id, title: name } = page;
  return {
    id,
    name,
    url: base,
    time_zone: page.timezone ?? 'Etc/UTC',
    updated_at: formatTimestamp(atMs),
    ...(isLastKnown && { stale: true }),
  };
}

type Shown = Pick<ComponentView, 'id' | 'publicId' | 'name' | 'state' | 'createdAtMs'>;

/** A group is a component with members. Typed clients reject a component that lacks a field. */
function componentsOf(view: PageView) {
  let position = 0;
  const componentOf = ({ name, state, createdAtMs, ...ids }: Shown, groupId: string | null) => ({
    id: publicIdOf(ids),
    name,
    status: COMPONENT_STATUS[state],
    ...markUnknown(state),
    created_at: formatTimestamp(createdAtMs),
    updated_at: formatTimestamp(view.atMs),
    position: (position += 1),
    description: findDetails(view.page, ids.id).description ?? null,
    showcase: false,
    start_date: formatTimestamp(createdAtMs).slice(0, 10),
    group_id: groupId,
    page_id: view.page.id,
    group: groupId === null,
    only_show_if_degraded: false,
  });
  return view.groups.flatMap(({ name, components }, i) => {
    const id = `group-${i + 1}`;
    // An empty group has nothing to warn of.
    const state = components.length === 0 ? 'operational' : summaryOf(components).state;
    const createdAtMs = Math.min(view.atMs, ...components.map((one) => one.createdAtMs));
    const group = {
      ...componentOf({ id, name, state, createdAtMs }, null),
      components: components.map(publicIdOf),
    };
    return [group, ...components.map((component) => componentOf(component, id))];
  });
}

type Member = ReturnType<typeof componentsOf>[number];

/** By id. Each of 500 incidents would otherwise format every component of a large page. */
const members = new WeakMap<PageView, ReadonlyMap<string, Member>>();

/** The components that an incident or maintenance affects, in the order of the page. */
function membersOf(view: PageView, affected: readonly Named[]): Member[] {
  const all =
    members.get(view) ??
    new Map(componentsOf(view).flatMap((one) => (one.group ? [] : [[one.id, one]])));
  members.set(view, all);
  return affected
    .flatMap((one) => all.get(publicIdOf(one)) ?? [])
    .sort((a, b) => a.position - b.position);
}

function incidentOf(story: Story, view: PageView, base: string): object {
  const { id, impact, timeline, openedAtMs, beganAtMs, endedAtMs } = story;
  const updates = timeline.map(({ id: update, at, text, phase, edits }, i) => ({
    id: update,
    incident_id: id,
    status: phase === 'postmortem' ? phase : statusOf(story, i + 1),
    body: text,
    ...updateTimes(at),
    updated_at: edits.at(-1)?.at ?? at,
  }));
  return {
    id,
    name: story.title,
    status: statusOf(story),
    impact: impact === 'none' ? impact : INDICATOR[impact],
    // Not in Statuspage's format.
    declared: isDeclared(story.source),
    created_at: formatTimestamp(openedAtMs),
    started_at: formatTimestamp(beganAtMs),
    updated_at: changedAt(story),
    monitoring_at: timeline.find(({ phase }) => phase === 'monitoring')?.at ?? null,
    resolved_at: endedAtMs === null ? null : formatTimestamp(endedAtMs),
    shortlink: `${base}incidents/${id}.html`,
    page_id: view.page.id,
    incident_updates: updates.toReversed(),
    components: membersOf(view, story.components),
  };
}

/** Its updates are the announcement, the start and the end, newest first. */
function maintenanceOf(one: MaintenanceView, view: PageView, base: string): object {
  const { fromMs, untilMs, reason, stage, announcedAtMs, components } = one;
  const id = `${one.id}-${fromMs}`;
  const updates = [
    { status: 'scheduled', atMs: announcedAtMs, body: reason },
    { status: 'in_progress', atMs: fromMs, body: view.words.maintenance.in_progress },
    { status: 'completed', atMs: untilMs, body: view.words.maintenance.completed },
  ].slice(0, ['scheduled', 'in_progress', 'completed'].indexOf(stage) + 1);
  return {
    id,
    name: reason,
    status: stage,
    impact: 'maintenance',
    created_at: formatTimestamp(announcedAtMs),
    updated_at: formatTimestamp(updates.at(-1)?.atMs ?? announcedAtMs),
    monitoring_at: null,
    resolved_at: stage === 'completed' ? formatTimestamp(untilMs) : null,
    shortlink: base,
    page_id: view.page.id,
    scheduled_for: formatTimestamp(fromMs),
    scheduled_until: formatTimestamp(untilMs),
    incident_updates: updates.toReversed().map(({ status, atMs, body }) => ({
      id: `${id}-${status}`,
      incident_id: id,
      status,
      body,
      ...updateTimes(formatTimestamp(atMs)),
    })),
    components: membersOf(view, components),
  };
}

/** The fields that all updates share. */
function updateTimes(at: string): object {
  return {
    created_at: at,
    updated_at: at,
    display_at: at,
    affected_components: null,
    deliver_notifications: false,
  };
}
