/** Where the server's own agent finds a target. */
import { completeMonitor, type Result } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { readFinding } from '../../../src/core/rounds/private-targets.ts';

const { check } = completeMonitor({ url: 'https://shop.example/' });

test.each([
  ['up', ['192.168.1.4'], 'private'],
  ['up', ['192.168.1.4', '93.184.215.14'], 'public'],
  ['up', ['2a01:4f8::1', '192.168.1.4'], 'private'],
  ['abstain', ['0.0.0.0'], undefined],
])('a vote of %s at %j finds it %s', (outcome, addresses, finds) => {
  const result = { region: 'local', outcome, response: { addresses, redirects: [] } };
  expect(readFinding(result as unknown as Result, check).finds).toBe(finds);
});
