/**
 * Definitions are signed, so one changed byte is a new revision of every such monitor. Release 0.2.0 wrote
 * `frozen/definitions.jsonl`: add lines to it, and never change one.
 */
import {
  completeMonitor,
  targetOf,
  testRunOf,
  writtenMonitor,
  type MonitorDefaults,
  type MonitorInput,
} from '@trustmonitor/protocol';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { canonicalText, checkDigest } from '../src/index.ts';

interface Frozen {
  readonly input: MonitorInput;
  readonly defaults?: MonitorDefaults;
  readonly canonical: string;
  readonly digest: string;
  readonly target: string;
  readonly monitor: object;
  readonly written: object;
}

const FROZEN = readFileSync(new URL('frozen/definitions.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Frozen);

describe('released definitions', () => {
  it.each(FROZEN)('keep their bytes, digest and written form: $input.name', (frozen) => {
    const { check, ...rest } = completeMonitor(frozen.input, frozen.defaults);

    expect(canonicalText(check)).toBe(frozen.canonical);
    expect(checkDigest(check)).toBe(frozen.digest);
    expect(targetOf(check)).toBe(frozen.target);
    expect(rest).toEqual(frozen.monitor);
    expect(writtenMonitor({ ...rest, check })).toEqual(frozen.written);
  });

  it.each(FROZEN.filter(({ input }) => input.type !== 'heartbeat'))(
    'are what a test run sends: $input.name',
    ({ input, defaults, digest }) => {
      const tested = completeMonitor({ ...testRunOf(input, defaults), name: 'x', interval: '1d' });

      expect(checkDigest(tested.check)).toBe(digest);
      expect(tested.regions).toEqual(defaults?.regions ?? ['*']);
    },
  );
});
