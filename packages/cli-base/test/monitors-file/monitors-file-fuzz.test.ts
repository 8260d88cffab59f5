import * as fc from 'fast-check';
import { RESOURCE_KINDS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import {
  SourceDocument,
  duplicates,
  type Fault,
  parseSource,
  checkTopLevel,
  readDefaults,
  readSection,
} from '@trustmonitor/import/monitors-file';
import { CHECKS } from '../../src/monitors-file/checks.ts';

/** Reads a text as `loadMonitors` does, without a file. */
function read(text: string): readonly Fault[] {
  const source = parseSource('m.yaml', text, { env: {}, readFile: () => null, checks: CHECKS });
  if (!(source instanceof SourceDocument)) return source;
  const faults: Fault[] = [];
  if (!checkTopLevel(source, faults)) return faults;
  const defaults = readDefaults(source, faults, CHECKS) ?? {};
  for (const kind of RESOURCE_KINDS) {
    faults.push(...duplicates(kind, readSection(kind, source, defaults, faults, CHECKS)));
  }
  return faults;
}

const lines = (text: string) => text.split('\n').length;

test('no text crashes the parser, and every error position is inside the text', async () => {
  const fragment = fc.constantFrom(
    'a',
    ':',
    ' ',
    '\n',
    '- ',
    '&x',
    '*x',
    '{',
    '}',
    '[',
    '"',
    '\t',
    '#',
    '${',
  );
  const text = fc.oneof(
    fc.string(),
    fc.array(fragment, { maxLength: 30 }).map((all) => all.join('')),
  );
  await fc.assert(
    fc.property(text, (written) => {
      for (const { line, column } of read(written)) {
        expect(line).toBeLessThanOrEqual(lines(written));
        expect(column).toBeGreaterThan(0);
      }
    }),
    { numRuns: 60 },
  );
});

test('no value for a monitor, key or section crashes the parser', async () => {
  const key = fc.constantFrom(
    'id',
    'name',
    'url',
    'interval',
    'quorum',
    'assertions',
    'http',
    'alerts',
    'confirm',
    'x',
  );
  const monitor = fc.oneof(fc.jsonValue(), fc.dictionary(key, fc.jsonValue()));
  const file = fc.record({
    apiVersion: fc.constant('trustmonitor/v1'),
    defaults: fc.oneof(fc.jsonValue(), fc.dictionary(key, fc.jsonValue())),
    channels: fc.oneof(fc.jsonValue(), fc.array(monitor)),
    monitors: fc.oneof(fc.jsonValue(), fc.array(monitor)),
  });
  await fc.assert(
    fc.property(file, (value) => {
      for (const { line } of read(stringify(value))) expect(line).toBeGreaterThan(0);
    }),
    { numRuns: 60 },
  );
});
