/** What the agent makes of a runner's report. */
import { expect, test } from 'vitest';
import { withCleanErrors } from '../../src/checks/browser/capture.ts';
import type { BrowserReport } from '../../src/browser/messages.ts';
import { judgeReport } from '../../src/checks/browser/verdict.ts';
import { echoesOf } from '../../src/secrets.ts';

const PASSWORD = 'open sesame?>';

/** A step that ran out of time on a starved machine. */
const reportOf = (status: number, text = ''): BrowserReport => ({
  steps: [{ durationMs: 4_000, status }],
  failure: { kind: 'stepTime', detail: 'the element did not appear' },
  lostMs: { all: 2_000, last: 2_000 },
  document: null,
  metrics: {},
  log: {
    url: '',
    errors: [{ kind: 'script', atMs: 0, text, source: '' }],
    requests: [],
    omitted: { errors: 0, requests: 0 },
  },
  screenshot: null,
  isLast: false,
});

const cleaned = (text: string): string | undefined =>
  withCleanErrors(reportOf(200, text), echoesOf({ password: PASSWORD })).log.errors[0]?.text;

test.each([
  [200, 'agent_overloaded'],
  [500, 'server_error'],
])('on a slow machine, a page with the status %i is %s', (status, name) => {
  const tunnels = { failures: new Map<string, never>(), exceeded: null };
  expect(judgeReport(reportOf(status), tunnels, 0)?.failureClass).toBe(name);
});

test.each([
  [
    "fetch at 'https://shop.example/me?session=abc' failed",
    "fetch at 'https://shop.example/me' failed",
  ],
  ['at https://shop.example/#access_token=abc&a=b', 'at https://shop.example/'],
  [`GET /in?password=${PASSWORD} failed`, 'GET /in failed'],
  ['Is a/b defined? x=1', 'Is a/b defined? x=1'],
])('an error keeps no query: %s', (text, shown) => {
  expect(cleaned(text)).toBe(shown);
});

test.each(['', 'a:', 'ann:'])('an error keeps no password in Base64, after "%s"', (before) => {
  for (const encoding of ['base64', 'base64url'] as const) {
    const text = Buffer.from(before + PASSWORD).toString(encoding);
    expect(cleaned(text)).toMatch(/^.{0,6}\[secret\].{0,3}$/);
  }
});
