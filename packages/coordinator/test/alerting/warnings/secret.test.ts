/** Monitors that were stored with a secret in clear. */
import { completeMonitor, type HttpCheck, type Monitor } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { judgeRound, type Known, type Round } from '../../../src/alerting/warnings/judge.ts';
import { WARNING_KINDS } from '../../../src/alerting/warnings/kinds/index.ts';

const headers = { 'cf-access-client-secret': 'made-up-value' };
const input = { name: 'Shop', url: 'https://shop.example/', http: { headers } };
const saved = completeMonitor(input);
const check = saved.check as HttpCheck;
const stored: Monitor = { ...saved, check: { ...check, http: { ...check.http, headers } } };

function after(monitor: Monitor, known: Known = {}): Known {
  const kind = WARNING_KINDS.find(({ name }) => name === 'secret')!;
  return judgeRound(kind, { monitor, round: { closedAt: 1 } } as Round, known);
}

test('warns once, without the value, until the monitor is saved again', () => {
  const warned = after(stored);
  expect(warned.open).toMatchObject([{ subject: 'cf-access-client-secret' }]);
  expect(JSON.stringify(warned)).not.toContain('made-up-value');
  expect(after(stored, warned).open).toBe(warned.open);
  expect(after(saved, warned).open).toEqual([]);
});

test('is quiet about a value that is marked public', () => {
  const marked = completeMonitor({ ...input, publicFields: ['CF-Access-Client-Secret'] });
  expect(marked.check).toEqual(stored.check);
  expect(after(marked)).toEqual({});
});
