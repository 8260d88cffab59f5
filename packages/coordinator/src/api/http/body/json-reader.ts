/**
 * Reads a JSON body as it arrives. Each chunk is measured before anything is parsed, so a body past a limit costs no
 * more than one at the limit. The items of a large body's lists are parsed one by one, so no step holds up the checks.
 */
import { fieldAt, JsonScanner, TrustMonitorError, type JsonListener } from '@trustmonitor/protocol';
import { limitExceeded, type ApiLimits, type LimitName } from '../rate-and-size-limits.ts';
import type { BodyRules } from './rules.ts';

/** What one call of `JSON.parse` will get. */
interface Part {
  text: string;
  bytes: number;
  values: number;
}

const newPart = (): Part => ({ text: '', bytes: 0, values: 0 });

/** The depth of an item: inside the body's map, and inside one of its lists. */
const ITEM_DEPTH = 2;

export class JsonReader implements JsonListener {
  readonly #rules: BodyRules;
  readonly #limits: ApiLimits;
  readonly #scanner: JsonScanner;
  /** The body, with each of `#lists` left empty. */
  readonly #outline = newPart();
  readonly #lists = new Map<string, unknown[]>();
  #list: { readonly items: unknown[]; readonly limit: LimitName | null } | null = null;
  /** Where the characters that are scanned belong. Null between parts. */
  #part: Part | null = null;
  #chunk = '';
  /** The offset in the chunk up to which characters have been given to their part. */
  #taken = 0;
  #values = 0;
  readonly #pointer: string;

  /** `place` says where the value is in a body of several lines. */
  constructor(rules: BodyRules, limits: ApiLimits, place = { line: 1, column: 1, pointer: '' }) {
    this.#rules = rules;
    this.#limits = limits;
    this.#pointer = place.pointer;
    this.#scanner = new JsonScanner('the body', this, place);
  }

  get values(): number {
    return this.#values;
  }

  /** Throws `input.malformed` or `input.too_large`. */
  write(chunk: string): void {
    this.#chunk = chunk;
    this.#taken = 0;
    this.#scanner.write(chunk);
    this.#switchTo(this.#part, chunk.length);
  }

  end(): unknown {
    this.write('');
    this.#scanner.end();
    const outline: unknown = JSON.parse(this.#outline.text);
    return this.#lists.size === 0
      ? outline
      : Object.assign(outline as object, Object.fromEntries(this.#lists));
  }

  onValue(offset: number, first: string): void {
    const depth = this.#scanner.path.length;
    if (depth === 0) this.#switchTo(this.#outline, offset);
    else if (depth === ITEM_DEPTH && this.#list !== null) {
      this.#require(this.#list.limit, this.#list.items.length + 1, 1);
      this.#switchTo(newPart(), offset);
    }
    const part = this.#part ?? this.#outline;
    this.#require(this.#rules.values, (this.#values += 1), depth - 1);
    this.#require(this.#rules.parts?.values ?? null, (part.values += 1), depth - 1);
    if (depth === 1) this.#beginMember(offset, first);
  }

  onValueEnd(offset: number): void {
    const [depth, list, part] = [this.#scanner.path.length, this.#list, this.#part];
    if (depth === 0) this.#switchTo(null, offset);
    else if (depth === 1 && list !== null) {
      this.#list = null;
      this.#switchTo(this.#outline, offset - 1);
    } else if (depth === ITEM_DEPTH && list !== null && part !== null) {
      this.#switchTo(null, offset);
      list.items.push(JSON.parse(part.text));
    }
  }

  /** Code that copies a map would make these names a prototype. */
  onName(): void {
    const { path } = this.#scanner;
    const name = path.at(-1);
    const isPrototype =
      name === '__proto__' || (name === 'prototype' && path.at(-2) === 'constructor');
    if (!isPrototype || this.#rules.isForeign === true) return;
    const where = this.#pointer + this.#scanner.findPointer();
    throw new TrustMonitorError(
      'input.malformed',
      ['the body has the forbidden name ', fieldAt(where)],
      {
        where,
        hint: 'Give that field another name.',
      },
    );
  }

  onLength(characters: number): void {
    this.#require(this.#rules.text, characters, this.#scanner.path.length);
  }

  #beginMember(offset: number, first: string): void {
    const [name] = this.#scanner.path;
    const limit = typeof name === 'string' ? this.#rules.parts?.lists.get(name) : undefined;
    if (typeof name !== 'string' || limit === undefined) return;
    // Of two members with one name, the later counts.
    this.#lists.delete(name);
    if (first !== '[') return;
    this.#list = { items: [], limit };
    this.#lists.set(name, this.#list.items);
    this.#switchTo(null, offset + 1);
  }

  /** Gives the characters before `offset` to the current part, and those from there on to `next`. */
  #switchTo(next: Part | null, offset: number): void {
    const part = this.#part;
    if (part !== null) {
      const text = this.#chunk.slice(this.#taken, offset);
      const depth = part === this.#outline ? 1 : ITEM_DEPTH;
      const limit = this.#rules.parts?.bytes ?? this.#rules.bytes;
      this.#require(limit, (part.bytes += Buffer.byteLength(text)), depth);
      part.text += text;
    }
    this.#part = next;
    this.#taken = offset;
  }

  /** The refusal names the place that the scan has reached, down to `depth`. */
  #require(limit: LimitName | null, count: number, depth: number): void {
    if (limit === null || count <= this.#limits[limit]) return;
    const where = this.#pointer + this.#scanner.findPointer(depth).replace(/\/$/, '');
    throw limitExceeded(limit, this.#limits, 'input.too_large', where || undefined);
  }
}
