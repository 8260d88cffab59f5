/** One seeded change at one place of a JSON value. Most changes keep the type, so that they get past the schema. */
import { createHash } from 'node:crypto';

export type Pick = <T>(choices: readonly T[]) => T;

export function picker(seed: number): Pick {
  let count = 0;
  return (choices) => {
    const number = createHash('sha256').update(`${seed} ${count++}`).digest().readUInt32BE();
    return choices[number % choices.length]!;
  };
}

const TIME = /^\d{4}-\d\d-\d\dT.*Z$/;
/** Around the limits of the specification. */
const SHIFTS_MS = [
  1,
  400,
  5_000,
  5_001,
  10_000,
  119_000,
  121_000,
  3_600_001,
  4 * 86_400_000,
  400 * 86_400_000,
];
const WORDS = [
  ['up', 'down', 'abstain'],
  ['up', 'degraded', 'partial', 'down', 'unknown'],
  ['open', 'update', 'resolve', 'amend'],
  ['majority', 'all', 'any', '2', '4', '2/3', '34%', '67%'],
  ['root', 'log', 'coordinator-report', 'agent-vote', 'agent-witness'],
  ['eu-central', 'us-east', 'ap-south', 'push'],
  ['eu-central-1', 'us-east-1', 'ap-south-1'],
  ['hetzner', 'aws', 'gcp'],
  ['server_error', 'read_timeout'],
  ['plan', 'end'],
  ['excluded', 'counted'],
  ['measured-down', 'incident-down'],
];

type Place = readonly [holder: Record<string, unknown>, name: string];

function placesIn(value: unknown): Place[] {
  if (typeof value !== 'object' || value === null) return [];
  const holder = value as Place[0];
  return Object.keys(holder).flatMap((name) => [
    [holder, name] as const,
    ...placesIn(holder[name]),
  ]);
}

/** Returns the changed copy, and what was done. Each field name is as likely as any other. */
export function mutate<T>(value: T, pick: Pick): [T, string] {
  const copy = JSON.parse(JSON.stringify(value)) as T;
  const places = placesIn(copy);
  const name = pick([...new Set(places.map((place) => place[1]))]);
  const [holder] = pick(places.filter((place) => place[1] === name));
  const before = holder[name];
  holder[name] = changed(before, pick);
  const shown = [before, holder[name]].map((one) => JSON.stringify(one).slice(0, 60));
  return [copy, `${name}: ${shown.join(' -> ')}`];
}

function changed(value: unknown, pick: Pick): unknown {
  if (value === null) return pick([0, 3, 30, 'acme', '2026-01-31T12:00:30.000Z', 'ab'.repeat(32)]);
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number')
    return pick([0, value - 1, value + 1, value + 1, value * 3 + 2_001]);
  if (typeof value === 'string') return changedText(value, pick);
  if (Array.isArray(value)) return changedList(value, pick);
  const fields = Object.entries(value as object);
  return pick([
    null,
    Object.fromEntries([...fields, ['more', 1]]),
    Object.fromEntries(changedList(fields, pick)),
  ]);
}

function changedList<T>(list: readonly T[], pick: Pick): T[] {
  if (list.length === 0) return [];
  const at = pick([...list.keys()]);
  return pick([list.toSpliced(at, 1), list.toSpliced(at, 0, list[at]!), list.toReversed()]);
}

function changedText(text: string, pick: Pick): string {
  if (TIME.test(text))
    return new Date(Date.parse(text) + pick([-1, 1]) * pick(SHIFTS_MS)).toISOString();
  const kin = WORDS.filter((words) => words.includes(text));
  if (kin.length > 0) return pick(pick(kin).filter((word) => word !== text));
  if (text.includes('\n') && pick([true, false]))
    return changedList(text.split('\n'), pick).join('\n');
  const at = pick([...Array(text.length + 1).keys()]);
  return text.slice(0, at) + pick(['0', '1', 'a', 'b', 'e', 'A', '', '\n']) + text.slice(at + 1);
}
