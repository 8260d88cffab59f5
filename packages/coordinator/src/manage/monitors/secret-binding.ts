/** Which changes of a monitor keep its stored secrets. A field that is not listed here does not. */
import { isDeepStrictEqual } from 'node:util';
import { escapePointer, type Monitor, type MonitorValue } from '@trustmonitor/protocol';

/** Agents never get these, or they only say when and where a check runs. `monitor-secrets.ts` makes an exception of private regions. */
const HARMLESS_FIELDS: readonly (keyof Monitor)[] = [
  ...(['id', 'name', 'group', 'labels', 'enabled', 'intervalMs', 'mode', 'regions'] as const),
  ...(['policy', 'alerts', 'pingMethod', 'publicFields', 'dependsOn', 'runbook'] as const),
  ...(['slo', 'warnings', 'anomalies', 'traffic', 'vendor', 'valueRules'] as const),
  // No judgement sends a stored secret anywhere else.
  'lenient',
];

/** Times, most of which follow the interval, and the names of steps. `*` stands for a position in a list. */
const HARMLESS_IN_CHECK = [
  'timeoutMs',
  'degradedAfterMs',
  'retries',
  'journey/budgetMs',
  'journey/steps/*/timeoutMs',
  'journey/steps/*/name',
  'browser/stepTimeoutMs',
  'browser/steps/*/timeoutMs',
];

const HARMLESS: ReadonlySet<string> = new Set([
  ...HARMLESS_FIELDS.map((name) => `/${name}`),
  ...HARMLESS_IN_CHECK.map((path) => `/check/${path}`),
]);

/** The pointer of the first change that is not harmless; null if there is none. */
export function findBoundChange(before: Monitor, now: Monitor): string | null {
  // A test run has no `warn`, and to ask less of a response reveals nothing.
  const isRead = ({ from }: MonitorValue) => before.values?.some((one) => one.from === from);
  const values = (now.values ?? []).every(isRead) ? before.values : now.values;
  return findChange(before, { ...now, warn: now.warn ?? before.warn, values }, '', '');
}

function findChange(
  before: unknown,
  now: unknown,
  pointer: string,
  pattern: string,
): string | null {
  if (HARMLESS.has(pattern) || isDeepStrictEqual(before, now)) return null;
  if (!isContainer(before) || !isContainer(now)) return pointer;
  const isList = Array.isArray(now);
  if (isList !== Array.isArray(before)) return pointer;
  const [old, next] = [new Map(Object.entries(before)), new Map(Object.entries(now))];
  for (const key of new Set([...next.keys(), ...old.keys()])) {
    const name = escapePointer(key);
    const inner = `${pattern}/${isList ? '*' : name}`;
    const found = findChange(old.get(key), next.get(key), `${pointer}/${name}`, inner);
    if (found !== null) return found;
  }
  return null;
}

const isContainer = (value: unknown): value is object =>
  typeof value === 'object' && value !== null;
