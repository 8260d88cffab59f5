/**
 * Coerces scalars to their field's type: `name: 404` and `tier: 007` stay text as typed, and `port:
 * "5432"` becomes a number.
 */
import { Scalar, visit, type Document } from 'yaml';
import { pathOf, type Path } from './pointer.ts';
import { branchesOf, schemaAt, type SchemaNode } from './schema-node.ts';

export function coerceTypes(document: Document, schema: SchemaNode): void {
  visit(document, {
    Scalar(key, node, ancestors) {
      if (key === 'key' || node.value === null) return;
      const { value } = node;
      const isText = typeof value === 'string';
      if (isText && !/^-?\d+(?:\.\d+)?$/.test(value)) return;
      const wanted = typesAt(schema, pathOf([...ancestors, node]));
      const takesNumbers = wanted.has('number') || wanted.has('integer');
      if (isText && takesNumbers && !wanted.has('string')) node.value = Number(value);
      const isOther = typeof value === 'number' || typeof value === 'boolean';
      const isPlain = isOther && node.type === Scalar.PLAIN;
      if (isPlain && wanted.has('string') && !takesNumbers && !wanted.has('boolean')) {
        node.value = node.source ?? JSON.stringify(value);
      }
    },
  });
}

export function typesAt(schema: SchemaNode, path: Path): ReadonlySet<string> {
  const node = schemaAt(schema, path);
  const branches = node === undefined ? [] : branchesOf(node);
  return new Set(
    branches.flatMap(({ type, enum: values = [] }) => type ?? values.map((one) => typeof one)),
  );
}
