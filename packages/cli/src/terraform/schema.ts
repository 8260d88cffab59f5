/**
 * Terraform's schemas, derived from the resources' descriptions.
 *
 * A mapping with fixed keys is a block. Scalars, and lists and maps of them, have their type. The rest
 * is dynamic and validated by the provider, because Terraform has no unions.
 */
import {
  branchesOf,
  knownKeys,
  mayBeSecret,
  memberOf,
  schemaAt,
  type SchemaNode,
} from '@trustmonitor/import/monitors-file';
import {
  PERSONAL_CHANNEL_KIND,
  PlanInput,
  RESOURCE_KINDS,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { SINGLE_BLOCK } from './messages.ts';

/** A type in the notation of Terraform's type system, cty. */
export type CtyType =
  | 'string'
  | 'number'
  | 'bool'
  | 'dynamic'
  | readonly ['list' | 'set' | 'map', CtyType]
  | readonly ['tuple', readonly CtyType[]]
  | readonly ['object', Readonly<Record<string, CtyType>>];

export interface Field {
  /** In the API. */
  readonly key: string;
  /** In Terraform. */
  readonly name: string;
  readonly schema: SchemaNode;
  readonly type: CtyType;
  /** Null for an attribute. */
  readonly block: readonly Field[] | null;
  /** `derived`: optional, and chosen by the provider otherwise. */
  readonly use: 'required' | 'optional' | 'derived' | 'output';
  readonly isSensitive: boolean;
}

export interface ResourceType {
  readonly name: string;
  readonly kind: ResourceKind;
  readonly fields: readonly Field[];
}

/** Terraform's own arguments of every resource. */
const RESERVED = [
  'connection',
  'count',
  'depends_on',
  'for_each',
  'lifecycle',
  'locals',
  'provider',
  'provisioner',
];
const SCALARS: Readonly<Record<string, CtyType>> = {
  string: 'string',
  number: 'number',
  integer: 'number',
  boolean: 'bool',
};
const OWNER: SchemaNode = { type: 'string', description: 'The owner that applied it.' };

export const snakeCase = (key: string): string =>
  key.replaceAll(/(?<=[a-z\d])[A-Z]/g, '_$&').toLowerCase();

/** The kinds whose entries the API shows and deletes by id. */
export function listResourceTypes(): ResourceType[] {
  return RESOURCE_KINDS.filter((kind) => !kind.isSingle && kind !== PERSONAL_CHANNEL_KIND).map(
    describeKind,
  );
}

function describeKind(kind: ResourceKind): ResourceType {
  // Not `kind.input`, in which a monitor holds windows. Here they are separate resources.
  const input = schemaAt(PlanInput, [kind.planKey, '0']) ?? {};
  const inputs = listFields(input, kind.sensitive).map((field): Field => {
    if (field.key === 'id' && kind.isNamed) return { ...field, use: 'derived' };
    return RESERVED.includes(field.name) ? { ...field, name: `${kind.name}_${field.name}` } : field;
  });
  const issued = (kind.issued ?? []).map((key) =>
    describeOutput(key, memberOf(kind.shown, key) ?? {}, true),
  );
  return {
    name: `trustmonitor_${kind.name}`,
    kind,
    fields: [...inputs, describeOutput('owner', OWNER, false), ...issued],
  };
}

function describeOutput(key: string, schema: SchemaNode, isSensitive: boolean): Field {
  return {
    key,
    name: snakeCase(key),
    schema,
    type: deriveType(schema),
    block: null,
    use: 'output',
    isSensitive,
  };
}

/** Of a union, the fields of all its members. */
export function listFields(parent: SchemaNode, sensitive: readonly string[] = []): Field[] {
  return (knownKeys(parent) ?? []).map((key) => {
    const schema = memberOf(parent, key) ?? {};
    const isBlock =
      !sensitive.includes(key) &&
      listForms(schema).every(({ properties }) => properties !== undefined);
    return {
      key,
      name: snakeCase(key),
      schema,
      type: deriveType(schema),
      block: isBlock ? listFields(schema) : null,
      use: listForms(parent).every(({ required }) => required?.includes(key))
        ? 'required'
        : 'optional',
      isSensitive: sensitive.includes(key) || holdsSecret(schema),
    };
  });
}

/** In Terraform, null is the same as leaving it out. */
const listForms = (schema: SchemaNode) => branchesOf(schema).filter(({ type }) => type !== 'null');

function deriveType(schema: SchemaNode): CtyType {
  const types = listForms(schema).flatMap((form): CtyType[] => {
    if (form.enum !== undefined) return form.enum.map((one) => SCALARS[typeof one] ?? 'dynamic');
    const member = form.items ?? Object.values(form.patternProperties ?? {})[0];
    if (member === undefined) return [SCALARS[form.type ?? ''] ?? 'dynamic'];
    const inner = deriveType(member);
    return [inner === 'dynamic' ? inner : [form.type === 'array' ? 'list' : 'map', inner]];
  });
  const [first = 'dynamic'] = types;
  return types.every((type) => JSON.stringify(type) === JSON.stringify(first)) ? first : 'dynamic';
}

const holdsSecret = (schema: SchemaNode): boolean =>
  mayBeSecret(schema) || listMembers(schema).some(holdsSecret);

const listMembers = (schema: SchemaNode): SchemaNode[] =>
  branchesOf(schema).flatMap(({ properties, patternProperties, items }) =>
    Object.values({ ...properties, ...patternProperties }).concat(items ?? []),
  );

/** At any depth. */
export const listKeys = (schema: SchemaNode): string[] => [
  ...(knownKeys(schema) ?? []),
  ...listMembers(schema).flatMap(listKeys),
];

/** As the message `Block`. */
export function describeBlock(fields: readonly Field[], description?: string): object {
  const attributes = fields.filter(({ block }) => block === null);
  return {
    description,
    attributes: attributes.map(({ name, type, schema, use, isSensitive }) => ({
      name,
      type: Buffer.from(JSON.stringify(type)),
      description: schema.description,
      required: use === 'required',
      optional: use === 'optional' || use === 'derived',
      computed: use === 'derived' || use === 'output',
      sensitive: isSensitive,
    })),
    blocks: fields.flatMap(({ name, block, schema }) =>
      block === null
        ? []
        : { name, nesting: SINGLE_BLOCK, block: describeBlock(block, schema.description) },
    ),
  };
}
