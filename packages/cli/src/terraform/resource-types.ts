/** The resources and data sources of the provider, one of each for every kind. */
import { RESOURCE_KINDS } from '@trustmonitor/protocol';
import { describeFiled } from './kinds/filed.ts';
import type { Kind } from './kinds/kind.ts';
import { TEAM, USER } from './kinds/people.ts';
import { REGION } from './kinds/region.ts';
import { ESCALATION, ROUTING } from './kinds/routing.ts';
import { describeOutput, listFields, type Field } from './schema.ts';

export interface ResourceType {
  readonly name: string;
  readonly kind: Kind;
  readonly fields: readonly Field[];
  /** Those of its data source. */
  readonly dataFields: readonly Field[];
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
const ID = describeOutput('id', { type: 'string', description: 'For import.' });
const OWNERS = [
  describeOutput('owner', { type: 'string', description: 'The owner that applied it last.' }),
  describeOutput('appliedAs', {
    type: 'string',
    description: 'The owner under which this workspace applied it. Empty after an import.',
  }),
];

export const KINDS: readonly Kind[] = [
  ...RESOURCE_KINDS.filter(({ isSingle }) => !isSingle).map(describeFiled),
  ROUTING,
  ESCALATION,
  TEAM,
  USER,
  REGION,
];

export const listResourceTypes = (): ResourceType[] => KINDS.map(describeKind);

function describeKind(kind: Kind): ResourceType {
  const inputs = listFields(kind.input, kind.sensitive).map((field): Field => {
    if (field.key === 'client' || (field.key === 'id' && kind.deriveId !== undefined))
      return { ...field, use: 'derived' };
    return RESERVED.includes(field.name) ? { ...field, name: `${kind.name}_${field.name}` } : field;
  });
  const id = inputs.some(({ key }) => key === 'id') ? [] : [ID];
  const issued = Object.entries(kind.issued ?? {}).map(([key, schema]) => ({
    ...describeOutput(key, schema),
    isSensitive: true,
  }));
  // What the server shows has references in place of secrets.
  const shown = inputs
    .filter(({ isPlain }) => !isPlain)
    .map((field): Field => ({
      ...field,
      block: null,
      use: field.key === kind.key ? 'required' : 'output',
      isSensitive: kind.sensitive?.includes(field.key) === true,
    }));
  return {
    name: `trustmonitor_${kind.name}`,
    kind,
    fields: [...id, ...inputs, ...(kind.hasOwner ? OWNERS : []), ...issued],
    dataFields: [...id, ...shown, ...(kind.showsIssued ? issued : [])],
  };
}
