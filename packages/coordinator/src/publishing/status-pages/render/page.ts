/** The main page: current status, each component over a period, and the last two weeks. */
import { DAY_MS } from '@trustmonitor/protocol';
import { bytesOf, firstWithin, markup, type Markup } from '../../../platform/runtime/markup.ts';
import { MAX_BYTES, document } from './document.ts';
import { renderHeadline, renderOpenItem } from './headline.ts';
import { incidentItem, plannedItem } from './items.ts';
import { renderServices } from './services.ts';
import { composeHeadline, type Headline } from '../view/headline.ts';
import { isDeclared, storiesOf } from '../view/stories.ts';
import { isHiddenBlip } from '../view/blips.ts';
import type { PageView } from '../view/view.ts';
import { fill } from '../view/words.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';

const RECENT_MS = 14 * DAY_MS;
/** The minimum for all lists together, however large the components are. */
const MIN_LIST_BYTES = 8_000;
/** Reserved for headings and "more" links. */
const SECTION_BYTES = 1_000;

type Lists = Readonly<Record<'ongoing' | 'announcements' | 'planned' | 'past', readonly Markup[]>>;

/** Lists that are too long for one page are cut; the history has all of them. */
export async function indexPage(view: PageView): Promise<string> {
  const headline = composeHeadline(view);
  const all = await listItems(view, headline);
  const services = await renderServices(view);
  const bare = indexWith(view, { headline, services: null, all }, 0);
  const left =
    MAX_BYTES - SECTION_BYTES - (services ? bytesOf(services) : 0) - Buffer.byteLength(bare);
  const lists = Object.values(all).filter(({ length }) => length > 0).length;
  const bytesPerList = Math.max(left, MIN_LIST_BYTES) / Math.max(lists, 1);
  return indexWith(view, { headline, services, all }, bytesPerList);
}

async function listItems(view: PageView, { others }: Headline): Promise<Lists> {
  const stories = storiesOf(view);
  const series = Map.groupBy(
    view.maintenance,
    ({ id, stage, reason }) => `${id} ${stage} ${reason}`,
  );
  const announcements = stories.filter((one) => one.resolvedAtMs === null && one.impact === 'none');
  const past = stories.filter(
    ({ resolvedAtMs, source, outages }) =>
      (resolvedAtMs ?? 0) > view.atMs - RECENT_MS &&
      (isDeclared(source) || !outages.every((one) => isHiddenBlip(view.page, one))),
  );
  return {
    ongoing: await mapInSlices(others, (story) => renderOpenItem(story, view)),
    announcements: await mapInSlices(announcements, (story) => renderOpenItem(story, view)),
    planned: [...series.values()].flatMap(([next, ...later]) =>
      next === undefined ? [] : plannedItem(next, view.words, later),
    ),
    past: await mapInSlices(past, (story) => incidentItem(story, view)),
  };
}

interface Parts {
  readonly headline: Headline;
  readonly services: Markup | null;
  readonly all: Lists;
}

function indexWith(
  view: PageView,
  { headline, services, all }: Parts,
  bytesPerList: number,
): string {
  const { title, description } = view.page;
  const words = view.words.page;
  const listOf = (kind: keyof Lists, look: string): Markup | null => {
    if (all[kind].length === 0) return null;
    const shown = bytesPerList === 0 ? [] : firstWithin(all[kind], bytesPerList);
    const count = all[kind].length - shown.length;
    const more = count === 0 ? null : markup`<p class="more">${fill(words.more, { count })}</p>`;
    return markup`<ul class="${look}">${shown}</ul>${more}`;
  };
  const cards = [listOf('announcements', 'ongoing'), listOf('planned', 'planned')].flatMap((list) =>
    list === null ? [] : markup`<div class="card">${list}</div>`,
  );
  const past = listOf('past', 'incidents') ?? markup`<p class="empty">${words.noneRecent}</p>`;
  return document(view, title, '', [
    markup`${description === undefined ? null : markup`<p class="own intro" dir="auto">${description}</p>`}`,
    renderHeadline(headline, listOf('ongoing', 'ongoing'), view),
    ...cards,
    markup`${services}<section><header><h2>${words.past}</h2><a href="history.html">${words.fullHistory}</a></header><div class="card">${past}</div></section>`,
  ]);
}
