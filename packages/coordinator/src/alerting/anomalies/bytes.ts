/** Writes values one after another, and reads them back in the same order. The bytes never leave the process. */

/** Whole numbers below this take one byte for each seven bits; all others follow the tag `FLOAT` in eight. */
const MAX_WHOLE = 2 ** 52;
const FLOAT = 0;
const MORE = 0x80;
/** Most numbers are flags and lengths within these bits. */
const SMALL = 0x3f;

export class Bytes {
  #buffer = new Uint8Array(4_096);
  #view = new DataView(this.#buffer.buffer);
  #at = 0;

  /** Rewinds, either to write or to read `stored`. */
  reset(stored?: ArrayBuffer): this {
    this.#at = 0;
    if (stored === undefined) return this;
    this.#reserve(stored.byteLength);
    this.#buffer.set(new Uint8Array(stored));
    return this;
  }

  /** Valid until the next `reset`. */
  get written(): Uint8Array {
    return this.#buffer.subarray(0, this.#at);
  }

  putNumber(value: number): this {
    this.#reserve(9);
    if ((value & SMALL) === value) this.#buffer[this.#at++] = value + 1;
    else this.#putLarge(value);
    return this;
  }

  #putLarge(value: number): void {
    if (!Number.isInteger(value) || value < 0 || value >= MAX_WHOLE) {
      this.#buffer[this.#at] = FLOAT;
      this.#view.setFloat64(this.#at + 1, value, true);
      this.#at += 9;
      return;
    }
    let rest = value + 1;
    for (; rest >= MORE; rest = Math.floor(rest / MORE)) this.#buffer[this.#at++] = rest | MORE;
    this.#buffer[this.#at++] = rest;
  }

  number(): number {
    if (this.#buffer[this.#at] === FLOAT) {
      this.#at += 9;
      return this.#view.getFloat64(this.#at - 8, true);
    }
    for (let value = -1, scale = 1; ; scale *= MORE) {
      const byte = this.#buffer[this.#at++] ?? 0;
      value += (byte & ~MORE) * scale;
      if (byte < MORE) return value;
    }
  }

  putFlag(value: boolean): this {
    return this.putNumber(Number(value));
  }

  flag(): boolean {
    return this.number() === 1;
  }

  /** Writes UTF-16 code units, because truncated text may end in half a surrogate pair. */
  putText(value: string): this {
    this.putNumber(value.length);
    for (let i = 0; i < value.length; i += 1) this.putNumber(value.charCodeAt(i));
    return this;
  }

  text(): string {
    let text = '';
    for (let left = this.number(); left > 0; left -= 1) text += String.fromCharCode(this.number());
    return text;
  }

  putList<T>(items: readonly T[], put: (bytes: Bytes, item: T) => void): this {
    this.putNumber(items.length);
    for (const item of items) put(this, item);
    return this;
  }

  list<T>(read: (bytes: Bytes) => T): T[] {
    const items: T[] = [];
    for (let left = this.number(); left > 0; left -= 1) items.push(read(this));
    return items;
  }

  putOptional<T>(value: T | null, put: (bytes: Bytes, value: T) => void): this {
    this.putFlag(value !== null);
    if (value !== null) put(this, value);
    return this;
  }

  optional<T>(read: (bytes: Bytes) => T): T | null {
    return this.flag() ? read(this) : null;
  }

  #reserve(bytes: number): void {
    const needed = this.#at + bytes;
    if (needed <= this.#buffer.length) return;
    const larger = new Uint8Array(2 * needed);
    larger.set(this.#buffer);
    this.#buffer = larger;
    this.#view = new DataView(larger.buffer);
  }
}
