/**
 * Terraform's values in MessagePack. A dynamic one is a pair of its type and its value, and one that
 * is unknown until the apply is an extension.
 */
import { decode, encode, ExtData } from '@msgpack/msgpack';
import type { Path } from '@trustmonitor/import/monitors-file';
import { isObject, mapValues } from '@trustmonitor/protocol';
import type { Value } from './messages.ts';
import type { CtyType } from './schema.ts';

/** A block as Terraform sends it: by Terraform's names, with every field. */
export type Wire = Readonly<Record<string, unknown>>;

export const UNKNOWN = new ExtData(0, Uint8Array.of(0));

const EXACT = { useBigInt64: true };

export const unpack = ({ msgpack }: Value) => decode(msgpack, EXACT) as Wire | null;
export const pack = (wire: Wire | null): Value => ({ msgpack: encode(wire, EXACT) });

export const isUnknown = (value: unknown): boolean => value instanceof ExtData;

export function hasUnknown(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  return isUnknown(value) || Object.values(value).some(hasUnknown);
}

/** Every value that is neither a list nor a mapping. */
export function listLeaves(value: unknown, path: Path = []): { path: Path; value: unknown }[] {
  if (typeof value !== 'object' || value === null || isUnknown(value)) return [{ path, value }];
  return Object.entries(value).flatMap(([key, member]) => listLeaves(member, [...path, key]));
}

/** The JSON of a state file. A number that a double would change stays text, as which it can travel. */
export const parseSaved = (json: string): unknown =>
  JSON.parse(
    json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
      token.startsWith('"') || String(Number(token)) === token ? token : `"${token}"`,
    ),
  );

/** A whole number that JSON would change is a `bigint`. */
function decodeNumber(wire: number | bigint | string): number | bigint {
  const number = Number(wire);
  const digits = Number.isInteger(wire) ? BigInt(wire).toString() : String(wire);
  return /^-?\d+$/.test(digits) && String(number) !== digits ? BigInt(digits) : number;
}

/** Maps the members of a list or mapping. Anything else is returned as it is. */
function mapMembers(value: unknown, map: (member: unknown, key: string) => unknown): unknown {
  if (Array.isArray(value)) return value.map((member, i) => map(member, String(i)));
  return isObject(value) ? mapValues(value, map) : value;
}

/** As plain JSON, in which unknown values stay. */
export function decodeValue(wire: unknown, type: CtyType = 'dynamic'): unknown {
  if (wire === null || isUnknown(wire)) return wire;
  if (type === 'dynamic') {
    const [actual, value] = wire as [Uint8Array, unknown];
    return decodeValue(value, JSON.parse(Buffer.from(actual).toString()) as CtyType);
  }
  if (typeof type === 'string') return type === 'number' ? decodeNumber(wire as number) : wire;
  return mapMembers(wire, (member, key) => {
    if (type[0] === 'tuple') return decodeValue(member, type[1][Number(key)]);
    return decodeValue(member, type[0] === 'object' ? type[1][key] : type[1]);
  });
}

export function encodeValue(value: unknown, type: CtyType, actual = inferType(value)): unknown {
  if (type !== 'dynamic' || actual === 'dynamic') return withDecimals(value);
  return [Buffer.from(JSON.stringify(actual)), withDecimals(value)];
}

/** Terraform's 99.9 is more precise than a double, so fractions travel as text. */
function withDecimals(value: unknown): unknown {
  return typeof value === 'number' && !Number.isSafeInteger(value)
    ? String(value)
    : mapMembers(value, withDecimals);
}

/** The type that the same value has as a literal in a configuration. */
function inferType(value: unknown): CtyType {
  if (value === null) return 'dynamic';
  if (Array.isArray(value)) return ['tuple', value.map(inferType)];
  if (isObject(value)) return ['object', mapMembers(value, inferType) as Record<string, CtyType>];
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'number' ? 'number' : 'string';
}
