/**
 * The Go client. Optional fields are pointers, even lists: `alerts: []` differs from no `alerts`.
 * Go has no unions, so a union of objects is a struct with all their fields, and a mixed one `any`.
 */
import {
  pascalCase,
  type Field,
  type Model,
  type Operation,
  type Parameter,
  type Struct,
  type Type,
} from './model.ts';

const SCALARS = {
  string: 'string',
  integer: 'int64',
  number: 'float64',
  boolean: 'bool',
  null: 'any',
  any: 'any',
};

// So that a program can write back a monitor's `spec`, and set a name as a plain string.
const ALIASES: Readonly<Record<string, string | undefined>> = { MonitorSpec: 'MonitorInput' };
const PLAIN_FIELDS = new Set(['MonitorInput.name', 'RegionInput.region']);

export function goOf(model: Model): string {
  const types = new GoTypes(model);
  types.of(model.problem);
  types.of(model.webhooks.subscription);
  const notifications = writeNotifications(model.webhooks.notification, types);
  const methods = model.operations.map((operation) => methodOf(operation, types));
  return (
    [
      '// Code generated from /openapi.json. DO NOT EDIT.',
      'package trustmonitor',
      'import "context"',
      ...types.declared.values(),
      notifications,
      ...methods,
    ].join('\n\n') + '\n'
  );
}

/** One struct for each kind of notification, because a field such as `monitor` has another type in some. */
function writeNotifications(notification: Type, types: GoTypes): string {
  const cases = leavesOf(notification).flatMap((leaf) => {
    const tag = leaf.kind === 'struct' && leaf.fields.find(({ name }) => name === 'type')?.type;
    if (!tag || tag.kind !== 'string') return [];
    const names = tag.values.map((value) => JSON.stringify(value)).join(', ');
    return [`\tcase ${names}:`, `\t\treturn &${types.of(leaf)}{}`];
  });
  return [
    'func newNotification(name string) any {',
    '\tswitch name {',
    ...cases,
    '\t}',
    '\treturn &map[string]any{}',
    '}',
  ].join('\n');
}

class GoTypes {
  readonly declared = new Map<string, string>();
  readonly #model: Model;

  constructor(model: Model) {
    this.#model = model;
  }

  of(type: Type): string {
    const written = this.#notNull(type);
    return isNullable(type) ? pointerTo(written) : written;
  }

  #notNull(type: Type): string {
    switch (type.kind) {
      case 'list':
        return `[]${this.of(type.of)}`;
      case 'map':
        return `map[string]${this.of(type.of)}`;
      case 'union':
        return this.#union(type.members, type.name);
      case 'struct':
        if (!this.declared.has(type.name)) this.declared.set(type.name, this.#struct(type));
        return type.name;
      default:
        return SCALARS[type.kind];
    }
  }

  #struct({ name, fields }: Struct): string {
    const alias = ALIASES[name];
    if (alias !== undefined) return `type ${name} = ${alias}`;
    const lines = fields.map((field) => `\t${this.#field(field, name)}\n`);
    return `type ${name} struct {\n${lines.join('')}}`;
  }

  #field({ name, type, isRequired }: Field, struct: string): string {
    if (isRequired) return `${exported(name)} ${this.of(type)} \`json:"${name}"\``;
    const value = this.#notNull(type);
    const given = PLAIN_FIELDS.has(`${struct}.${name}`) ? value : pointerTo(value);
    const optional = isNullable(type) ? `Nullable[${value}]` : given;
    return `${exported(name)} ${optional} \`json:"${name},omitempty"\``;
  }

  #union(all: readonly Type[], name: string): string {
    if (this.declared.has(name)) return name;
    const [only, ...others] = new Set(all.filter(({ kind }) => kind !== 'null'));
    if (only !== undefined && others.length === 0) return this.#notNull(only);
    const members = all.flatMap(leavesOf).filter(({ kind }) => kind !== 'null');
    if (members.length > 0 && members.every((member) => member.kind === 'struct')) {
      return this.#notNull(this.#merged(members, name));
    }
    const [first = 'any', ...rest] = new Set(members.map((member) => this.#notNull(member)));
    return rest.length === 0 ? first : 'any';
  }

  #merged(structs: readonly Struct[], name: string): Struct {
    const all = structs.flatMap((struct) => struct.fields);
    const fields = [...new Set(all.map((field) => field.name))].map((key): Field => {
      const same = all.filter((field) => field.name === key);
      const members = same.map(({ type }) => type);
      return {
        name: key,
        type: { kind: 'union', name: this.#model.newName(name + pascalCase(key)), members },
        isRequired: same.filter(({ isRequired }) => isRequired).length === structs.length,
      };
    });
    return { kind: 'struct', name, fields };
  }
}

const leavesOf = (type: Type): Type[] =>
  type.kind === 'union' ? type.members.flatMap(leavesOf) : [type];
const isNullable = (type: Type): boolean => leavesOf(type).some(({ kind }) => kind === 'null');
const pointerTo = (type: string): string => (type === 'any' ? type : `*${type}`);

/** `apiUrl` -> `APIURL`, as Go writes initialisms. */
const exported = (name: string): string =>
  pascalCase(name).replace(/(?:Api|Dns|Http|Id|Json|Tcp|Tls|Url)(?![a-z])/g, (word) =>
    word.toUpperCase(),
  );

function methodOf(operation: Operation, types: GoTypes): string {
  const { summary, method, path, parameters, body, answer, entry: listed } = operation;
  const name = exported(operation.name);
  const at = (place: Parameter['place']) => parameters.filter((one) => one.place === place);
  const fields = [...at('query'), ...at('header')];
  // So that calls go on compiling when an operation gains its first parameter.
  const isOptional = fields.every(({ isRequired }) => !isRequired);
  const params = isOptional ? 'only(params)' : 'params';
  const signature = [
    'ctx context.Context',
    ...at('path').map((one) => `${one.name} ${types.of(one.type)}`),
    ...(body === null ? [] : [`body ${types.of(body)}`]),
    ...(fields.length === 0
      ? []
      : [
          `params ${isOptional ? '...' : ''}${types.of({ kind: 'struct', name: `${name}Params`, fields })}`,
        ]),
  ];
  const entry = (one: Parameter): string =>
    `"${one.name}": ${one.place === 'path' ? one.name : `${params}.${exported(one.name)}`}`;
  const values = (['path', 'query', 'header'] as const).map(
    (place) => `values{${at(place).map(entry).join(', ')}}`,
  );
  const type = 'type' in answer ? types.of(answer.type) : '';
  const { result, call } = {
    json: { result: `(${type}, error)`, call: `readJSON[${type}]` },
    events: { result: `(*Events[${type}], error)`, call: `readEvents[${type}]` },
    bytes: { result: '([]byte, error)', call: 'readBytes' },
    none: { result: 'error', call: 'readNothing' },
  }[answer.form];
  const request = `request{"${method}", "${path}", ${values.join(', ')}, ${body === null ? 'nil' : 'body'}}`;
  const define = (suffix: string, text: string, returned: string, value: string): string =>
    [
      `// ${name}${suffix}: ${text}.`,
      `func (c *Client) ${name}${suffix}(${signature.join(', ')}) ${returned} {`,
      `\treturn ${value}(ctx, c, ${request})`,
      '}',
    ].join('\n');
  const one = define('', summary, result, call);
  if (listed === null) return one;
  const of = types.of(listed);
  const all = define(
    'All',
    `the entries of all pages of ${name}`,
    `*Pager[${of}]`,
    `newPager[${of}]`,
  );
  return `${one}\n\n${all}`;
}
