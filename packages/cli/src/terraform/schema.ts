/**
 * Terraform's schemas, derived from the resources' descriptions.
 *
 * A mapping with fixed keys is a block. Scalars, and lists and maps of them, have their type. The rest
 * is dynamic and validated by the provider, because Terraform has no unions.
 *
 * No schema uses nested attribute types, because Terraform silently drops a misspelt key in them.
 */
import {
  branchesOf,
  knownKeys,
  mayBeSecret,
  memberOf,
  type SchemaNode,
} from '@trustmonitor/import/monitors-file';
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
  /** The visible twin of a sensitive attribute with the same key: see `secrets.ts`. */
  readonly isPlain?: true;
}

const SCALARS: Readonly<Record<string, CtyType>> = {
  string: 'string',
  number: 'number',
  integer: 'number',
  boolean: 'bool',
};
/** They may be a secret as a whole, and mostly are none. */
const TEXTS = ['body', 'send'];

export const snakeCase = (key: string): string =>
  key.replaceAll(/(?<=[a-z\d])[A-Z]/g, '_$&').toLowerCase();

export function describeOutput(key: string, schema: SchemaNode): Field {
  return {
    key,
    name: snakeCase(key),
    schema,
    type: deriveType(schema),
    block: null,
    use: 'output',
    isSensitive: false,
  };
}

/** Of a union, the fields of all its members. */
export function listFields(parent: SchemaNode, sensitive: readonly string[] = []): Field[] {
  return (knownKeys(parent) ?? []).flatMap((key) => {
    const schema = memberOf(parent, key) ?? {};
    const isBlock =
      !sensitive.includes(key) &&
      listForms(schema).every(({ properties }) => properties !== undefined);
    const isRequired = listForms(parent).every(({ required }) => required?.includes(key));
    const isSensitive = !isBlock && (sensitive.includes(key) || holdsSecret(schema));
    const field: Field = {
      key,
      name: snakeCase(key),
      schema,
      type: deriveType(schema),
      block: isBlock ? listFields(schema) : null,
      use: isSensitive ? 'derived' : isRequired ? 'required' : 'optional',
      isSensitive,
    };
    if (!isSensitive || sensitive.includes(key) || isOnlySecret(key, schema)) return field;
    return [field, { ...field, name: `plain_${field.name}`, isSensitive: false, isPlain: true }];
  });
}

/** One secret or a list of them, in contrast to headers or steps. */
const isOnlySecret = (key: string, schema: SchemaNode): boolean =>
  !TEXTS.includes(key) &&
  (mayBeSecret(schema) || branchesOf(schema).some(({ items }) => mayBeSecret(items)));

export const findTwin = (fields: readonly Field[], field: Field): Field | undefined =>
  fields.find((other) => other.key === field.key && other !== field);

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
