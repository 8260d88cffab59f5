/** A report's bars and its outages. What does not fit on the first page goes on below its headings on the next. */
import {
  BAR_STATES,
  COLOURS,
  LABELS,
  TONES,
  type Bar,
  type Chart,
  type Report,
} from '../report/model.ts';
import { LEFT, RIGHT, SMALL, WIDTH, type Sheet } from './sheet.ts';
import type { Style } from './text.ts';

const BODY: Style = { size: 9, colour: COLOURS.ink };
const NAME: Style = { ...BODY, weight: 'bold' };
const NAME_WIDTH = 116;
const GAP = 10;
const MOST_BAR_WIDTH = 34;

interface Column {
  readonly left: number;
  readonly width: number;
}

function writeHeading(sheet: Sheet, text: string): void {
  sheet.type.draw(sheet.type.set(text, { ...NAME, size: 11.5 }, WIDTH), LEFT, sheet.y);
}

/** Says so at the foot of the page. */
function continueOverleaf(sheet: Sheet, what: string): void {
  sheet.type.draw(sheet.type.set(`${what} on the next page.`, SMALL, WIDTH), LEFT, sheet.y + 4);
  sheet.turn();
}

const stepOf = ({ width }: Column, count: number): number =>
  Math.min(width / count, MOST_BAR_WIDTH);

function drawBars(
  { pdf }: Sheet,
  bars: readonly Bar[],
  column: Column,
  top: number,
  height: number,
): void {
  const step = stepOf(column, bars.length);
  const gap = Math.min(step / 5, 3);
  for (const [i, { state }] of bars.entries()) {
    pdf.roundedRect(
      column.left + i * step + gap / 2,
      top,
      step - gap,
      height,
      Math.min(step / 6, 2),
    );
    pdf.fill(BAR_STATES[state].colour);
  }
}

function drawTicks({ type, y }: Sheet, ticks: readonly string[], column: Column): void {
  const step = stepOf(column, ticks.length);
  for (const [i, tick] of ticks.entries())
    type.draw(
      type.set(tick, { ...SMALL, align: 'centre' }, 40),
      column.left + (i + 0.5) * step - 20,
      y,
    );
}

/** At the right, beside the heading. */
function drawLegend({ pdf, type, y }: Sheet, { legend }: Chart): void {
  const style = { ...SMALL, size: legend.length > 5 ? 6.5 : SMALL.size };
  let right = RIGHT;
  for (const { label, colour } of legend.map((state) => BAR_STATES[state]).reverse()) {
    const width = type.measure(label, style);
    type.draw(type.set(label, style, width + 2), right - width, y + 9 - style.size * 0.675);
    pdf.roundedRect(right - width - 9.5, y + 6, 6, 6, 1.2).fill(colour);
    right -= width + 18;
  }
}

export function drawChart(sheet: Sheet, chart: Chart): void {
  const [only, ...others] = chart.services;
  writeHeading(sheet, chart.heading);
  drawLegend(sheet, chart);
  sheet.y += 23;
  if (only === undefined || others.length > 0) {
    drawServices(sheet, chart);
    return;
  }
  // The figures above are those of the only service.
  const whole = { left: LEFT - 1.5, width: WIDTH + 3 };
  drawBars(sheet, only.bars, whole, sheet.y + 2, 56);
  sheet.y += 62;
  drawTicks(sheet, chart.ticks, whole);
  sheet.y += 10;
}

