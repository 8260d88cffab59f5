/** Inspects the protocol's schemas for error messages. */
import type { Path } from './pointer.ts';

/** The subset of JSON Schema that the protocol uses. */
export interface SchemaNode {
  readonly type?: string;
  readonly description?: string;
  readonly pattern?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly patternProperties?: Readonly<Record<string, SchemaNode>>;
  readonly required?: readonly string[] | undefined;
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
}

/** Null if any key is allowed, or if the schema is not an object. */
export function knownKeys(schema: SchemaNode): string[] | null {
  const objects = branchesOf(schema).filter(({ type }) => type === 'object');
  const closed = objects.flatMap(({ properties }) => Object.keys(properties ?? {}));
  const isOpen = objects.some(({ patternProperties }) => patternProperties !== undefined);
  return objects.length === 0 || isOpen ? null : [...new Set(closed)];
}

/** The schema of one member of an object or a list. */
export function memberOf(schema: SchemaNode, name: string): SchemaNode | undefined {
  const found = branchesOf(schema).flatMap((branch) => {
    const property = branch.properties?.[name] ?? Object.values(branch.patternProperties ?? {})[0];
    const member = branch.type === 'array' ? branch.items : property;
    return member === undefined ? [] : [member];
  });
  return found.length > 1 ? { anyOf: found } : found[0];
}

export function schemaAt(schema: SchemaNode, path: Path): SchemaNode | undefined {
  return path.reduce<SchemaNode | undefined>(
    (node, name) => (node === undefined ? undefined : memberOf(node, name)),
    schema,
  );
}

/** Flattens nested unions. Any other schema is a single branch. */
export function branchesOf(schema: SchemaNode): readonly SchemaNode[] {
  return schema.anyOf === undefined ? [schema] : schema.anyOf.flatMap(branchesOf);
}

/** Whether the field accepts a reference to a stored secret. */
export function mayBeSecret(schema: SchemaNode | undefined): boolean {
  if (schema === undefined) return false;
  return branchesOf(schema).some(({ properties }) => properties?.['secretRef'] !== undefined);
}
