/**
 * The schema of `spec` in the chart's Monitor resource, from that of a monitors file.
 *
 * Kubernetes takes only structural schemas, which have no unions. So the objects of a union are merged, and a field
 * of several types gets none. Patterns are left out, because Kubernetes reads another dialect. The discoverer checks the rest.
 */
import { parseDocument } from 'yaml';
import { SecretKeyRef } from '../../packages/cli/src/discovery/kubernetes/secrets.ts';
import {
  branchesOf,
  knownKeys,
  mayBeSecret,
  memberOf,
  type SchemaNode,
} from '../../packages/import/src/monitors-file/schema-node.ts';
import { FIELD_ROWS, MONITOR_KIND } from '../../packages/protocol/src/index.ts';

type Structural = Record<string, unknown>;

const SPEC = ['spec', 'versions', 0, 'schema', 'openAPIV3Schema', 'properties', 'spec'];
const ANY = { 'x-kubernetes-preserve-unknown-fields': true };
const REFERENCE: SchemaNode = {
  type: 'object',
  properties: { secretKeyRef: { ...SecretKeyRef, description: 'A secret from a Secret.' } },
};

const listValues = (form: SchemaNode) =>
  form.enum ?? (form.const === undefined ? null : [form.const]);
const listTypes = (form: SchemaNode) =>
  form.type === undefined
    ? (listValues(form)?.map((value) => typeof value) ?? ['any'])
    : [form.type];

function convert(written: SchemaNode): Structural {
  const schema = mayBeSecret(written) ? { anyOf: [written, REFERENCE] } : written;
  const forms = branchesOf(schema).filter(({ type }) => type !== 'null');
  const description =
    written.description ?? written.anyOf?.find((one) => one.description)?.description;
  const isNullable = forms.length < branchesOf(schema).length;
  return { description, ...convertForms(forms), ...(isNullable && { nullable: true }) };
}

function convertForms(forms: readonly SchemaNode[]): Structural {
  const [type = 'any', ...others] = new Set(forms.flatMap(listTypes));
  const objects = { anyOf: forms.filter((form) => form.type === 'object') };
  if (type === 'any' || others.length > 0) {
    // The properties are for `kubectl explain`.
    return knownKeys(objects)?.length ? { ...ANY, properties: convertFields(objects) } : ANY;
  }
  if (type === 'array') return { type, items: convert(memberOf({ anyOf: forms }, '0') ?? {}) };
  if (type === 'object') return { type, ...convertObject(objects) };
  const values = forms.map(listValues);
  return { type, ...(!values.includes(null) && { enum: [...new Set(values.flat())] }) };
}

function convertObject(objects: { anyOf: SchemaNode[] }): Structural {
  const keys = knownKeys(objects) ?? [];
  const required = keys.filter((key) => objects.anyOf.every((one) => one.required?.includes(key)));
  if (keys.length > 0)
    return { ...(required.length > 0 && { required }), properties: convertFields(objects) };
  const isMap = objects.anyOf.every(({ patternProperties }) => patternProperties !== undefined);
  return isMap ? { additionalProperties: convert(memberOf(objects, '') ?? {}) } : ANY;
}

const convertFields = (objects: SchemaNode): Record<string, Structural> =>
  Object.fromEntries(
    (knownKeys(objects) ?? []).map((key) => [key, convert(memberOf(objects, key) ?? {})]),
  );

/** Returns the definition with today's schema. */
export function withMonitorSchema(definition: string): string {
  // Discovery refuses `maintenance`.
  const { maintenance: _maintenance, ...properties } = convertFields(MONITOR_KIND.input);
  for (const [name, { meaning }] of FIELD_ROWS) {
    const description = meaning.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
    if (name in properties) properties[name] = { ...properties[name], description };
  }
  const description =
    'A monitor, as in a monitors file. The condition Applied reports further errors.';
  const document = parseDocument(definition);
  document.setIn(
    SPEC,
    document.createNode(
      { description, type: 'object', properties },
      { aliasDuplicateObjects: false },
    ),
  );
  return document.toString({ lineWidth: 0, singleQuote: true });
}
