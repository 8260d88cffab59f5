/** Completions for a position in a monitor's YAML, from the server's schema. */
import type { Completion, CompletionContext, CompletionResult } from '@codemirror/autocomplete';
import { MonitorInput } from '@trustmonitor/protocol';

/** The JSON Schema keywords that completion uses. */
interface Schema {
  readonly type?: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
}

const LINE = /^(\s*)((?:- +)*)(?:([\w.-]+):)?/;

/**
 * The keys that lead to line `at`, found by indentation; `-` is a list item. A list may be indented
 * like its key, so a dash counts as half a step deeper.
 */
export function pathTo(lines: readonly string[], at: number): string[] {
  const [, indent = '', dashes = ''] = LINE.exec(lines[at] ?? '') ?? [];
  const isItem = dashes !== '';
  const path: string[] = isItem ? ['-'] : [];
  let depth = isItem ? indent.length + 0.5 : indent.length;
  for (let i = at - 1; i >= 0 && depth > 0; i--) {
    const line = lines[i] ?? '';
    if (line.trim() === '' || line.trimStart().startsWith('#')) continue;
    const [, left = '', marks = '', key] = LINE.exec(line) ?? [];
    const own = left.length + marks.length;
    if (own < depth && key !== undefined) {
      path.unshift(key);
      depth = own;
    }
    // Sibling list items are not part of the path.
    if (marks !== '' && left.length < depth && Number.isInteger(depth)) {
      path.unshift('-');
      depth = left.length + 0.5;
    }
  }
  return path;
}

/** The schemas that a value at `path` may have. */
export function schemasAt(path: readonly string[]): Schema[] {
  let found = branchesOf(MonitorInput);
  for (const step of path) {
    found = found.flatMap(({ properties, items }) => {
      const next = step === '-' ? items : properties?.[step];
      return next === undefined ? [] : branchesOf(next);
    });
  }
  return found;
}

const branchesOf = (schema: Schema): Schema[] =>
  schema.anyOf === undefined ? [schema] : schema.anyOf.flatMap(branchesOf);

function keysOf(schemas: readonly Schema[]): Completion[] {
  const keys = new Map<string, Completion>();
  for (const { properties = {} } of schemas) {
    for (const [label, schema] of Object.entries(properties)) {
      const info = schema.description;
      const option = { label, type: 'property', apply: `${label}: ` };
      keys.set(label, info === undefined ? option : { ...option, info });
    }
  }
  return [...keys.values()];
}

function valuesOf(schemas: readonly Schema[]): Completion[] {
  const values = schemas.flatMap((schema) => [
    ...(schema.enum ?? []),
    ...(schema.const === undefined ? [] : [schema.const]),
    ...(schema.type === 'boolean' ? [true, false] : []),
  ]);
  return [...new Set(values)].map((value) => ({ label: String(value), type: 'enum' }));
}

export function completeYaml({ state, pos, explicit }: CompletionContext): CompletionResult | null {
  const line = state.doc.lineAt(pos);
  const before = line.text.slice(0, pos - line.from);
  const lines = state.doc.toString().split('\n');
  const path = pathTo(lines, line.number - 1);
  const value = /^\s*(?:- +)*([\w.-]+):\s+(\S*)$/.exec(before);
  if (value !== null) {
    const [, key = '', prefix = ''] = value;
    const options = valuesOf(schemasAt([...path, key]));
    return options.length === 0 ? null : { from: pos - prefix.length, options };
  }
  const prefix = /^\s*(?:- +)*([\w.-]*)$/.exec(before)?.[1];
  if (prefix === undefined || (prefix === '' && !explicit)) return null;
  const options = keysOf(schemasAt(path));
  return options.length === 0 ? null : { from: pos - prefix.length, options };
}
