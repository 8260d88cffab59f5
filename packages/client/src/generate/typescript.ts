/**
 * The API's types, in the layout that openapi-fetch reads. They are written without a compiler, because a server
 * that generates its own client has none.
 */

type Schema = boolean | SchemaObject;

interface SchemaObject {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly deprecated?: boolean;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema | readonly Schema[];
  readonly prefixItems?: readonly Schema[];
  readonly properties?: Named<Schema>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema;
  readonly patternProperties?: Named<Schema>;
}

type Named<T> = Readonly<Record<string, T>>;

interface Body {
  readonly $ref?: string;
  readonly required?: boolean;
  readonly content?: Named<{ readonly schema?: Schema }>;
}

interface Parameter {
  readonly in: string;
  readonly name: string;
  readonly description?: string;
  readonly required?: boolean;
  readonly schema: Schema;
}

interface Operation {
  readonly operationId?: string;
  readonly summary?: string;
  readonly deprecated?: boolean;
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: Body;
  readonly responses?: Named<Body>;
}

export interface TypedDocument {
  readonly paths: Named<Named<Operation>>;
  readonly webhooks?: Named<Named<Operation>>;
  readonly components: { readonly schemas: Named<Schema>; readonly responses?: Named<Body> };
}

const METHODS = ['get', 'put', 'post', 'delete', 'options', 'head', 'patch', 'trace'];
const PLACES = ['query', 'header', 'path', 'cookie'];
const SCALARS: Named<string> = {
  string: 'string',
  integer: 'number',
  number: 'number',
  boolean: 'boolean',
  null: 'null',
};

export function writeTypeScript({ paths, webhooks = {}, components }: TypedDocument): string {
  const operations = [...Object.values(paths), ...Object.values(webhooks)]
    .flatMap((methods) => Object.values(methods))
    .flatMap((one) =>
      one.operationId === undefined ? [] : member(one.operationId, writeOperation(one)),
    );
  const schemas = Object.entries(components.schemas).map(([name, one]) => field(name, one, true));
  const parts = [
    member('schemas', block(schemas)),
    member('responses', writeResponses(components.responses)),
  ];
  return [
    '/* Generated from /openapi.json. Do not edit. */',
    `export interface paths ${writePaths(paths)}`,
    `export interface webhooks ${writePaths(webhooks)}`,
    `export interface components ${block(parts)}`,
    `export interface operations ${block(operations)}\n`,
  ].join('\n');
}

function writePaths(paths: Named<Named<Operation>>): string {
  const writeMethod = (method: string, one: Operation | undefined): string => {
    if (one === undefined) return member(method, 'never', false);
    const { operationId: id, summary, deprecated } = one;
    const type = id === undefined ? writeOperation(one) : `operations[${JSON.stringify(id)}]`;
    return comment(summary, deprecated) + member(method, type);
  };
  return block(
    Object.entries(paths).map(([path, methods]) =>
      member(path, block(METHODS.map((method) => writeMethod(method, methods[method])))),
    ),
  );
}

function writeOperation({ parameters = [], requestBody, responses }: Operation): string {
  const places = PLACES.map((place) => {
    const here = parameters.filter((one) => one.in === place);
    const fields = here.map(
      ({ name, description, schema, required = false }) =>
        comment(description) + member(name, writeType(schema), required),
    );
    const isRequired = here.some(({ required }) => required === true);
    return member(place, here.length === 0 ? 'never' : block(fields), isRequired);
  });
  return block([
    member('parameters', block(places)),
    member('requestBody', requestBody ? writeBody(requestBody) : 'never', !!requestBody?.required),
    member('responses', writeResponses(responses)),
  ]);
}

const writeResponses = (responses: Named<Body> = {}): string =>
  block(Object.entries(responses).map(([status, body]) => member(status, writeBody(body))));

function writeBody({ $ref, content }: Body): string {
  if ($ref !== undefined) return writeReference($ref);
  if (content === undefined) return block([member('content', 'never', false)]);
  const types = Object.entries(content).map(([type, { schema = true }]) =>
    member(type, writeType(schema)),
  );
  return block([member('content', block(types))]);
}

/** `#/components/schemas/Monitor` */
function writeReference(pointer: string): string {
  const [, root, ...keys] = pointer.split('/');
  return `${root}${keys.map((key) => `[${JSON.stringify(key)}]`).join('')}`;
}

function writeType(schema: Schema): string {
  if (typeof schema === 'boolean') return schema ? 'unknown' : 'never';
  if (schema.$ref !== undefined) return writeReference(schema.$ref);
  const values = 'const' in schema ? [schema.const] : schema.enum;
  if (values !== undefined)
    return combine(
      values.map((value) => JSON.stringify(value)),
      '|',
    );
  const names = [schema.type ?? (schema.properties ? 'object' : [])].flat();
  const choices = [
    names.map((name) => SCALARS[name] ?? (name === 'array' ? writeArray : writeObject)(schema)),
    (schema.anyOf ?? schema.oneOf ?? []).map(writeType),
    ...(schema.allOf ?? []).map((one) => [writeType(one)]),
  ];
  const parts = choices.filter((one) => one.length > 0).map((one) => combine(one, '|'));
  return parts.length === 0 ? 'unknown' : combine(parts, '&');
}

function writeArray({ items = true, prefixItems }: SchemaObject): string {
  const members = prefixItems ?? (Array.isArray(items) ? (items as Schema[]) : undefined);
  return members ? `[${members.map(writeType).join(', ')}]` : `${writeType(items as Schema)}[]`;
}

function writeObject(schema: SchemaObject): string {
  const { properties = {}, required = [], additionalProperties, patternProperties = {} } = schema;
  const fields = Object.entries(properties).map(([name, one]) =>
    field(name, one, required.includes(name)),
  );
  const others = [...Object.values(patternProperties), additionalProperties ?? false]
    .filter((one) => one !== false)
    .map(writeType);
  const parts = [
    ...(fields.length > 0 ? [block(fields)] : []),
    ...(others.length > 0 ? [`{ [key: string]: ${combine(others, '|')} }`] : []),
  ];
  return parts.length === 0 ? 'Record<string, never>' : combine(parts, '&');
}

function field(name: string, schema: Schema, isRequired: boolean): string {
  const { description, deprecated } = typeof schema === 'boolean' ? {} : schema;
  return comment(description, deprecated) + member(name, writeType(schema), isRequired);
}

function comment(text = '', isDeprecated = false): string {
  const words = `${text.replaceAll('*/', '*\\/')}${isDeprecated ? ' @deprecated' : ''}`.trim();
  return words === '' ? '' : `/** ${words} */\n`;
}

/** A status stays a number, because openapi-fetch looks it up as one. */
const member = (name: string, type: string, isRequired = true): string =>
  `${/^\d{3}$/.test(name) ? name : JSON.stringify(name)}${isRequired ? '' : '?'}: ${type};`;

const block = (members: readonly string[]): string =>
  `{\n${members.join('\n').replaceAll(/^/gm, '  ')}\n}`;

const combine = (types: readonly string[], operator: '|' | '&'): string =>
  types.length === 1 ? types.join('') : `(${types.join(` ${operator} `)})`;
