/** The pages of a document, filled from the top. Lengths are in points, on A4. */
import type { Section } from '../content.ts';
import { COLOURS } from '../report/model.ts';
import type { Block, Style, Typesetter } from './text.ts';

export const LEFT = 48;
export const WIDTH = 499;
export const RIGHT = LEFT + WIDTH;
export const BOTTOM = 790;
const TOP = 52;
const FOOTER = 804;
const GAP = 10;
/** A heading is kept with its first rows. */
const HEADING_ROOM = 84;
const GRADE_INKS = { amber: '#7a4d00', blue: '#1f4e8c', green: '#0f6e3d' } as const;

export const SMALL: Style = { size: 7.5, colour: COLOURS.soft };

export class Sheet {
  readonly pdf: PDFKit.PDFDocument;
  readonly type: Typesetter;
  y = TOP;
  /** Where the room on this page ends. */
  bottom = BOTTOM;

  constructor(pdf: PDFKit.PDFDocument, type: Typesetter) {
    this.pdf = pdf;
    this.type = type;
  }

  turn(): void {
    this.pdf.addPage();
    [this.y, this.bottom] = [TOP, BOTTOM];
  }

  fits(height: number): boolean {
    return this.y + height <= this.bottom;
  }

  /** Across pages, if it must. */
  flow(block: Block, left = LEFT): void {
    for (const line of block.lines) {
      if (!this.fits(block.lineHeight)) this.turn();
      this.type.draw({ ...block, lines: [line] }, left, this.y);
      this.y += block.lineHeight;
    }
  }

  write(text: string, style: Style): void {
    this.flow(this.type.set(text, style, WIDTH));
  }

  rule(): void {
    this.pdf.lineWidth(0.5).moveTo(LEFT, this.y).lineTo(RIGHT, this.y).stroke(COLOURS.line);
  }

  writeSection({ heading, rows }: Section, size: number, labelWidth: number): void {
    if (!this.fits(HEADING_ROOM)) this.turn();
    else this.y += 14;
    this.write(heading, { size: size + 2, colour: COLOURS.ink, weight: 'bold' });
    this.y += 2;
    this.rule();
    this.y += 5;
    for (const [label, text, grade] of rows) {
      const colour = grade === undefined ? COLOURS.ink : GRADE_INKS[grade];
      const left = this.type.set(label, { size, colour: COLOURS.soft }, labelWidth, 8);
      const right = this.type.set(text, { size, colour }, WIDTH - labelWidth - GAP);
      if (!this.fits(Math.max(left.height, Math.min(right.height, HEADING_ROOM)))) this.turn();
      const { page } = this.pdf;
      const below = this.type.draw(left, LEFT, this.y);
      this.flow(right, LEFT + labelWidth + GAP);
      this.y = Math.max(this.y, this.pdf.page === page ? below : 0) + size / 3;
    }
  }

  /** Last, when the number of pages is known. */
  writeFooters(title: string): void {
    const { count } = this.pdf.bufferedPageRange();
    for (let i = 0; i < count; i++) {
      this.pdf.switchToPage(i);
      this.type.draw(this.type.set(title, SMALL, WIDTH - 90, 1), LEFT, FOOTER);
      const number = this.type.set(`Page ${i + 1} of ${count}`, { ...SMALL, align: 'right' }, 80);
      this.type.draw(number, RIGHT - 80, FOOTER);
    }
  }
}
