/** Reads protobuf's wire format (https://protobuf.dev/programming-guides/encoding): fields by their numbers. */
import { PbfReader } from 'pbf';

/** All values of each field, in order: raw numbers, or bytes for strings and messages. */
export type Fields = ReadonlyMap<number, readonly (number | Uint8Array)[]>;

const VARINT = 0;
const FIXED_64 = 1;
const BYTES = 2;
const FIXED_32 = 5;

/** Reads values until the end. Throws `RangeError` on malformed input. */
export function readAll<T>(bytes: Uint8Array, read: (reader: PbfReader) => T): T[] {
  const reader = new PbfReader(bytes);
  const values: T[] = [];
  try {
    while (reader.pos < bytes.length) values.push(read(reader));
  } catch (cause) {
    throw new RangeError('the message is not protobuf', { cause });
  }
  // The library reads past the end without an error.
  if (reader.pos > bytes.length) throw new RangeError('the message is cut off');
  return values;
}

export function readFields(bytes: Uint8Array): Fields {
  const fields = new Map<number, (number | Uint8Array)[]>();
  readAll(bytes, (reader) => {
    const tag = reader.readVarint();
    fields.getOrInsert(tag >>> 3, []).push(readValue(reader, tag & 7));
  });
  return fields;
}

function readValue(reader: PbfReader, type: number): number | Uint8Array {
  if (type === VARINT) return reader.readVarint();
  if (type === FIXED_64) return reader.readDouble();
  if (type === BYTES) return reader.readBytes();
  if (type === FIXED_32) return reader.readFloat();
  throw new RangeError(`there is no wire type ${type}`);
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
  read: (reader: PbfReader) => number,
): number[] {
  return (fields.get(field) ?? []).flatMap((value) =>
    typeof value === 'number' ? [value] : readAll(value, read),
  );
}

/** ZigZag decoding, for `sint32` and `sint64`. */
export const signed = (value: number): number => (value % 2 === 0 ? value / 2 : -(value + 1) / 2);
