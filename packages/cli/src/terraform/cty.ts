/**
 * Terraform's values in MessagePack. A dynamic one is a pair of its type and its value, and one that
 * is unknown until the apply is an extension.
 */
import { decode, encode, ExtData } from '@msgpack/msgpack';
import { isObject, mapValues } from '@trustmonitor/protocol';
import type { Value } from './messages.ts';
import type { CtyType } from './schema.ts';

/** A block as Terraform sends it: by Terraform's names, with every field. */
export type Wire = Readonly<Record<string, unknown>>;

export const UNKNOWN = new ExtData(0, Uint8Array.of(0));

export const unpack = ({ msgpack }: Value) => decode(msgpack) as Wire | null;
export const pack = (wire: Wire | null): Value => ({ msgpack: encode(wire) });

export const isUnknown = (value: unknown): boolean => value instanceof ExtData;

export function hasUnknown(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  return isUnknown(value) || Object.values(value).some(hasUnknown);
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
  if (typeof type === 'string') return type === 'number' ? Number(wire) : wire;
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
