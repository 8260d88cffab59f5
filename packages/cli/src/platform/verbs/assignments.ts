/** Reads `FIELD=VALUE` arguments. A value is text unless the field's schema wants something else. */
import {
  branchesOf,
  knownKeys,
  memberOf,
  type Path,
  type SchemaNode,
} from '@trustmonitor/import/monitors-file';
import { nearest, TrustMonitorError } from '@trustmonitor/protocol';
import { isFields, type Assignment } from './changes.ts';
import { parseYaml } from './read-file.ts';

/** A field that is named again adds to its list. Errors never repeat a value, which may be a secret. */
export function readAssignments(words: readonly string[], schema: SchemaNode): Assignment[] {
  const all = new Map<string, Assignment>();
  for (const [i, word] of words.entries()) {
    const [, name, text = ''] = /^(\w[^\s=:]*)=(.*)$/s.exec(word) ?? [];
    if (name === undefined)
      throw invalid(`field ${i + 1} is not written as FIELD=VALUE; quote a value that has spaces`);
    const { path, field } = findField(name, schema);
    const [value, earlier] = [
      text === '' ? undefined : readValue(text, field, name),
      all.get(name),
    ];
    if (earlier === undefined) all.set(name, { path, value });
    else if (Array.isArray(earlier.value) && Array.isArray(value))
      all.set(name, { path, value: [earlier.value, value].flat() });
    else throw invalid(`${name} is given twice`);
  }
  return [...all.values()];
}

/**
 * One for each value that flags or a file have set; null removes its field. A selector counts as one value:
 * all its parts must match, so a mix of the old and the new one would select other monitors than either.
 */
export function listAssignments(value: unknown, path: Path = []): Assignment[] {
  if (value === undefined) return [];
  if (
    !isFields(value) ||
    path[0] === 'selector' ||
    (path.length > 0 && Object.keys(value).length === 0)
  )
    return [{ path, value: value ?? undefined }];
  return Object.entries(value).flatMap(([name, one]) => listAssignments(one, [...path, name]));
}

const invalid = (message: string) => new TrustMonitorError('input.invalid', message);

const takes = (schema: SchemaNode, wanted: string): boolean =>
  branchesOf(schema).some(
    ({ type, enum: values = [] }) => type === wanted || values.some((one) => typeof one === wanted),
  );

function findField(
  name: string,
  schema: SchemaNode,
): { path: Assignment['path']; field: SchemaNode } {
  const path: (string | number)[] = [];
  const rest = name.replaceAll(/\[(\d+)\]/g, '.$1').split('.');
  let field = schema;
  for (let key = rest.shift(); key !== undefined; key = rest.shift()) {
    const isIndex = /^\d+$/.test(key) && takes(field, 'array');
    const parent = {
      anyOf: branchesOf(field).filter(({ type }) => type === (isIndex ? 'array' : 'object')),
    };
    const known = knownKeys(parent);
    const member = known?.includes(key) === false ? undefined : memberOf(parent, key);
    if (member === undefined) throw noField(path, key, field);
    // The name of a label may have dots.
    if (!isIndex && known === null && !takes(member, 'object'))
      key = [key, ...rest.splice(0)].join('.');
    path.push(isIndex ? Number(key) : key);
    field = member;
  }
  return { path, field };
}

function noField(path: Assignment['path'], key: string, parent: SchemaNode): TrustMonitorError {
  const known = knownKeys(parent);
  const meant = known === null && takes(parent, 'array') ? `0.${key}` : nearest(key, known ?? []);
  const advice = meant === undefined ? '' : `; did you mean ${[...path, meant].join('.')}?`;
  return invalid(`there is no field ${[...path, key].join('.')}${advice}`);
}

function readValue(text: string, field: SchemaNode, name: string): unknown {
  if (name === 'client' && text === 'null') return null;
  const branches = branchesOf(field);
  // A request's body may be JSON, and stays text.
  const isFreeText = branches.some(
    (one) => one.type === 'string' && !one.enum && one.const === undefined,
  );
  if (/^[[{]/.test(text) && !isFreeText) {
    try {
      const value = parseYaml(text, field);
      return takes(field, 'object') ? value : [value].flat();
    } catch {
      throw invalid(
        `${name} is not valid YAML; write it like '${name}=[a, b]' or '${name}={a: b}'`,
      );
    }
  }
  const items = branches.find((one) => one.items)?.items;
  if (items !== undefined && !isFreeText) {
    const isAssertion = knownKeys(items)?.includes('op') === true;
    return (isAssertion ? [text] : text.split(',')).map((one) =>
      readValue(one.trim(), items, name),
    );
  }
  if (/^(?:true|false)$/.test(text) && takes(field, 'boolean')) return text === 'true';
  const isNumber =
    /^-?\d+(?:\.\d+)?$/.test(text) && (takes(field, 'number') || takes(field, 'integer'));
  return isNumber ? Number(text) : text;
}
