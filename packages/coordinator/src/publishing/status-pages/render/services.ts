/** The rows of the main page in their groups, under the switch between periods. */
import { PAGE_PERIODS, type PagePeriod } from '@trustmonitor/protocol';
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import { defineBars } from './bars.ts';
import { componentItem, stateOf } from './component-item.ts';
import { DAYS } from '../view/day-view.ts';
import { summaryOf } from '../view/state.ts';
import { listComponents, type GroupView, type PageView } from '../view/view.ts';
import { namePeriod, namePeriodEnds } from '../view/words.ts';

export const periodPath = (period: PagePeriod): string => `${period}-days.html`;

/** Null for a page without rows. A single group needs no frame of its own, and gives the section its name. */
export async function renderServices(view: PageView): Promise<Markup | null> {
  const { words, period } = view;
  const [from, to] = namePeriodEnds(period, words);
  const axis = markup`<p class="axis" aria-hidden="true"><span>${from}</span><span>${to}</span></p>`;
  const groups: (GroupView & { id: string; rows: Markup })[] = [];
  for (const [i, group] of view.groups.entries()) {
    const items = await mapInSlices(group.components, (one) => componentItem(one, view));
    const end = group.components.at(-1)?.isMonitored === true ? axis : null;
    const rows = markup`<ul class="components">${items}</ul>${end}`;
    if (items.length > 0) groups.push({ ...group, id: `group-${i + 1}`, rows });
  }
  const [first] = groups;
  if (first === undefined) return null;
  const isSingle = groups.length === 1 && !first.isFolded;
  const cards = isSingle
    ? markup`<div class="card" id="${first.id}">${first.rows}</div>`
    : groups.map(({ id, name, isFolded, components, rows }) => {
        const summary = summaryOf(components);
        // A folded group opens by itself when something in it is not operational.
        const isOpen = !isFolded || summary.state !== 'operational';
        return markup`<details class="card group" id="${id}"${isOpen ? markup` open` : ''}><summary><h3>${said(name)}</h3>${stateOf(summary, words)}</summary>${rows}</details>`;
      });
  return markup`<section class="services days-${period}"><header><h2>${isSingle ? said(first.name) : words.page.overview}</h2>${renderSwitch(view)}</header>${defineBars(view)}${cards}</section>`;
}

/** Other periods are read from the database, so the last known view has none. */
function renderSwitch(view: PageView): Markup | null {
  const { page, words, period: shown, isLastKnown } = view;
  if (isLastKnown === true || !listComponents(view).some((one) => one.isMonitored)) return null;
  const links = PAGE_PERIODS.map((period) => {
    const path = period === (page.days ?? DAYS) ? 'index.html' : periodPath(period);
    return markup`<a href="${path}"${period === shown ? markup` aria-current="page"` : null}>${namePeriod(period, words)}</a>`;
  });
  return markup`<nav class="periods" aria-label="${words.page.period}">${links}</nav>`;
}
