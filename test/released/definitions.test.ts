/** Every definition that a release has signed is encoded to the bytes that it had. */
// @module-tag main
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { canonicalText, checkDigest } from '@trustmonitor/evidence';
import {
  completeMonitor,
  decodeCheck,
  encodeCheck,
  monitorInputParser,
  type CheckDefinition,
  type Monitor,
} from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { PREVIOUS } from '../../scripts/judges/releases.mjs';
import { locateRecorded, readDump, VERSIONS } from './recorded.ts';

const FIXTURES = resolve(import.meta.dirname, '../../packages/evidence/test/fixture/released');
/** The columns `definition` and `check_digest` of a dumped revision. */
const REVISION = /^\t\('[\w-]+', \d+, '(\{"id":.*?\})', '\\x([0-9a-f]{64})'/gm;

const recode = (definition: CheckDefinition): CheckDefinition =>
  encodeCheck(decodeCheck(definition));

function expectSameBytes(definitions: readonly CheckDefinition[]): void {
  expect(definitions).not.toEqual([]);
  expect(definitions.map((one) => canonicalText(recode(one)))).toEqual(
    definitions.map((one) => canonicalText(one)),
  );
}

/** A report holds the evidence of its incidents. */
function readDefinitions(path: string): CheckDefinition[] {
  const found: CheckDefinition[] = [];
  JSON.parse(readFileSync(path, 'utf8'), (name, value: unknown) => {
    if (name === 'definitions') found.push(...(value as CheckDefinition[]));
    return value;
  });
  return found;
}

/** Monitors as they were written, and the checks that the release made of them. */
const readSpelled = (version: string) =>
  readFileSync(locateRecorded(version, 'definitions.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { input: object; check: CheckDefinition });

// An older release has other defaults, which its monitors keep until they are written again.
test('a monitor gives the same check as in the previous release', () => {
  for (const { input, check } of readSpelled(PREVIOUS))
    expect(completeMonitor(monitorInputParser.parse(input)).check).toEqual(check);
});

describe.each(VERSIONS)('%s', (version) => {
  test('the checks in its database keep their digests', () => {
    const revisions = [...readDump(version).matchAll(REVISION)];
    expect(revisions).not.toEqual([]);
    for (const [, json = '', digest] of revisions) {
      const { check } = JSON.parse(json.replaceAll("''", "'")) as Monitor;
      expect(checkDigest(recode(check))).toBe(digest);
    }
  });

  test('the checks in its evidence keep their bytes', () => {
    expectSameBytes(readDefinitions(locateRecorded(version, 'incident.bundle.json')));
  });

  test('each type and spelling that it signs keeps its bytes', () => {
    expectSameBytes(readSpelled(version).map(({ check }) => check));
  });
});

test('the checks in the fixtures of the verifier keep their bytes', () => {
  const files = readdirSync(FIXTURES, { recursive: true, encoding: 'utf8' });
  const evidence = files.filter((name) => /\.(?:bundle|report)$/.test(name));
  expectSameBytes(evidence.flatMap((name) => readDefinitions(join(FIXTURES, name))));
});

test('the frozen definitions keep their bytes', () => {
  const lines = readFileSync(join(FIXTURES, '../../frozen/definitions.jsonl'), 'utf8');
  const texts = lines
    .trim()
    .split('\n')
    .map((line) => (JSON.parse(line) as { canonical: string }).canonical);
  expectSameBytes(texts.map((text) => JSON.parse(text) as CheckDefinition));
});
