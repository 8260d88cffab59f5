/**
 * A period as one small SVG. All rows end on the same day, so their bars line up. To save bytes, a document draws
 * one row of bars, and a run of equal bars is a window onto it. Bad bars stand on top, and are taller.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import { markup, type Markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import { listBars, type BarView } from '../view/day-view.ts';
import type { ComponentView, PageView } from '../view/view.ts';
import { fill, formatDay, formatMinutes, leftToRight } from '../view/words.ts';

/** Narrower than its place: the style sheet adds a stroke, whose corners stay round however the row is stretched. */
const BAR = 'h.36v16h-.36z';

/** The shapes that all bars of a document use. */
export function defineBars({ period, atMs }: PageView): Markup {
  const more = `m1 0${BAR}`.repeat(listBars(period, atMs).length - 1);
  return markup`<svg class="shapes" aria-hidden="true"><defs><path id="bar" d="M.32 11${BAR}"/><path id="bars" d="M.32 11${BAR}${more}"/></defs></svg>`;
}

interface Run extends BarView {
  readonly index: number;
  readonly length: number;
}

export function barsOf({ name, measured: { bars } }: ComponentView, view: PageView): Markup {
  const { words, period } = view;
  const sentence = period === 365 ? words.component.weekByWeek : words.component.dayByDay;
  const label = fill(sentence, { name, summary: summarise(bars, words) });
  const ground = bars.map((bar) => (isBad(bar) ? { ...bar, worst: 'operational' as const } : bar));
  const runs = [...listRuns(ground), ...listRuns(bars).filter(isBad)];
  return markup`<svg viewBox="0 0 ${bars.length} 32" preserveAspectRatio="none" role="img" aria-label="${label}">${runs.map((run) => drawRun(run, words))}</svg>`;
}

const isBad = ({ worst }: BarView): boolean => worst !== null && worst !== 'operational';

/** Merges equal bars. Those with downtime stay separate, since each has its own text. */
function listRuns(bars: readonly BarView[]): Run[] {
  const runs: Run[] = [];
  let index = 0;
  for (const [i, bar] of bars.entries()) {
    const next = bars[i + 1];
    const { worst, isImported } = bar;
    if (next?.worst === worst && worst !== 'down' && next.isImported === isImported) continue;
    runs.push({ ...bar, fromMs: (bars[index] ?? bar).fromMs, index, length: i + 1 - index });
    index = i + 1;
  }
  return runs;
}

function drawRun(run: Run, words: Words): Markup {
  const { index, length, worst, isImported } = run;
  // Good bars, which are the majority, need no class and no tooltip.
  if (worst === 'operational' && isImported !== true)
    return markup`<svg x="${index}" width="${length}"><use href="#bars"/></svg>`;
  const kind = `${isImported === true ? 'imported ' : ''}${worst ?? 'none'}`;
  const title = markup`<title>${worst === null ? '' : `${nameDays(run, words)}: `}${describeRun(run, words)}</title>`;
  return length === 1
    ? markup`<use href="#bar" x="${index}" class="${kind}">${title}</use>`
    : markup`<svg x="${index}" width="${length}">${title}<use href="#bars" class="${kind}"/></svg>`;
}

function describeRun({ worst, downMs, isImported }: Run, words: Words): string {
  const { noData, imported, importedDown, lasting } = words.component;
  if (worst === null) return noData;
  if (worst !== 'down') return isImported === true ? imported : words.states[worst];
  const values = { what: words.states.down, span: formatMinutes(downMs, words) };
  return fill(isImported === true ? importedDown : lasting, values);
}

function nameDays({ fromMs, toMs }: BarView, words: Words): string {
  const [first, last] = [formatDay(fromMs, words.timezone), formatDay(toMs - 1, words.timezone)];
  // The end leaves out what it shares with the start: `2026-03-02 – 08`.
  const shared = ['yyyy-mm-', 'yyyy-'].find(({ length }) =>
    last.startsWith(first.slice(0, length)),
  );
  return leftToRight(first === last ? first : `${first} – ${last.slice(shared?.length)}`, words);
}

/** The text alternative for screen readers. */
function summarise(bars: readonly BarView[], words: Words): string {
  const { lasting, neverDown, downOn, daysImported, daysWithoutData } = words.component;
  const bad = bars
    .filter(({ worst }) => worst === 'down')
    .map((bar) =>
      fill(lasting, { what: nameDays(bar, words), span: formatMinutes(bar.downMs, words) }),
    );
  const counted = (sentence: string, test: (bar: BarView) => boolean): string[] => {
    const ms = bars.filter(test).reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    return ms === 0 ? [] : [fill(sentence, { count: Math.round(ms / DAY_MS) })];
  };
  return [
    bad.length === 0 ? neverDown : fill(downOn, { days: bad.join(', ') }),
    ...counted(daysImported, ({ isImported }) => isImported === true),
    ...counted(daysWithoutData, ({ worst }) => worst === null),
  ].join('; ');
}
