/** The part of the help of `add` and `edit` that lists a resource's fields, from its schema. */
import { branchesOf, type SchemaNode } from '@trustmonitor/import/monitors-file';
import { Help } from 'commander';

const SYNTAX = `Dots lead into a field or a list (a.b=1, a.0.b=1), and commas separate the items
of a list. A value may be YAML: 'a=[{b: 1}]'. To keep a secret out of your
shell's history, use --file.`;

const EDITING = `An empty value (a=) removes a field. Other fields, and their secrets, stay.`;

type Row = readonly [name: string, text: string];

export function describeFields(schema: SchemaNode, verb: 'add' | 'edit'): string {
  const [types, help] = [branchesOf(schema), new Help()];
  const rows = types.length > 1 ? rowsByType(types) : rowsOf(schema);
  const width = Math.max(...rows.map(([name]) => name.length));
  return [
    'Fields, as in a monitors file (* is required):',
    ...rows.map(([name, text]) => help.formatItem(name, width, text, help)),
    '',
    SYNTAX,
    ...(verb === 'edit' ? [EDITING] : []),
  ].join('\n');
}

const marked = ({ required }: SchemaNode, name: string): string =>
  required?.includes(name) ? `${name}*` : name;

const namesIn = ({ properties = {} }: SchemaNode): string[] => Object.keys(properties);

function rowsOf(schema: SchemaNode): Row[] {
  return Object.entries(schema.properties ?? {})
    .filter(([name]) => name !== 'id')
    .map(([name, field]) => [marked(schema, name), describeField(field)]);
}

/** One row for each type, and one for each field that all types have. */
function rowsByType(types: readonly SchemaNode[]): Row[] {
  const isShared = (name: string) => types.every((type) => namesIn(type).includes(name));
  const own = types.map((type): Row => [
    `type=${String(type.properties?.['type']?.const)}`,
    namesIn(type)
      .flatMap((name) => (isShared(name) ? [] : marked(type, name)))
      .join(', '),
  ]);
  return [...own, ...rowsOf(types[0] ?? {}).filter(([name]) => isShared(name))];
}

function describeField(field: SchemaNode): string {
  const { description } = field;
  if (description?.startsWith('A number and a unit')) return 'a duration, such as 30s, 5m or 7d';
  const shape = describeShape(field);
  if (description === undefined) return shape;
  return /^text(?: or a number)?$/.test(shape) ? description : `${shape}. ${description}`;
}

const SCALARS: Readonly<Record<string, string>> = {
  string: 'text',
  integer: 'a number',
  number: 'a number',
  boolean: 'true, false',
};

function describeShape(field: SchemaNode): string {
  const all = branchesOf(field).filter(({ type }) => type !== 'null');
  // The many forms of an assertion or a channel would fill the screen.
  const isMany = all.filter(({ properties }) => properties !== undefined).length > 1;
  const shapes = all.map((one) => {
    if (one.enum) return one.enum.join(', ');
    if (one.const !== undefined) return JSON.stringify(one.const);
    if (one.items) return `a list of ${describeShape(one.items).replace('a number', 'numbers')}`;
    if (one.type !== 'object') return SCALARS[one.type ?? ''] ?? 'text';
    if (one.properties === undefined) return '{NAME: VALUE}';
    return isMany
      ? '{...}'
      : `{${namesIn(one)
          .map((name) => marked(one, name))
          .join(', ')}}`;
  });
  return [...new Set(shapes)].join(' or ');
}
