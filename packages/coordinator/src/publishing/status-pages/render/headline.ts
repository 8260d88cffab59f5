/** The top of the main page: one headline, and under it the timelines of what is open. */
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import { headlineOf, type Headline } from '../view/headline.ts';
import { isDeclared, type Story } from '../view/stories.ts';
import { listComponents, type PageView } from '../view/view.ts';
import { fill, fillMarkup, timeOf } from '../view/words.ts';
import {
  affected,
  declaredMark,
  joined,
  linkEvidence,
  linkTitle,
  listNames,
  nameAffected,
  spanOf,
  toneOf,
} from './items.ts';
import { renderLatestSteps } from './steps.ts';

/** More are counted instead. */
const MAX_WORKING_NAMES = 4;
const MAX_STEPS = { lead: 5, other: 2 };

/** `others` is the list of the other open incidents, which stand for the timeline where none leads. */
export function renderHeadline(headline: Headline, others: Markup | null, view: PageView): Markup {
  const { lead } = headline;
  const { words, state, isLastKnown } = view;
  // Green would say that all is well now.
  const tone = isLastKnown === true && state === 'operational' ? 'unknown' : state;
  const title = lead === null ? nameTrouble(headline, view) : linkTitle(lead, words);
  const facts = lead === null ? describeTrouble(headline, view) : describeStory(lead, view);
  const lines = [facts, describeWorking(headline, view)].flatMap((line) =>
    line === null ? [] : markup`<p>${line}</p>`,
  );
  const head = markup`<div class="headline" role="status"><h2>${title}</h2>${lines}</div>`;
  if (lead === null) return markup`<section class="card now s-${tone}">${head}${others}</section>`;
  return markup`<section class="card now s-${tone}">${head}${renderBody(lead, MAX_STEPS.lead, view)}</section>${others && markup`<div class="card">${others}</div>`}`;
}

/** An open incident that does not lead, or an announcement. Without an update, its timeline would only repeat its title. */
export function renderOpenItem(story: Story, view: PageView): Markup {
  const steps = story.timeline.some(({ kind }) => kind === 'note') ? MAX_STEPS.other : 0;
  const isDated = story.impact === 'none' && steps > 0;
  const about = isDated ? affected(story, view.words) : describeStory(story, view);
  return markup`<li class="s-${toneOf(story)}"><h3>${linkTitle(story, view.words)}</h3>${about && markup`<p>${about}</p>`}${renderBody(story, steps, view)}</li>`;
}

function renderBody(story: Story, steps: number, view: PageView): Markup {
  const { words } = view;
  const basis = isDeclared(story.source)
    ? declaredMark(words)
    : linkEvidence(story, view, words.proof.verify);
  return markup`${renderLatestSteps(story, steps, words)}${basis && markup`<p class="basis">${basis}</p>`}`;
}

const describeStory = (story: Story, view: PageView): Markup | null =>
  joined([spanOf(story, view), affected(story, view.words)]);

function nameTrouble({ troubled }: Headline, view: PageView): Markup | string {
  const { words, state } = view;
  const [only] = troubled;
  if (only === undefined || troubled.some((one) => one.isDeclared)) return headlineOf(view);
  if (state !== 'down' && state !== 'partial' && state !== 'degraded') return headlineOf(view);
  const key = ({ down: 'isDown', partial: 'isPartial', degraded: 'isDegraded' } as const)[state];
  return troubled.length === 1
    ? fillMarkup(words.incident[key], { name: said(only.name) })
    : fill(words.several[key], { count: troubled.length });
}

/** Names the rows, unless the headline or the maintenance below it does. */
function describeTrouble({ troubled, sinceMs }: Headline, { words, state }: PageView) {
  const isOnly = troubled.length === 1 && state !== 'unknown' && troubled[0]?.isDeclared === false;
  return joined([
    sinceMs === null ? null : fillMarkup(words.incident.since, { time: timeOf(sinceMs) }),
    isOnly || state === 'maintenance' ? null : nameAffected(troubled, words),
  ]);
}

function describeWorking({ working }: Headline, view: PageView): Markup | null {
  const { page } = view.words;
  if (working.length === 0) return null;
  return working.length <= MAX_WORKING_NAMES
    ? fillMarkup(page.working, { names: listNames(working) })
    : fillMarkup(page.workingCount, { count: working.length, all: listComponents(view).length });
}
