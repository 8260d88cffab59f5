/** Draws time series with uPlot. */
import UPlot from 'uplot';
import type { ChartMark, Series } from '../model/latency.ts';
import { EXACT_TIME, SHORT_DATE, SHORT_TIME } from '../model/words.ts';
import { colourOf } from './scheme.ts';

/** Lines differ by dashes as well as colour. */
const DASHES: readonly (readonly number[])[] = [[], [8, 2], [2, 2], [10, 2, 2, 2]];
const COLOURS = ['--plot-1', '--plot-2', '--plot-3', '--plot-4', '--plot-5', '--plot-6'];

const HEIGHT = 200;
/** The style sheet's `--axis-end` is the same. */
const ALIGNED: Partial<UPlot.Options> = {
  padding: [8, 24, 0, 0],
  cursor: { drag: { x: false, y: false } },
};
const MOMENT = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });

/** Draws into `place` until the function that it returns is called. */
export function plot(place: HTMLElement, series: Series): () => void {
  const { times, lines, words, timeouts = [], top = 0, marks = [], span, latest, onPick } = series;
  const dots = timeouts.some((count) => count > 0) ? [timeouts.map((count) => count || null)] : [];
  const axis = {
    stroke: colourOf('--soft'),
    grid: { stroke: colourOf('--line'), width: 1 },
    ticks: { show: false },
    font: `11px ${getComputedStyle(place).fontFamily}`,
  };
  const shapes = marks.map(shapeOf);
  const { limits = [] } = series;
  const levels = limits.map(({ value }) => value);
  const rules = limits.map((one) => shapeOf({ kind: 'limit', words: one.words }));
  const chart = new UPlot(
    {
      width: place.clientWidth,
      height: HEIGHT,
      ...(series.isAligned && ALIGNED),
      ...(series.isStacked && {
        bands: lines.slice(1).map((_, i) => ({ series: [i + 2, i + 1] })),
      }),
      hooks: {
        draw: [
          (drawn) => placeMarks(drawn, marks, shapes),
          (drawn) => placeLimits(drawn, levels, rules),
        ],
      },
      scales: {
        x: { time: true, ...(span && { range: [...span] }) },
        y: {
          range: (_chart, low, high) => [
            Math.min(0, low, ...levels) * 1.1,
            (Math.max(high, top, ...levels) || 1) * 1.25,
          ],
        },
        // Wide enough to put any count on one line near the top.
        timeouts: { range: [-3e9, 1e8] },
      },
      axes: [
        { ...axis, size: 26, space: 80, grid: { show: false }, values: clocks },
        {
          ...axis,
          size: 60,
          values: (_chart, values) => values.map((one) => (top > 0 && one > top ? '' : words(one))),
        },
      ],
      series: [
        {
          label: 'At',
          value: (_chart, at: number | null) =>
            at === null ? (latest ?? 'Latest') : MOMENT.format(at * 1_000),
        },
        ...lines.map((line, i) => styleLine(line, i, series)),
        ...dots.map(timeoutSeries),
      ],
    },
    [[...times], ...listHeights(series), ...dots],
    place,
  );
  chart.over.prepend(...shapes, ...rules);
  if (onPick !== undefined) pickOnClick(chart, onPick);
  const observer = new ResizeObserver(() => {
    chart.setSize({ width: place.clientWidth, height: HEIGHT });
  });
  observer.observe(place);
  return () => {
    observer.disconnect();
    chart.destroy();
  };
}

function styleLine(
  { name, values, colour }: Series['lines'][number],
  i: number,
  { lines, words, isStacked = false }: Series,
): UPlot.Series {
  const stroke = colourOf(colour ?? COLOURS[i % COLOURS.length] ?? '--accent');
  return {
    label: name,
    stroke,
    spanGaps: false,
    ...(isStacked
      ? { width: 1, fill: stroke }
      : { width: 1.8, dash: [...(DASHES[i % DASHES.length] ?? [])] }),
    ...(lines.length === 1 && { fill: colourOf('--plot-wash') }),
    points: { show: false, size: 6, filter: isolated },
    // Without the pointer, the legend has the last values.
    value: (_chart: UPlot, _value: number | null, _series: number, at: number | null) => {
      const value = at === null ? values.findLast((one) => typeof one === 'number') : values[at];
      return typeof value === 'number' ? words(value) : '–';
    },
  };
}

