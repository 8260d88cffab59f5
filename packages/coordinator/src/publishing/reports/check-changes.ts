/** Says what differs between two checks. Reports go to outsiders, so headers, bodies and the like are only named. */
import { isDeepStrictEqual } from 'node:util';
import {
  formatAssertion,
  listTargetFields,
  spellOut,
  targetOf,
  type Assertion,
  type Monitor,
} from '@trustmonitor/protocol';

const MAX_CHANGES = 16;
const MAX_LENGTH = 500;
/** Settings whose values are words of ours. */
const KEYWORDS = new Set([
  'cache',
  'type',
  'method',
  'version',
  'ipFamily',
  'addresses',
  'recordType',
]);
/** Compared whole: even their keys are the user's. */
const OPAQUE = new Set(['headers', 'metadata', 'body', 'auth', 'args', 'client']);

export function checkChanges(before: Monitor, after: Monitor): string[] {
  const [was, is] = [targetOf(before.check), targetOf(after.check)];
  const ofTarget = listTargetFields(after.check);
  const changes = [
    ...(was === is ? [] : [`target changed from ${was} to ${is}`]),
    ...(before.mode === after.mode ? [] : [`mode changed from ${before.mode} to ${after.mode}`]),
    ...differences([], spellOut(before.check), spellOut(after.check))
      .filter(({ path }) => was === is || !ofTarget.includes(path))
      .map(({ words }) => words),
  ].map((text) =>
    text.length > MAX_LENGTH
      ? `${text.slice(0, MAX_LENGTH - 1).replace(/[\ud800-\udbff]$/, '')}…`
      : text,
  );
  if (changes.length <= MAX_CHANGES) return changes;
  return [...changes.slice(0, MAX_CHANGES - 1), `${changes.length - MAX_CHANGES + 1} more changes`];
}

function differences(
  keys: readonly string[],
  before: unknown,
  after: unknown,
): { path: string; words: string }[] {
  if (isDeepStrictEqual(before, after)) return [];
  const key = keys.at(-1) ?? '';
  if (isNested(before) && isNested(after) && key !== 'assertions' && !OPAQUE.has(key)) {
    return Object.keys({ ...before, ...after }).flatMap((inner) =>
      differences([...keys, inner], before[inner], after[inner]),
    );
  }
  const path = keys.join('.');
  const [was, is] = [shown(key, before), shown(key, after)];
  const how = was === null || is === null ? '' : ` from ${was} to ${is}`;
  return [{ path, words: `${path} changed${how}` }];
}

const isNested = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

/** Null for a value that stays private. */
function shown(key: string, value: unknown): string | null {
  if (value === undefined || value === null) return 'none';
  if (key === 'assertions') {
    return (value as Assertion[]).map((one) => `"${formatAssertion(one)}"`).join(', ') || 'none';
  }
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return typeof value === 'string' && KEYWORDS.has(key) ? value : null;
}
