import {
  aboutField,
  describeInvalid,
  faultAt,
  parserOf,
  quoteError,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import * as protocol from '@trustmonitor/protocol';
import Type, { type TSchema } from 'typebox';
import { expect, test } from 'vitest';
import { toPlainError } from '../../../src/platform/output/plain-error.ts';

function collectPatterned(value: unknown, seen: Set<unknown>, found: Map<string, TSchema>): void {
  if (typeof value !== 'object' || value === null || seen.has(value)) return;
  seen.add(value);
  const { type, pattern } = value as { type?: unknown; pattern?: unknown };
  if (type === 'string' && typeof pattern === 'string') found.set(JSON.stringify(value), value);
  for (const one of Object.values(value)) collectPatterned(one, seen, found);
}

test('no field of any schema is refused with its pattern or its pointer', () => {
  const found = new Map<string, TSchema>();
  collectPatterned({ ...protocol }, new Set(), found);
  expect(found.size).toBeGreaterThan(30);
  for (const field of found.values()) {
    const parser = parserOf(Type.Object({ outer: Type.Array(Type.Object({ inner: field })) }));
    try {
      parser.parse({ outer: [{ inner: '\n\0 ' }] }, 'body');
    } catch (error) {
      const plain = toPlainError(error as TrustMonitorError);
      expect(plain.message).toMatch(/^outer\.0\.inner /);
      const texts = [plain.message, plain.where, ...plain.faults.flatMap(Object.values)].join();
      expect(texts).not.toContain('/outer');
      expect(texts).not.toContain((field as { pattern: string }).pattern);
      expect(error).toMatchObject({ where: '/outer/0/inner' });
    }
  }
});

test('the path of a file stays as it is, even if it begins like a field', () => {
  const cause = describeInvalid(
    [{ pointer: '/http/url', detail: 'is not /http/a' }],
    '/http/a.yaml',
  );
  const error = new TrustMonitorError('config.invalid', quoteError(cause), {
    where: '/http/a.yaml',
    cause,
  });
  expect(error.message).toBe('/http/a.yaml is not valid: /http/url is not /http/a');
  expect(toPlainError(error)).toMatchObject({
    message: '/http/a.yaml is not valid: http.url is not /http/a',
    where: '/http/a.yaml',
  });
});

test('a pointer that is not among the faults becomes a field too', () => {
  const text = aboutField('/url', 'changes, so token cannot be kept');
  const fields = [faultAt('/token', text)];
  const plain = 'url changes, so token cannot be kept';
  expect(toPlainError(new TrustMonitorError('input.invalid', text, { fields }))).toMatchObject({
    message: plain,
    faults: [{ field: 'token', detail: plain }],
  });
  const local = new TrustMonitorError('duration.invalid', 'no duration', { where: '/interval' });
  expect(toPlainError(local).where).toBe('interval');
});
