/**
 * Reads our labels or annotations as fields of monitors. Unlike a monitors file, they reach neither
 * variables nor files: those who deploy must not read the discoverer's secrets.
 */
import { readYamlValue, YamlProblem } from '@trustmonitor/import/yaml';
import { describeExcess, INPUT_LIMITS, MonitorInput } from '@trustmonitor/protocol';
import {
  type Path,
  branchesOf,
  schemaAt,
  type SchemaNode,
} from '@trustmonitor/import/monitors-file';
import type { Deployed } from './source.ts';

export type Fields = Record<string, unknown>;

/** The labels of one monitor, or of one for each route. */
export interface LabelSet {
  /** NAME of `monitors.NAME.FIELD`; empty for the plain labels. */
  readonly name: string;
  /** What its labels start with. */
  readonly prefix: string;
  readonly fields: Fields;
  /** These replace parts of each route. */
  readonly route: { path?: string; scheme?: 'http' | 'https' };
  readonly problems: string[];
}

const MAX_VALUE_CHARS = INPUT_LIMITS['discovery-characters'].value;
const MAX_DEPTH = 8;

/** One set for each NAME, and one for the plain labels unless all have a NAME. */
export function readLabels(labels: Readonly<Record<string, string>>, prefix: string): LabelSet[] {
  const sets = new Map<string, LabelSet>();
  const setOf = (name: string): LabelSet => {
    const own = name === '' ? prefix : `${prefix}monitors.${name}.`;
    return sets.getOrInsertComputed(name, () => ({
      name,
      prefix: own,
      fields: {},
      route: {},
      problems: [],
    }));
  };
  for (const label of Object.keys(labels).toSorted()) {
    if (!label.startsWith(prefix)) continue;
    const [, name = '', key = ''] =
      /^(?:monitors\.([^.]+)\.)?(.*)$/s.exec(label.slice(prefix.length)) ?? [];
    const set = setOf(name);
    const problem = take(set, key, (labels[label] ?? '').trim());
    if (problem !== null) set.problems.push(`${label}: ${problem}`);
  }
  return sets.size === 0 ? [setOf('')] : [...sets.values()];
}

/** Docker's spelling or that of Kubernetes. `trustmonitor.example.com/x` is somebody's domain. */
const OURS = /^trustmonitor(?:\/|\.(?!(?!(?:monitors\.[^.]+\.)?labels\.).*\/))/;

/** What to write for each name that is meant for us and is not read, unless that is written too. */
export function misspelledIn({ labels, misplaced = [] }: Deployed, prefix: string): string[] {
  const advice = (names: readonly string[], how: string) =>
    names.toSorted().flatMap((name) => {
      const right = name.replace(OURS, prefix);
      const isIgnored = OURS.test(name) && !Object.hasOwn(labels, right);
      return isIgnored ? [`${name}: is ignored${how} ${right}`] : [];
    });
  return [
    ...advice(Object.keys(labels), '; write'),
    ...advice(misplaced, ' as a label; write the annotation'),
  ];
}

/** Returns what is wrong with the label, if anything. */
function take(set: LabelSet, key: string, text: string): string | null {
  if (text.length > MAX_VALUE_CHARS) return `has ${describeExcess('discovery-characters')}`;
  if (key === 'discover' && set.name === '') {
    return /^true$/i.test(text) ? null : 'must be true or false';
  }
  if (key === 'path') {
    set.route.path = text;
    return text.startsWith('/') ? null : 'must start with a slash, such as /healthz';
  }
  if (key === 'scheme') {
    if (text !== 'http' && text !== 'https') return 'must be http or https';
    set.route.scheme = text;
    return null;
  }
  if (key === 'port' && !(/^[1-9]\d*$/.test(text) && Number(text) <= 65_535)) {
    return 'must be a number from 1 to 65535';
  }
  // The name of a monitor's label may contain dots.
  const path = key.startsWith('labels.') ? ['labels', key.slice('labels.'.length)] : key.split('.');
  if (path.length > MAX_DEPTH || path.some((one) => one === '' || one === '__proto__')) {
    return 'is not a field of a monitor';
  }
  const read = valueOf(text, schemaAt(MonitorInput, path));
  if ('problem' in read) return read.problem;
  return put(set.fields, path, read.value) ? null : 'is also set by a shorter label; keep one';
}

/** Text stays text wherever the field takes it. */
function valueOf(text: string, schema: SchemaNode = {}): { value: unknown } | { problem: string } {
  const types = new Set(branchesOf(schema).map(({ type }) => type));
  const isText = types.has('string');
  const isList = types.has('array') && /^(?:\[|- )/.test(text);
  // A body may be JSON, and is an object only as a secret.
  const isMap = types.has('object') && (isText ? /^\{\s*secret:/ : /^\{|:\s/).test(text);
  if (isList || isMap) return parseYaml(text);
  if (types.has('boolean') && /^(?:true|false)$/i.test(text)) return { value: /^t/i.test(text) };
  const isNumber = types.has('number') || types.has('integer');
  if (isNumber && /^-?\d+(?:\.\d+)?$/.test(text)) return { value: Number(text) };
  if (!types.has('array') || isText) return { value: text };
  return { value: text.split('\n').flatMap((line) => line.trim() || []) };
}

function parseYaml(text: string): { value: unknown } | { problem: string } {
  try {
    return { value: readYamlValue(text, { stringKeys: true }) };
  } catch (error) {
    if (!(error instanceof YamlProblem)) throw error;
    return { problem: `not valid YAML: ${error.what}` };
  }
}

/** False if the place is taken. */
function put(fields: Fields, [name = '', ...rest]: Path, value: unknown): boolean {
  const isTaken = Object.hasOwn(fields, name);
  if (rest.length === 0) {
    if (!isTaken) fields[name] = value;
    return !isTaken;
  }
  if (!isTaken) fields[name] = {};
  const inner = fields[name];
  const isMap = typeof inner === 'object' && inner !== null && !Array.isArray(inner);
  return isMap && put(inner as Fields, rest, value);
}
