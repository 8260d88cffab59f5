/** Every definition that a release has signed is encoded to the bytes that it had. */
// @module-tag main
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { canonicalText, checkDigest } from '@trustmonitor/evidence';
import {
  completeMonitor,
  decodeCheck,
  encodeCheck,
  type CheckDefinition,
  type Monitor,
} from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { SPELLED_MONITORS } from '../../packages/protocol/test/support/spelled-monitors.ts';
import {
  isBefore,
  loadProtocol,
  NOT_IN_CLONE,
  PREVIOUS,
  VERSIONS,
  type Version,
} from './program.ts';

const DATA = join(import.meta.dirname, 'data');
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

describe.each(VERSIONS)('%s', (version) => {
  test('the checks in its database keep their digests', () => {
    const dump = gunzipSync(readFileSync(join(DATA, version, 'database.sql.gz'))).toString();
    const revisions = [...dump.matchAll(REVISION)];
    expect(revisions).not.toEqual([]);
    for (const [, json = '', digest] of revisions) {
      const { check } = JSON.parse(json.replaceAll("''", "'")) as Monitor;
      expect(checkDigest(recode(check))).toBe(digest);
    }
  });

  test('the checks in its evidence keep their bytes', () => {
    expectSameBytes(readDefinitions(join(DATA, version, 'incident.bundle.json')));
  });

  test(
    'each type and spelling that it signs keeps its bytes',
    { tags: 'scenario' },
    async ({ skip }) => {
      const released = (await loadProtocol(version)) ?? skip(NOT_IN_CLONE);
      const inputs = Object.entries(SPELLED_MONITORS)
        .flatMap(([since, some]) => (isBefore(version, since as Version) ? [] : some))
        .map((input) => released.monitorInputParser.parse({ name: 'Shop', ...input }));
      const definitions = inputs.map((input) => released.completeMonitor(input, {}).check);
      expectSameBytes(definitions);
      // An older release has other defaults, which its monitors keep until they are written again.
      if (version === PREVIOUS)
        expect(inputs.map((input) => completeMonitor(input).check)).toEqual(definitions);
    },
  );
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
