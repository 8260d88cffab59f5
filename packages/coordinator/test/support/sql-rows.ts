/** Holds the type of a statement's rows against the columns that PostgreSQL describes, without running the statement. */
import type pg from 'pg';
import ts from 'typescript';
import { parse } from './sql-statements.ts';

/** What JavaScript gets, such as `number` or `string[]`. */
type Kind = string;

export interface Field {
  readonly name: string;
  readonly isOptional: boolean;
  /** Null if it accepts anything. */
  readonly kinds: readonly Kind[] | null;
}

/** How the driver reads PostgreSQL's types. It leaves others as text, among them `int8` and `numeric`. */
const DRIVER_KINDS: Readonly<Record<string, Kind>> = {
  bool: 'boolean',
  bytea: 'Buffer',
  date: 'Date',
  float4: 'number',
  float8: 'number',
  int2: 'number',
  int4: 'number',
  interval: 'object',
  json: 'json',
  jsonb: 'json',
  oid: 'number',
  timestamp: 'Date',
  timestamptz: 'Date',
};

/** The name of an array's type is `_` and that of its elements. */
const toKind = (type: string): Kind =>
  type.startsWith('_') ? `${toKind(type.slice(1))}[]` : (DRIVER_KINDS[type] ?? 'string');

/** Returns a function that gives the fields of any of these types. */
export function openRowTypes(rows: readonly ts.TypeNode[]): (row: ts.TypeNode) => Field[] {
  const options: ts.CompilerOptions = {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    types: ['node'],
  };
  const files = new Set(rows.map((row) => row.getSourceFile().fileName));
  const host = { ...ts.createCompilerHost(options), getSourceFile: parse };
  const checker = ts.createProgram([...files], options, host).getTypeChecker();

  function listKinds(type: ts.Type): Kind[] {
    if (type.isUnion() || type.isIntersection()) return type.types.flatMap(listKinds);
    if (type.flags & ts.TypeFlags.StringLike) return ['string'];
    if (type.flags & ts.TypeFlags.NumberLike) return ['number'];
    if (type.flags & ts.TypeFlags.BooleanLike) return ['boolean'];
    const element = checker.isArrayLikeType(type) && type.getNumberIndexType();
    if (element) return listKinds(element).map((kind) => `${kind}[]`);
    const name = type.getSymbol()?.name;
    if (name === 'Buffer' || name === 'Uint8Array') return ['Buffer'];
    return [name === 'Date' ? name : 'object'];
  }

  return (row) =>
    checker.getPropertiesOfType(checker.getTypeFromTypeNode(row)).map((field) => {
      const type = checker.getTypeOfSymbol(field);
      return {
        name: field.name,
        isOptional: (field.flags & ts.SymbolFlags.Optional) !== 0,
        kinds: type.flags & ts.TypeFlags.Unknown ? null : listKinds(type.getNonNullableType()),
      };
    });
}

/** Returns a function that gives the type of each of a statement's columns, by its name. */
export async function openDescriber(client: pg.Client) {
  const { rows } = await client.query<{ oid: number; typname: string }>(
    'select oid, typname from pg_type',
  );
  const types = new Map(rows.map(({ oid, typname }) => [oid, typname]));
  return (text: string): Promise<Map<string, string>> => {
    const { promise, resolve, reject } = Promise.withResolvers<Map<string, string>>();
    const columns = new Map<string, string>();
    client.query({
      submit(connection: pg.Connection) {
        connection.parse({ name: '', text, types: [] }, true);
        connection.describe({ type: 'S', name: '' }, true);
        connection.sync();
      },
      handleRowDescription({ fields }: { fields: readonly pg.FieldDef[] }) {
        for (const { name, dataTypeID } of fields) columns.set(name, types.get(dataTypeID)!);
      },
      handleError: reject,
      handleReadyForQuery: () => resolve(columns),
    });
    return promise;
  };
}

/** PostgreSQL describes neither nulls nor the contents of JSON. A column that the row leaves out misleads no reader. */
export function listMismatches(
  fields: readonly Field[],
  columns: ReadonlyMap<string, string>,
): string[] {
  return fields.flatMap(({ name, isOptional, kinds }) => {
    const type = columns.get(name);
    if (type === undefined) return isOptional ? [] : `${name} is not selected`;
    const kind = toKind(type);
    if (kinds === null || kind.startsWith('json') || kinds.includes(kind)) return [];
    return `${name} is ${type}, which arrives as ${kind}`;
  });
}
