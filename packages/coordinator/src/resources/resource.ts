/** What a section of a monitors file says about itself, and the difference that follows from it. */
import { isDeepStrictEqual } from 'node:util';
import type { FieldChange, ResourceChange } from '@trustmonitor/protocol';

/** A resource as a file writes it. */
export interface Written {
  readonly fields: object;
  /** Compared by name, and never shown. */
  readonly hidden?: Readonly<Record<string, unknown>>;
}

/** One resource before and after an apply; null where it does not exist. */
export interface Pair {
  readonly id: string;
  readonly before: Written | null;
  readonly after: Written | null;
}

export function changeOf(kind: string, { id, before, after }: Pair): ResourceChange {
  if (after === null) return { kind, id, action: 'delete', fields: [] };
  const fields = [
    ...differences(before?.fields ?? {}, after.fields, ''),
    ...differences(before?.hidden ?? {}, after.hidden ?? {}, '').map(({ field }) => ({
      field,
      hidden: true,
    })),
  ];
  if (before === null) return { kind, id, action: 'create', fields };
  return { kind, id, action: fields.length === 0 ? 'unchanged' : 'update', fields };
}

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Mappings are compared by key, lists as a whole. */
function differences(before: unknown, after: unknown, field: string): FieldChange[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isMapping(before) || !isMapping(after)) return [{ field, before, after }];
  const [old, now] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...now.keys(), ...old.keys()])].flatMap((key) =>
    differences(old.get(key), now.get(key), field === '' ? key : `${field}.${key}`),
  );
}
