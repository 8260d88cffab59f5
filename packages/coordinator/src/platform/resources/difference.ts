/** The difference between two states of a resource, for plans and for the audit log. */
import { isDeepStrictEqual } from 'node:util';
import type { FieldChange, ResourceKind } from '@trustmonitor/protocol';

/** One state of a resource. */
export interface View<Definition> {
  readonly definition: Definition;
  /** Values that are compared and never shown. Each hides the written field of its name. */
  readonly hidden?: Readonly<Record<string, unknown>>;
  /** What fields of these names mean, at any depth, where the written form leaves them out. */
  readonly implied?: Readonly<Record<string, unknown>>;
}

type Kind<Definition> = Pick<ResourceKind<Definition>, 'written' | 'compared'>;
type Fields = Readonly<Record<string, unknown>>;

/** Empty only if the two are the same. Null is a resource that does not exist. */
export function differenceOf<Definition>(
  kind: Kind<Definition>,
  before: View<Definition> | null,
  after: View<Definition> | null,
): FieldChange[] {
  if (isDeepStrictEqual(before, after)) return [];
  const written = (definition: Definition) =>
    kind.compared?.(definition) ?? kind.written(definition);
  const implied = before === null ? undefined : after?.implied;
  const fields = compare(before, after, written).map((change) => withImplied(change, implied));
  // What a file cannot write, such as the backoff of retries, is named as it is stored.
  return fields.length > 0 ? fields : compare(before, after, (stored) => stored as object);
}

/** The part of an audit entry's detail that has the values before and after, and the new version. */
export function auditedFields<Definition>(
  kind: Kind<Definition>,
  before: View<Definition> | null,
  after: View<Definition> | null,
): { fields: FieldChange[]; version?: object } {
  const fields = differenceOf(kind, before, after);
  if (after === null) return { fields };
  const { definition, hidden = {} } = after;
  const shown = Object.entries(definition as object).filter(([name]) => !(name in hidden));
  return { fields, version: Object.fromEntries(shown) };
}

function withImplied(change: FieldChange, implied: Fields = {}): FieldChange {
  const name = change.field.split('.').at(-1) ?? '';
  if (change.hidden === true || !Object.hasOwn(implied, name)) return change;
  const { before = implied[name], after = implied[name] } = change;
  return before === after || typeof before !== typeof after ? change : { ...change, before, after };
}

function compare<Definition>(
  before: View<Definition> | null,
  after: View<Definition> | null,
  form: (definition: Definition) => object,
): FieldChange[] {
  const hidden = new Set(Object.keys({ ...before?.hidden, ...after?.hidden }));
  const fieldsOf = (view: View<Definition> | null): Fields =>
    view === null ? {} : { ...form(view.definition), ...view.hidden, id: undefined };
  return pairs(fieldsOf(before), fieldsOf(after)).flatMap(([field, old, now]) => {
    if (!hidden.has(field)) return differences(field, old, now);
    return isDeepStrictEqual(old, now) ? [] : [{ field, hidden: true }];
  });
}

function differences(field: string, before: unknown, after: unknown): FieldChange[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!(isMapping(before) && isMapping(after)) && !areRows(before, after)) {
    return [{ field, before, after }];
  }
  return pairs(before as object, after as object).flatMap(([key, old, now]) =>
    differences(`${field}.${key}`, old, now),
  );
}

function pairs(before: object, after: object): [string, unknown, unknown][] {
  const [old, now] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  const keys = new Set([...now.keys(), ...old.keys()]);
  return [...keys].map((key) => [key, old.get(key), now.get(key)]);
}

const isMapping = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Lists of mappings, such as steps or routes, are compared by position while their length stays. */
const areRows = (before: unknown, after: unknown): boolean =>
  Array.isArray(before) &&
  Array.isArray(after) &&
  before.length === after.length &&
  before.every(isMapping) &&
  after.every(isMapping);
