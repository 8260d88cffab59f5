/** The first draft of a post-mortem. It holds only what is public already, so no internal note leaks. */
import { escapeMarkdown, type Uuid7 } from '@trustmonitor/protocol';
import { found } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { requireStatusPage } from './definitions/directory.ts';
import { wordsOf, type Words } from './languages/index.ts';
import { selectMembers } from './tables/groups-table.ts';
import { selectPageRules } from './tables/status-pages-table.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { hasOutages } from './view/joint.ts';
import { loadIncidents, loadOutages } from './view/load-view.ts';
import { measureStory, declaredStory, measuredStory, type Story } from './view/stories.ts';
import { withPhase } from './view/timeline.ts';
import { groupOf } from './view/incidents.ts';
import { pageView } from './view/page-view.ts';
import type { PageView } from './view/view.ts';
import { fill, formatMinutes, formatTime } from './view/words.ts';
import { selectDeclared } from './tables/declared-table.ts';

/** Throws `not_found`. */
export async function draftPostmortem(
  db: Queryable,
  id: Uuid7,
  reach: Reach,
  nowMs: number,
): Promise<string> {
  const declared = await selectDeclared(db, id);
  if (declared === null) return draftOfMeasured(db, id, reach, nowMs);
  const { page } = await requireStatusPage(db, declared.page);
  const parts = await loadIncidents(db, page, new Date(declared.resolvedAtMs ?? nowMs), nowMs);
  const view = pageView(page, { ...parts, windows: [], past: [] }, nowMs);
  const source = found(view.declared.find((one) => one.id === id) ?? null, `incident ${id}`);
  return draftOf(declaredStory(source, view.words), view.words, nowMs);
}

async function draftOfMeasured(
  db: Queryable,
  id: Uuid7,
  reach: Reach,
  nowMs: number,
): Promise<string> {
  const members = await selectMembers(db, [id]);
  const monitors = await reach.among(
    db,
    members.map(({ monitor }) => monitor),
  );
  const which = { since: new Date(nowMs), also: [id] };
  const { incidents, updates } = await loadOutages(db, [...monitors], which, nowMs);
  const group = groupOf(found(incidents.find((one) => one.id === id) ?? null, `incident ${id}`));
  const outages = incidents
    .filter((one) => one.id === id || (groupOf(one) === group && !one.isPlanned))
    .map((one) => ({
      ...one,
      notes: updates.get(group) ?? [],
      component: { id: 'service', name: 'The service' },
      openedAtMs: one.openedAt.getTime(),
      resolvedAtMs: one.resolvedAt?.getTime() ?? null,
    }));
  const all = found(hasOutages(outages) ? outages : null, `incident ${id}`);
  const since = new Date(Math.min(...all.map(({ openedAtMs }) => openedAtMs)));
  const views = await listShowing(db, members, since, nowMs);
  // Every page gets the same text, so it names only the services that all of them show by one name.
  const named = all.flatMap((one) => {
    const shown = views.map((view) => view.incidents.find(({ id: other }) => other === one.id));
    const component = shown[0]?.component;
    const isShared = shown.every((each) => each?.component.name === component?.name);
    return component !== undefined && isShared ? [{ ...one, component }] : [];
  });
  const words = wordsOf({});
  return draftOf(measuredStory(hasOutages(named) ? named : all, words), words, nowMs);
}

/** The pages that show any of these incidents. */
async function listShowing(
  db: Queryable,
  members: readonly { readonly id: string; readonly monitor: string }[],
  since: Date,
  nowMs: number,
): Promise<PageView[]> {
  const [ids, monitors] = [
    new Set(members.map(({ id }) => id)),
    members.map(({ monitor }) => monitor),
  ];
  const views: PageView[] = [];
  for (const page of await selectPageRules(db)) {
    const parts = await loadIncidents(db, page, since, nowMs, monitors);
    const view = pageView(page, { ...parts, windows: [], past: [] }, nowMs);
    if (view.incidents.some(({ id }) => ids.has(id))) views.push(view);
  }
  return views;
}

function draftOf(story: Story, words: Words, nowMs: number): string {
  const { title, timeline, beganAtMs, components } = story;
  const names = components.map(({ name }) => escapeMarkdown(name)).join(', ');
  const { summary, timeline: heading, cause, changes } = words.postmortem;
  const span = formatMinutes(measureStory(story, nowMs), words);
  const when = fill(words.incident.lasted, { time: formatTime(beganAtMs), span });
  const lines = timeline
    .filter(({ phase }) => phase !== 'postmortem')
    .map(
      (item) =>
        `- **${formatTime(Date.parse(item.at))}** ${withPhase(item, words).replaceAll('\n', '\n  ')}`,
    );
  const sections = [
    `## ${summary}`,
    `${escapeMarkdown(title)} (${when})`,
    ...(components.length > 1 ? [fill(words.incident.affects, { names })] : []),
    `## ${heading}`,
    lines.join('\n'),
    `## ${cause}`,
    `## ${changes}`,
  ];
  return `${sections.join('\n\n')}\n`;
}
