/** Reads the values of a PDF (ISO 32000-1, 7.2 and 7.3). It never goes back, so its time is linear. */
import { malformed } from '../errors.ts';
import type { Budget } from './budget.ts';

/** A name keeps its slash, which tells it from a keyword. A string stays bytes, with its brackets and escapes. */
export type Value = number | string | Uint8Array | Reference | Value[] | Dictionary;
export type Dictionary = Map<Value, Value>;

export class Reference {
  readonly id: number;

  constructor(id: number) {
    this.id = id;
  }
}

const MAX_NESTING = 64;
/** Of a name or a string. Nothing that is looked for is longer. */
const MAX_SPELT_BYTES = 1_024;
const SPACES = '\0\t\n\f\r ';
const DELIMITERS = `${SPACES}()<>[]{}/%`;

export const damagedPdf = () => malformed('the PDF is cut off or damaged: download it again');

/** The first bytes, one character each. */
export const spell = (bytes: Uint8Array): string =>
  String.fromCharCode(...bytes.subarray(0, MAX_SPELT_BYTES));

const fromHex = (digits: string): string => String.fromCharCode(Number.parseInt(digits, 16));

export class PdfScanner {
  readonly #bytes: Uint8Array;
  readonly #budget: Budget;
  #at = 0;

  constructor(bytes: Uint8Array, budget: Budget) {
    this.#bytes = bytes;
    this.#budget = budget;
  }

  /** The next value or keyword; null at the end. */
  next(depth = 0): Value | null {
    if (depth > MAX_NESTING) throw damagedPdf();
    const token = this.#token();
    if (token === '[') return this.#until(']', depth);
    if (token !== '<<') return token;
    const items = this.#until('>>', depth);
    const dictionary: Dictionary = new Map();
    for (let i = 0; i < items.length; i += 2)
      dictionary.set(items[i] ?? '', items[i + 1] ?? 'null');
    return dictionary;
  }

  /** The data after the keyword `stream`. A length may be a reference to a later object, so the end is searched for. */
  stream(length: Value | undefined): Uint8Array {
    if (this.#peek() === '\r') this.#at++;
    if (this.#peek() === '\n') this.#at++;
    const start = this.#at;
    const isKnown = typeof length === 'number';
    if (isKnown) this.#at += length;
    else while (this.#peek() !== '' && !this.#isAt('endstream')) this.#at++;
    const data = this.#bytes.subarray(start, this.#at);
    if (this.#token() !== 'endstream') throw damagedPdf();
    return data;
  }

  #until(closing: string, depth: number): Value[] {
    const items: Value[] = [];
    for (let item = this.next(depth + 1); item !== closing; item = this.next(depth + 1)) {
      if (item === null) throw damagedPdf();
      const id = items.at(-2);
      if (item === 'R' && typeof id === 'number') items.splice(-2, 2, new Reference(id));
      else items.push(item);
    }
    return items;
  }

  #token(): number | string | Uint8Array | null {
    this.#budget.countToken();
    this.#skipSpace();
    const [start, first] = [this.#at, this.#peek()];
    if (first === '') return null;
    if (this.#isAt('<<') || this.#isAt('>>')) this.#at += 2;
    else if (first === '(' || first === '<') return this.#string(first, first === '(' ? ')' : '>');
    else {
      this.#at++;
      if (first === '/' || !DELIMITERS.includes(first)) this.#skipTo(DELIMITERS);
    }
    const word = spell(this.#bytes.subarray(start, this.#at));
    if (/^\d{1,15}$/.test(word)) return Number(word);
    return word.replaceAll(/#([\da-f]{2})/gi, (_, digits: string) => fromHex(digits));
  }

  #string(opening: string, closing: string): Uint8Array {
    const start = this.#at++;
    for (let depth = 1; depth > 0; this.#at++) {
      const character = this.#peek();
      if (character === '') throw damagedPdf();
      if (character === '\\') this.#at++;
      else depth += Number(character === opening) - Number(character === closing);
    }
    return this.#bytes.subarray(start, this.#at);
  }

  #skipSpace(): void {
    for (let character = this.#peek(); character !== ''; character = this.#peek()) {
      if (character === '%') this.#skipTo('\r\n');
      else if (SPACES.includes(character)) this.#at++;
      else return;
    }
  }

  #skipTo(characters: string): void {
    while (this.#at < this.#bytes.length && !characters.includes(this.#peek())) this.#at++;
  }

  #isAt(word: string): boolean {
    for (let i = 0; i < word.length; i++) {
      if (this.#bytes[this.#at + i] !== word.charCodeAt(i)) return false;
    }
    return true;
  }

  /** Empty at the end. */
  #peek(): string {
    const byte = this.#bytes[this.#at];
    return byte === undefined ? '' : String.fromCharCode(byte);
  }
}

/** A text string, which is UTF-16 after a byte order mark (7.9.2.2). Good enough for a file's name. */
export function decodeString(written: Uint8Array): string {
  const inner = spell(written.subarray(1, -1));
  const text = spell(written).startsWith('<')
    ? inner.replaceAll(/\s/g, '').replaceAll(/../g, fromHex)
    : inner.replaceAll(/\\([0-7]{1,3}|.)/gs, (_, escaped: string) =>
        /^[0-7]/.test(escaped) ? String.fromCharCode(Number.parseInt(escaped, 8)) : escaped,
      );
  if (!text.startsWith('\xfe\xff')) return text;
  return text
    .slice(2)
    .replaceAll(/../gs, (pair) =>
      String.fromCharCode(pair.charCodeAt(0) * 256 + pair.charCodeAt(1)),
    );
}
