/** Looks up a place of a monitor in the table of fields, or in its type's description. */
import {
  FIELD_ROWS,
  completeMonitor,
  monitorInputParser,
  usesField,
  type CheckKind,
} from '@trustmonitor/protocol';
import { attempt } from '../model/errors.ts';
import { namesIn, valueAt } from '../model/fields.ts';

/** The JSON Schema keywords that decide on an input. */
interface Schema {
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
}

export interface FieldShape {
  readonly shape: 'text' | 'number' | 'switch' | 'choice' | 'list' | 'lines';
  readonly options: readonly string[];
  /** The default; undefined if there is none. */
  readonly usual: unknown;
  /** Whether `false` may stand for the whole block. */
  readonly mayBeOff: boolean;
}

const variants = (schema: Schema): readonly Schema[] => schema.anyOf?.flatMap(variants) ?? [schema];

/** Null if monitors of this type have no such place. */
export function placeOf(kind: CheckKind, pointer: string): FieldShape | null {
  const [name = '', ...inside] = namesIn(pointer);
  const row = usesField(kind, name) ? FIELD_ROWS.find(([one]) => one === name)?.[1] : undefined;
  const top = (kind.input[name] ?? row?.schema) as Schema | undefined;
  const schemas = inside.reduce(
    (found, next) => found.flatMap(({ properties }) => properties?.[next] ?? []).flatMap(variants),
    top === undefined ? [] : variants(top),
  );
  const [first] = schemas;
  if (first === undefined) return null;
  return {
    shape: schemas.some(({ properties }) => properties?.['secret']) ? 'lines' : shapeOf(first),
    options: first.enum?.map(String) ?? [],
    usual: valueAt(name in kind.input ? defaultsOf(kind) : { [name]: row?.default }, pointer),
    mayBeOff: schemas.some((one) => one.const === false),
  };
}

function shapeOf({ type, enum: options }: Schema): FieldShape['shape'] {
  if (options !== undefined) return 'choice';
  if (type === 'array') return 'list';
  if (type === 'boolean') return 'switch';
  return type === 'integer' ? 'number' : 'text';
}

/** The type's own fields in a monitor that sets nothing but its target. */
function defaultsOf(kind: CheckKind): unknown {
  const { type, target, schemes } = kind;
  const address =
    target?.field === 'url'
      ? { url: `${schemes.at(-1) ?? 'https'}://a.example` }
      : { host: 'a.example', ...(target?.port === 'required' && { port: 1 }) };
  const own = attempt(() =>
    kind.written(completeMonitor(monitorInputParser.parse({ type, ...address })).check),
  );
  return own instanceof Error ? {} : own;
}