function drawServices(sheet: Sheet, { services, columns, ticks }: Chart): void {
  const { type } = sheet;
  const figure: Style = { ...BODY, align: 'right', isTabular: true };
  let right = RIGHT;
  const places = columns
    .map((heading, i) => {
      const widths = services.map(({ cells }) =>
        type.measure(cells[i]?.text ?? '', { ...figure, weight: 'bold' }),
      );
      return Math.max(type.measure(heading, SMALL), ...widths) + GAP + 2;
    })
    .reverse()
    .map((width): Column => ({ left: (right -= width), width }))
    .reverse();
  const days = { left: LEFT + NAME_WIDTH + 6, width: right - LEFT - NAME_WIDTH - 6 };
  const writeHead = (): void => {
    type.draw(type.set(LABELS.service, SMALL, NAME_WIDTH), LEFT, sheet.y);
    drawTicks(sheet, ticks, days);
    for (const [i, { left, width }] of places.entries())
      type.draw(type.set(columns[i] ?? '', { ...SMALL, align: 'right' }, width), left, sheet.y);
    sheet.y += 14;
    sheet.rule();
  };
  writeHead();
  const [least, bar] =
    services.length <= 5 ? [28, 16] : services.length <= 10 ? [20, 12] : [16.5, 10];
  for (const { name, bars, cells } of services) {
    const isLong = type.measure(type.spell(name), NAME) > NAME_WIDTH;
    const label = type.set(name, isLong ? { ...NAME, size: 7.5 } : NAME, NAME_WIDTH, 2);
    const height = Math.max(least, label.height + 2);
    if (!sheet.fits(height + 14)) {
      continueOverleaf(sheet, 'More services follow');
      writeHead();
    }
    const middle = sheet.y + height / 2;
    type.draw(label, LEFT, middle - label.height / 2);
    drawBars(sheet, bars, days, middle - bar / 2, bar);
    for (const [i, { text, tone }] of cells.entries()) {
      const { left = 0, width = 0 } = places[i] ?? {};
      const weight = tone === 'plain' ? 'regular' : 'bold';
      const cell = type.set(text, { ...figure, colour: TONES[tone].ink, weight }, width, 1);
      type.draw(cell, left, middle - cell.height / 2);
    }
    sheet.y += height;
    sheet.rule();
  }
}

export function drawOutages(sheet: Sheet, { outages, chart }: Report): void {
  const { type } = sheet;
  const widest = (texts: readonly string[]): number =>
    texts.reduce((most, text) => Math.max(most, type.measure(text, BODY)), 36) + GAP + 2;
  const whenWidth = widest(outages.map(({ when }) => when));
  const lastedWidth = widest(outages.map(({ lasted }) => lasted));
  const serviceWidth = chart.services.length > 1 ? 104 : 0;
  const widths = [
    whenWidth,
    serviceWidth,
    WIDTH - whenWidth - serviceWidth - lastedWidth,
    lastedWidth,
  ];
  const lefts = widths.map((_, i) => widths.slice(0, i).reduce((sum, width) => sum + width, LEFT));
  const setRow = (texts: readonly string[], style: Style, nameStyle: Style) =>
    widths.map((width, i) => {
      if (i === widths.length - 1)
        return type.set(texts[i] ?? '', { ...style, align: 'right' }, width);
      return type.set(
        width === 0 ? '' : (texts[i] ?? ''),
        i === 1 ? nameStyle : style,
        width - GAP,
        8,
      );
    });
  const writeHead = (): void => {
    writeHeading(sheet, LABELS.outages);
    sheet.y += 21;
    if (outages.length === 0) {
      sheet.write(LABELS.noOutages, { ...BODY, colour: COLOURS.soft });
      return;
    }
    setRow(LABELS.outageColumns, SMALL, SMALL).forEach((cell, i) =>
      type.draw(cell, lefts[i] ?? 0, sheet.y),
    );
    sheet.y += 14;
    sheet.rule();
  };
  // The figures have said so too, so it is worth no page of its own.
  if (outages.length === 0 && sheet.fits(34)) writeHead();
  for (const [n, { when, services, cause, remark, lasted }] of outages.entries()) {
    const cells = setRow([when, services, cause, lasted], BODY, NAME);
    const below = type.set(remark, SMALL, cells[2]?.width ?? 0);
    const causeHeight = cells[2]?.height ?? 0;
    const height = Math.max(causeHeight + below.height, ...cells.map((cell) => cell.height)) + 9;
    const isFull = !sheet.fits(height + (n === 0 ? 35 : 0) + (n === outages.length - 1 ? 0 : 14));
    if (isFull) continueOverleaf(sheet, n === 0 ? 'The outages are listed' : 'More outages follow');
    if (isFull || n === 0) writeHead();
    cells.forEach((cell, i) => type.draw(cell, lefts[i] ?? 0, sheet.y + 4.5));
    type.draw(below, lefts[2] ?? 0, sheet.y + 4.5 + causeHeight);
    sheet.y += height;
    sheet.rule();
  }
}
