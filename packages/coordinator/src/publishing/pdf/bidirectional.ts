/** Bidirectional text. PDFKit shapes right-to-left words, but does not reorder them (UAX #9). */
import bidiFactory, { type Bidi } from 'bidi-js';

type Pdf = PDFKit.PDFDocument;

// Its types describe an ES module, and Node.js loads its CommonJS file.
const bidi = (bidiFactory as unknown as () => Bidi)();
const WORDS = ['Hebrew', 'Arabic', 'Nko']
  .map((script) => String.raw`(?:(?=\p{L})\p{scx=${script}}\p{M}*)+`)
  .join('|');
const WORD = new RegExp(WORDS, 'u');
/** A unit of drawing: a right-to-left word or one other character. A non-joiner only ends a word. */
const PIECE = new RegExp(String.raw`${WORDS}|[^\u200C]\p{M}*`, 'gu');

/** Writes wrapped text, and leaves `pdf.y` below it. */
export function writeText(pdf: Pdf, text: string, left: number, top: number, width: number): void {
  if (!WORD.test(text)) {
    pdf.text(text, left, top, { width });
    return;
  }
  const height = pdf.currentLineHeight(true);
  let y = top;
  for (const line of text.split('\n').flatMap((paragraph) => wrap(pdf, paragraph, width))) {
    if (y + height > pdf.page.maxY()) y = pdf.addPage().y;
    let x = left;
    for (const piece of inVisualOrder(line)) {
      pdf.text(piece, x, y, { lineBreak: false });
      x += pdf.widthOfString(piece);
    }
    y += height;
  }
  pdf.y = y;
}

/** Breaks at spaces, and inside words that are longer than a line. */
function wrap(pdf: Pdf, paragraph: string, width: number): string[] {
  const widthOf = (text: string): number =>
    [...text.matchAll(PIECE)].reduce((sum, [piece]) => sum + pdf.widthOfString(piece), 0);
  const words = paragraph
    .split(/(?<= )/)
    .flatMap((word) => (widthOf(word) > width ? Array.from(word) : word));
  const lines: string[] = [];
  let line = '';
  for (const word of words) {
    if (widthOf(line + word) > width) {
      lines.push(line);
      line = '';
    }
    line += word;
  }
  return [...lines, line];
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
