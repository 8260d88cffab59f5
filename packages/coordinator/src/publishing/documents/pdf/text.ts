/**
 * Sets text in lines. PDFKit has one font for a text, and shapes right-to-left words but does not reorder them
 * (UAX #9), so lines are broken here, and drawn run by run.
 */
import bidiFactory, { type Bidi } from 'bidi-js';
import type { Font } from 'fontkit';
import type { Fonts, Weight } from './fonts.ts';

export interface Style {
  readonly size: number;
  readonly colour: string;
  readonly weight?: Weight;
  readonly align?: 'right' | 'centre';
  /** Digits of one width, for a column. */
  readonly isTabular?: boolean;
}

export interface Block {
  readonly lines: readonly string[];
  readonly style: Style;
  readonly width: number;
  readonly lineHeight: number;
  readonly height: number;
}

interface Run {
  readonly text: string;
  readonly font: Font;
}

// Its types describe an ES module, and Node.js loads its CommonJS file.
const bidi = (bidiFactory as unknown as () => Bidi)();
const WORDS = ['Hebrew', 'Arabic', 'Nko']
  .map((script) => String.raw`(?:(?=\p{L})\p{scx=${script}}\p{M}*)+`)
  .join('|');
const WORD = new RegExp(WORDS, 'u');
/** A unit of drawing: a right-to-left word or one other character. A non-joiner only ends a word. */
const PIECE = new RegExp(String.raw`${WORDS}|[^\u200C]\p{M}*`, 'gu');
/** After a space, but not before a per cent sign; and before each character of a script without spaces. */
const BREAK = /(?<= )(?!%)|(?=[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}])/u;
const LEADING = 1.35;
/** Of Inter. */
const CAP_HEIGHT = 0.73;

export class Typesetter {
  readonly #pdf: PDFKit.PDFDocument;
  readonly #fonts: Fonts;

  constructor(pdf: PDFKit.PDFDocument, fonts: Fonts) {
    this.#pdf = pdf;
    this.#fonts = fonts;
  }

  /** PDF/A forbids the glyph for missing characters. These, and invisible ones, are written as code points. */
  spell(text: string): string {
    return text.replace(/[^\n -~]/gu, (character, index: number) => {
      // Persian spelling needs the non-joiner.
      if (/^(?=\p{L})\p{sc=Arabic}\u200C$/u.test(text.charAt(index - 1) + character))
        return character;
      if (!/\p{C}/u.test(character) && this.#fonts.find(character, 'regular') !== null)
        return character;
      return `[U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}]`;
    });
  }

  /** Breaks inside words that are longer than a line. Text beyond `mostLines` ends in an ellipsis. */
  set(text: string, style: Style, width: number, mostLines = Infinity): Block {
    const paragraphs = text === '' ? [] : this.spell(text).split('\n');
    const all = paragraphs.flatMap((paragraph) => this.#wrap(paragraph, style, width));
    const lines = all.slice(0, mostLines);
    if (all.length > mostLines) {
      const [last] = this.#wrap(lines.pop() ?? '', style, width - style.size);
      lines.push(`${last}…`);
    }
    const lineHeight = style.size * LEADING;
    return { lines, style, width, lineHeight, height: lines.length * lineHeight };
  }

  /** On one line, in smaller type if that is needed and enough. */
  fit(text: string, style: Style, width: number, leastSize: number): Block {
    const size = (style.size * width) / (this.measure(this.spell(text), style) + 1);
    return this.set(
      text,
      { ...style, size: Math.max(leastSize, Math.min(size, style.size)) },
      width,
      1,
    );
  }

  /** Returns the block's lower edge. */
  draw({ lines, style, width, lineHeight, height }: Block, left: number, top: number): number {
    const { size, colour, align } = style;
    this.#pdf.fillColor(colour);
    for (const [i, line] of lines.entries()) {
      const room = align === undefined ? 0 : width - this.measure(line, style);
      let x = left + (align === 'centre' ? room / 2 : room);
      const y = top + (i + 0.5) * lineHeight + (CAP_HEIGHT * size) / 2;
      for (const { text, font } of this.#split(line, style)) {
        const options = { ...this.#select(font, style), lineBreak: false };
        this.#pdf.text(text, x, y, { ...options, baseline: 'alphabetic' });
        x += this.#pdf.widthOfString(text, options);
      }
    }
    return top + height;
  }

  /** Of spelled text. */
  measure(line: string, style: Style): number {
    return this.#split(line, style).reduce(
      (sum, { text, font }) => sum + this.#pdf.widthOfString(text, this.#select(font, style)),
      0,
    );
  }

  #select(font: Font, { size, isTabular }: Style): PDFKit.Mixins.TextOptions {
    // Its types lack the fonts that are already open.
    this.#pdf.font(font as unknown as Buffer, size);
    return isTabular === true ? { features: ['tnum'] } : {};
  }

  #wrap(paragraph: string, style: Style, width: number): string[] {
    const words = paragraph
      .split(BREAK)
      .flatMap((word) => (this.measure(word.trimEnd(), style) > width ? Array.from(word) : word));
    const lines: string[] = [];
    let [line, used] = ['', 0];
    for (const word of words) {
      if (line !== '' && used + this.measure(word.trimEnd(), style) > width) {
        lines.push(line.trimEnd());
        [line, used] = ['', 0];
      }
      line += word;
      used += this.measure(word, style);
    }
    return [...lines, line.trimEnd()];
  }

  /** From left to right. */
  #split(line: string, { weight = 'regular' }: Style): Run[] {
    const main = this.#fonts.bundled(weight);
    if (/^[ -~]*$/.test(line)) return [{ text: line, font: main }];
    const toRuns = (text: string): Run[] => {
      const font = this.#fonts.find(text, weight);
      if (font !== null) return [{ text, font }];
      // A letter and its mark may come from two fonts.
      return Array.from(text, (one) => ({
        text: one,
        font: this.#fonts.find(one, weight) ?? main,
      }));
    };
    if (WORD.test(line)) return inVisualOrder(line).flatMap(toRuns);
    const runs: Run[] = [];
    for (const run of (line.match(PIECE) ?? []).flatMap(toRuns)) {
      const before = runs.at(-1)?.font === run.font ? runs.pop() : undefined;
      runs.push({ text: (before?.text ?? '') + run.text, font: run.font });
    }
    return runs;
  }
}

function inVisualOrder(line: string): string[] {
  const embedding = bidi.getEmbeddingLevels(line, 'ltr');
  const pieces = new Map([...line.matchAll(PIECE)].map((match) => [match.index, match[0]]));
  return bidi.getReorderedIndices(line, embedding).flatMap((index) => {
    const piece = pieces.get(index);
    if (piece === undefined) return [];
    const isRightToLeft = (embedding.levels[index] ?? 0) % 2 === 1;
    return (isRightToLeft ? bidi.getMirroredCharacter(piece) : null) ?? piece;
  });
}
