/** The first draft of a post-mortem. It holds only what is public already, so no internal note leaks. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { addOutages } from '../../history/timeline/outages.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncident } from '../../platform/store/incidents.ts';
import { requireStatusPage } from './definitions/directory.ts';
import { wordsOf, type Words } from './languages/index.ts';
import { loadIncidents } from './view/load-view.ts';
import { selectPublicIncidents } from './tables/status-pages-table.ts';
import { measureStory, declaredStory, measuredStory, type Story } from './view/stories.ts';
import { inOrder, withPhase } from './view/timeline.ts';
import { pageView } from './view/view.ts';
import { fill, formatMinutes, formatTime } from './view/words.ts';
import { selectDeclared } from './tables/declared-table.ts';

/** Throws `not_found`. */
export async function draftPostmortem(db: Queryable, id: Uuid7, nowMs: number): Promise<string> {
  const declared = await selectDeclared(db, id);
  if (declared === null) return draftOfMeasured(db, id, nowMs);
  const { page } = await requireStatusPage(db, declared.page);
  const parts = await loadIncidents(db, page, new Date(declared.resolvedAtMs ?? nowMs), nowMs);
  const view = pageView(page, { ...parts, windows: [], past: [] }, nowMs);
  const source = found(view.declared.find((one) => one.id === id) ?? null, `incident ${id}`);
  const story = declaredStory(source, view.words);
  const steps = source.measured.flatMap((one) =>
    measuredStory(one, view.words)
      .timeline.filter(({ kind }) => kind === 'record')
      .map((item) => ({ ...item, text: `${one.component.name}: ${item.text}` })),
  );
  return draftOf({ ...story, timeline: inOrder([...story.timeline, ...steps]) }, view.words, nowMs);
}

/** It may be on several pages, under several names, so the draft names no monitor. */
async function draftOfMeasured(db: Queryable, id: Uuid7, nowMs: number): Promise<string> {
  const { monitor, openedAtMs, resolvedAtMs } = found(
    await selectIncident(db, id),
    `incident ${id}`,
  );
  const all = await selectPublicIncidents(
    db,
    [monitor],
    { since: new Date(nowMs), also: [id] },
    10,
  );
  const [own = null] = await addOutages(
    db,
    all.filter((one) => one.id === id),
    nowMs,
  );
  const incident = found(own, `incident ${id}`);
  const words = wordsOf({});
  const component = { id: monitor, name: 'The service' };
  return draftOf(
    measuredStory({ ...incident, component, openedAtMs, resolvedAtMs }, words),
    words,
    nowMs,
  );
}

function draftOf(story: Story, words: Words, nowMs: number): string {
  const { title, timeline, beganAtMs } = story;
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
    `${title} (${when})`,
    `## ${heading}`,
    lines.join('\n'),
    `## ${cause}`,
    `## ${changes}`,
  ];
  return `${sections.join('\n\n')}\n`;
}
