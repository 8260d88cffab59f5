/** Exports resources as an equivalent monitors file, with variables in place of secrets. */
import {
  MONITOR_KIND,
  RESOURCE_KINDS,
  type OwnerName,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { Document, Scalar, visit } from 'yaml';
import {
  knownKeys,
  memberOf,
  needsQuotes,
  type SchemaNode,
  API_VERSION,
} from '@trustmonitor/import/monitors-file';
import { escaped, SecretNames, type NamedSecret } from './secret-names.ts';

export interface ExportOptions {
  readonly owner: OwnerName | null;
  /** The file holds the resources of other owners, and applying it leaves them theirs. */
  readonly keepOwners?: boolean;
  /** Keeps references to stored secrets, so only the same server can apply the file. */
  readonly keepsSecrets: boolean;
}

export interface Exported {
  readonly document: Readonly<Record<string, unknown>>;
  readonly secrets: readonly NamedSecret[];
}

/** `shown`: what the API lists of each kind. Empty sections are left out, except the monitors. */
export function exportFile(
  shown: ReadonlyMap<ResourceKind, readonly unknown[]>,
  { owner, keepOwners = false, keepsSecrets }: ExportOptions,
): Exported {
  const names = new SecretNames();
  const withVariables = (monitor: { readonly id?: string }) =>
    escaped(monitor, (secret) =>
      keepsSecrets
        ? { secretRef: secret }
        : { secret: `\${${names.nameOf(monitor.id ?? '', secret)}}` },
    );
  const sections = RESOURCE_KINDS.flatMap((kind): [string, unknown][] => {
    const definitions = (shown.get(kind) ?? []).flatMap((one) => kind.exported(one) ?? []);
    const written = definitions.map((definition) => kind.written(definition));
    if (kind === MONITOR_KIND) return [[kind.section, written.map(withVariables)]];
    if (written.length === 0) return [];
    const ordered = written.map((one) => inSchemaOrder(one, kind.input));
    return [[kind.section, escaped(kind.isSingle ? ordered[0] : ordered)]];
  });
  const document = {
    apiVersion: API_VERSION,
    ...(owner === null ? {} : { owner }),
    ...(keepOwners ? { keepOwners } : {}),
    ...Object.fromEntries(sections),
  };
  return { document, secrets: names.given };
}

/** The database sorts keys by their length. A reader expects `id` first, and `from` before `until`. */
function inSchemaOrder(value: unknown, schema: SchemaNode | undefined): unknown {
  if (schema === undefined || typeof value !== 'object' || value === null) return value;
  const inner = (name: string, member: unknown) => inSchemaOrder(member, memberOf(schema, name));
  if (Array.isArray(value)) return value.map((item, i) => inner(String(i), item));
  const known = knownKeys(schema);
  const order = known === null ? [] : ['id', 'type', ...known];
  const entries = Object.entries(value).map(([name, one]) => [name, inner(name, one)] as const);
  return Object.fromEntries(entries.toSorted(([a], [b]) => order.indexOf(a) - order.indexOf(b)));
}

export function yamlOf(document: Exported['document']): string {
  const yaml = new Document(document);
  visit(yaml, {
    Scalar(_key, node) {
      if (typeof node.value === 'string' && needsQuotes(node.value))
        node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return yaml.toString({ lineWidth: 100 });
}
