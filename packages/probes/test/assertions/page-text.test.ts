/** Assertions on the words that a visitor reads. */
import { createServer } from 'node:http';
import { listen } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { probeAt } from '../support/probing.ts';

const PAGE = `<title>Tab</title><script>onerror = "Failed \\u0026 gone"</script><h1>Smith &amp; Sons</h1><p>We&#39;re sorry,
  <b>some</b>thing&nbsp;went wrong</p><!-- note --><p hidden>Old</p><p style="display: none">New</p><p>It’s a caf&eacute;
  <input type=hidden value=a><input type=submit hidden value=b><input type=submit value="Sign in">`;
const site = await listen(
  createServer((_, response) => response.setHeader('content-type', 'text/html').end(PAGE)),
);
afterAll(() => site.close());
const url = `http://127.0.0.1:${site.port}/`;

test.each([
  [`text == "Smith & Sons We're sorry, something went wrong It's a café Sign in"`, /^up $/],
  [`text not contains "We’re sorry"`, /^down expected text not contains .* the text was "Smith/],
  ['text contains "smith"', /^down .* it has "Smith", which differs only by letter case/],
  ['body contains "Smith & Sons"', /^down .*"Smith &amp; Sons", .* escapes: write `text`/],
  ['body contains "Failed & gone"', /^down .*u0026.* escapes/],
  [`body not contains "We're sorry"`, /^up .* holds, but it has "We&#39;re sorry"/],
  ['body not contains "Went Wrong"', /^up .* letter case/],
  ['body not contains "Error"', /^up $/],
  ['body not contains "(.*\\\\ [😀"', /^up $/],
])('%s', async (assertion, expected) => {
  const { outcome, failure, warnings } = await probeAt({
    url,
    assertions: [assertion, 'warnings == 0'],
  });
  expect(`${outcome} ${(failure ?? warnings[0])?.detail ?? ''}`).toMatch(expected);
});

test('a step of a journey reads them too', async () => {
  const steps = [{ name: 'home', request: { url }, assertions: ['text contains "Smith & Sons"'] }];
  expect((await probeAt({ type: 'journey', steps })).failure).toBeNull();
});
