/** A row of the main page: one line with a component's name, figures and state, and its bars. */
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { markup, type Markup } from '../../../platform/runtime/markup.ts';
import { barsOf } from './bars.ts';
import type { Words } from '../languages/index.ts';
import type { ResponseTimes } from '../response-times.ts';
import { isShort } from '../view/day-view.ts';
import type { ComponentView, PageView } from '../view/view.ts';
import {
  dateOf,
  fill,
  formatMilliseconds,
  formatMinutes,
  isolated,
  percent,
  fillMarkup,
} from '../view/words.ts';
import { findDetails } from '../view/rows.ts';

/** The style sheet isolates names here, as `said` does, in fewer bytes. */
export function componentItem(component: ComponentView, view: PageView): Markup {
  const { words } = view;
  const { name, isMonitored, responseTimes } = component;
  const { description = '', url } = findDetails(view.page, component.id);
  const label = url === undefined ? name : markup`<a href="${url}">${name}</a>`;
  const about =
    description === '' ? null : markup` <small class="own" dir="auto">${description}</small>`;
  const notes = listNotes(component, view).map((note) => markup` <small>${note}</small>`);
  const head = markup`<p><b>${label}</b>${about}${notes}</p>`;
  const state = stateOf(component, words);
  if (!isMonitored) return markup`<li><div>${head}${state}</div></li>`;
  const times = responseTimes === undefined ? null : timesOf(responseTimes, words);
  return markup`<li><div>${head}${times}${uptimeOf(component, words)} ${state}</div>${barsOf(component, view)}</li>`;
}

/** What a visitor needs to read the row's state and its figure rightly. */
function listNotes(component: ComponentView, view: PageView): (string | Markup)[] {
  const { words } = view;
  const { isMonitored, isDeclared, measured } = component;
  if (!isMonitored) return [words.component.unmonitored];
  const qualify = (sentence: string, ms: number | undefined): Markup[] =>
    ms === undefined
      ? []
      : [fillMarkup(sentence, { span: formatMinutes(ms, words), history: 'history.html' })];
  return [
    ...(isDeclared ? [words.incident.declared] : []),
    ...describeRegions(component, words),
    ...describeBasis(component, view),
    ...qualify(words.component.unmeasured, measured.unmeasuredMs),
    ...qualify(words.component.corrected, measured.correctedMs),
  ];
}

function describeRegions(
  { state, places = [], isUnobserved }: ComponentView,
  words: Words,
): string[] {
  if (state === 'operational' && isUnobserved) return [words.component.unobserved];
  if (state !== 'partial' || places.length === 0) return [];
  const names = places.map((place) => isolated(place)).join(', ');
  return [fill(words.incident.affects, { names })];
}

/** A figure that covers only a part of the period says which. */
function describeBasis(component: ComponentView, view: PageView): Markup[] {
  const { measured, createdAtMs } = component;
  const { words, period, atMs } = view;
  if (findFigure(component) === null || !isShort(measured, period)) return [];
  return createdAtMs > atMs - period * DAY_MS
    ? [fillMarkup(words.incident.since, { time: dateOf(createdAtMs, words) })]
    : [fillMarkup(words.component.ofData, { span: formatMinutes(measured.measuredMs, words) })];
}

export function stateOf(
  { state, isDeclared }: Pick<ComponentView, 'state' | 'isDeclared'>,
  words: Words,
): Markup {
  const isImpact = isDeclared && (state === 'degraded' || state === 'partial' || state === 'down');
  return markup`<span class="state s-${state}">${isImpact ? words.impacts[state] : words.states[state]}</span>`;
}

/** The first seconds of a monitor can be counted before its state is known. They do not make 100 %. */
const findFigure = ({ state, measured: { uptime, measuredMs } }: ComponentView): number | null =>
  state === 'unknown' && uptime === 1 && measuredMs < MINUTE_MS ? null : uptime;

function uptimeOf(component: ComponentView, words: Words): Markup {
  const uptime = findFigure(component);
  const text =
    uptime === null
      ? markup`<b>${words.component.noDataYet}</b>`
      : fillMarkup(words.component.uptime, { percent: markup`<b>${percent(uptime, words)}</b>` });
  return markup`<span class="uptime">${text}</span>`;
}

/** The line starts at zero, and breaks at hours without an answer. */
function timesOf({ medianUs, hoursUs }: ResponseTimes, words: Words): Markup {
  const top = Math.max(...hoursUs.map((us) => us ?? 0), 1);
  const path = hoursUs.map((us, i) => {
    if (us === null) return '';
    const point = `${i * 4} ${Math.round(20 - (18 * us) / top)}`;
    return (hoursUs[i - 1] ?? null) === null ? `M${point}h0` : `L${point}`;
  });
  const time = formatMilliseconds(medianUs, words);
  const line = markup`<svg viewBox="-2 0 96 22" aria-hidden="true"><path d="${path.join('')}"/></svg>`;
  // A single hour would be a stray dot.
  const hasLine = hoursUs.filter((us) => us !== null).length > 1;
  return markup`<span class="times" title="${fill(words.component.responseTime, { time })}">${hasLine ? line : null}${time}</span>`;
}
