/** Reads protobuf's wire format (https://protobuf.dev/programming-guides/encoding): fields by their numbers. */

/** All values of each field, in order: raw numbers, or bytes for strings and messages. */
export type Fields = ReadonlyMap<number, readonly (number | Uint8Array)[]>;

const VARINT = 0;
const FIXED_64 = 1;
const BYTES = 2;
const FIXED_32 = 5;

export class WireReader {
  readonly #view: DataView;
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** Exact up to 2^53. Like the other readers, throws `RangeError` on truncated input. */
  varint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#view.getUint8(this.#at);
      this.#at += 1;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
  }

  double(): number {
    const value = this.#view.getFloat64(this.#at, true);
    this.#at += 8;
    return value;
  }

  /** Length-prefixed. */
  message(): Uint8Array {
    const end = this.varint() + this.#at;
    if (end > this.#bytes.length) throw new RangeError('the message is cut off');
    const message = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return message;
  }

  fields(): Fields {
    const fields = new Map<number, (number | Uint8Array)[]>();
    while (!this.isAtEnd) {
      const tag = this.varint();
      const values = fields.get(tag >>> 3) ?? [];
      fields.set(tag >>> 3, values);
      values.push(this.#value(tag & 7));
    }
    return fields;
  }

  #value(type: number): number | Uint8Array {
    if (type === VARINT) return this.varint();
    if (type === FIXED_64) return this.double();
    if (type === BYTES) return this.message();
    if (type !== FIXED_32) throw new RangeError(`there is no wire type ${type}`);
    this.#at += 4;
    return this.#view.getFloat32(this.#at - 4, true);
  }
}

export const numberIn = (fields: Fields, field: number): number => {
  const value = fields.get(field)?.at(-1);
  return typeof value === 'number' ? value : 0;
};

export const messagesIn = (fields: Fields, field: number): Uint8Array[] =>
  (fields.get(field) ?? []).filter((value) => typeof value !== 'number');

/** Packed or not. */
export function numbersIn(
  fields: Fields,
  field: number,
  read: (reader: WireReader) => number,
): number[] {
  return (fields.get(field) ?? []).flatMap((value) => {
    if (typeof value === 'number') return [value];
    const reader = new WireReader(value);
    const numbers: number[] = [];
    while (!reader.isAtEnd) numbers.push(read(reader));
    return numbers;
  });
}

/** ZigZag decoding, for `sint32` and `sint64`. */
export const signed = (value: number): number => (value % 2 === 0 ? value / 2 : -(value + 1) / 2);
