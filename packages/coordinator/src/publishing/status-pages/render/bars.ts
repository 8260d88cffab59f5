/**
 * Ninety days as one small SVG. All components end on the same day, so bars line up. To save bytes,
 * consecutive equal days are one rectangle, and the gaps are one shared path on top.
 */
import { markup, type Markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import { DAYS, type DayView } from '../view/day-view.ts';
import type { ComponentView } from '../view/view.ts';
import { fill, formatDay, formatMinutes } from '../view/words.ts';

/** Thin lines between the days, which all bars of a document use. */
export const GAPS: Markup = markup`<svg width="0" height="0" aria-hidden="true"><path id="gaps" d="M1 0v20${'m1-20v20'.repeat(DAYS - 2)}"/></svg>`;

/** The top of a bar, out of 20. Worse days are taller, so that colour is not the only cue. */
const TOP = { operational: 6, degraded: 4, partial: 2, down: 0, none: 16 } as const;

interface Run {
  /** Day indexes, with 0 the oldest; `to` is exclusive. */
  readonly from: number;
  readonly to: number;
  readonly worst: DayView['worst'];
  readonly downMs: number;
  readonly isImported: boolean;
}

export function barsOf({ name, days }: Pick<ComponentView, 'name' | 'days'>, words: Words): Markup {
  const label = fill(words.component.dayByDay, { name, summary: summaryOf(days, words) });
  return markup`<svg viewBox="0 0 ${DAYS} 20" preserveAspectRatio="none" role="img" aria-label="${label}">${runsOf(days).map((run) => rectangleOf(run, words))}<use href="#gaps"/></svg>`;
}

/** Merges equal days into runs. Bad days stay separate, since each has its own text. */
function runsOf(days: readonly DayView[]): Run[] {
  const runs: Run[] = [];
  for (const [i, { worst, downMs, isImported = false }] of days.entries()) {
    const last = runs.at(-1);
    const isSame = last?.worst === worst && worst !== 'down' && last.isImported === isImported;
    if (last !== undefined && isSame) runs[runs.length - 1] = { ...last, to: i + 1 };
    else runs.push({ from: i, to: i + 1, worst, downMs, isImported });
  }
  return runs;
}

function rectangleOf({ from, to, worst, downMs, isImported }: Run, words: Words): Markup {
  const top = TOP[worst ?? 'none'];
  const shape = markup`x="${from}" y="${top}" width="${to - from}" height="${20 - top}"`;
  const { component } = words;
  const span = formatMinutes(downMs, words);
  if (isImported) {
    const title =
      worst === 'operational' ? component.imported : fill(component.importedDown, { span });
    return markup`<rect class="imported ${worst ?? ''}" ${shape}><title>${title}</title></rect>`;
  }
  // Good days, which are the majority, need no tooltip.
  if (worst === 'operational') return markup`<rect ${shape}/>`;
  const what = worst === null ? component.noData : words.states[worst];
  const title = worst === 'down' ? fill(component.lasting, { what, span }) : what;
  return markup`<rect class="${worst ?? 'none'}" ${shape}><title>${title}</title></rect>`;
}

/** The text alternative for screen readers. */
function summaryOf(days: readonly DayView[], words: Words): string {
  const { lasting, neverDown, downOn, daysImported, daysWithoutData } = words.component;
  const bad = days
    .filter(({ worst }) => worst === 'down')
    .map(({ atMs, downMs }) =>
      fill(lasting, { what: formatDay(atMs), span: formatMinutes(downMs, words) }),
    );
  const counted = (sentence: string, test: (day: DayView) => boolean): string[] => {
    const count = days.filter(test).length;
    return count === 0 ? [] : [fill(sentence, { count })];
  };
  return [
    bad.length === 0 ? neverDown : fill(downOn, { days: bad.join(', ') }),
    ...counted(daysImported, ({ isImported }) => isImported === true),
    ...counted(daysWithoutData, ({ worst }) => worst === null),
  ].join('; ');
}