function listHeights({ lines, isStacked = false }: Series): (number | null | undefined)[][] {
  return lines.map(({ values }, i) =>
    values.map((value, at) =>
      isStacked && typeof value === 'number'
        ? lines.slice(0, i).reduce((sum, below) => sum + (below.values[at] ?? 0), value)
        : value,
    ),
  );
}

/** A spike can be narrower than a pixel, so a click means the highest value within this distance. */
const REACH_PX = 6;

function pickOnClick(chart: UPlot, onPick: (at: number) => void): void {
  const [times, ...lines] = chart.data;
  const heightAt = (i: number): number => Math.max(...lines.map((values) => values[i] ?? 0));
  chart.over.style.cursor = 'pointer';
  chart.over.addEventListener('click', ({ clientX }) => {
    const x = clientX - chart.over.getBoundingClientRect().left;
    let best = chart.posToIdx(x);
    for (let i = chart.posToIdx(x - REACH_PX); i <= chart.posToIdx(x + REACH_PX); i += 1)
      if (heightAt(i) > heightAt(best)) best = i;
    const at = times[best];
    if (at !== undefined) onPick(at);
  });
}

function placeLimits(chart: UPlot, levels: readonly number[], rules: readonly HTMLElement[]): void {
  for (const [i, rule] of rules.entries())
    rule.style.top = `${chart.valToPos(levels[i] ?? 0, 'y')}px`;
}

function shapeOf({ kind, words }: { readonly kind: string; readonly words: string }): HTMLElement {
  const shape = document.createElement('div');
  shape.className = `chart-mark ${kind}`;
  shape.title = words;
  shape.appendChild(document.createElement('span')).textContent = words;
  return shape;
}

/** A label stands beside its mark, and is left out where it would cover a later or more important one. */
function placeMarks(
  chart: UPlot,
  marks: readonly ChartMark[],
  shapes: readonly HTMLElement[],
): void {
  const width = chart.over.clientWidth;
  const x = (at: number): number => Math.max(0, Math.min(width, chart.valToPos(at, 'x')));
  const taken: DOMRect[] = [];
  for (const [i, { from, to }] of [...marks.entries()].toSorted(
    ([, a], [, b]) => Number(a.isMinor === true) - Number(b.isMinor === true) || b.from - a.from,
  )) {
    const shape = shapes[i];
    const label = shape?.firstElementChild;
    if (shape === undefined || !(label instanceof HTMLElement)) continue;
    shape.style.left = `${x(from)}px`;
    shape.style.width = `${x(to) - x(from)}px`;
    label.hidden = false;
    label.className = x(from) > label.offsetWidth ? 'before' : 'after';
    const box = label.getBoundingClientRect();
    label.hidden = taken.some(
      ({ top, left, right }) => top === box.top && left < box.right && right > box.left,
    );
    if (!label.hidden) taken.push(box);
  }
}

/** A value without neighbours has no line, so it gets a point. */
function isolated({ data }: UPlot, series: number): number[] {
  const own = [...(data[series] ?? [])].flatMap((value, at) =>
    value === undefined ? [] : { value, at },
  );
  const isGap = (i: number): boolean => (own[i]?.value ?? null) === null;
  return own.flatMap(({ at }, i) => (!isGap(i) && isGap(i - 1) && isGap(i + 1) ? [at] : []));
}

function timeoutSeries(): UPlot.Series {
  const colour = colourOf('--down');
  return {
    label: 'timeouts',
    scale: 'timeouts',
    stroke: colour,
    paths: () => null,
    points: { show: true, size: 6, fill: colour },
    value: (_chart, count: number | null) => count ?? '–',
  };
}

/** Tick labels of the time axis: times, with dates at midnight or if the ticks are days apart. */
function clocks(_chart: UPlot, seconds: readonly number[]): string[] {
  const [first = 0, second = 0] = seconds;
  return seconds.map((at) => {
    const date = new Date(at * 1_000);
    const isDay = second - first >= 86_400 || date.getHours() + date.getMinutes() === 0;
    if (second - first < 60) return EXACT_TIME.format(date);
    return (isDay ? SHORT_DATE : SHORT_TIME).format(date);
  });
}
