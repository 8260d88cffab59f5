/** The specification's table of spellings, as the second verifier reads it, says what we print. */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { completeMonitor, listSpellings } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';
import { checkChanges } from '../../packages/coordinator/src/publishing/reports/check-changes.ts';

const hasPython = spawnSync('python3', ['-c', 'from datetime import UTC']).status === 0;
const url = 'https://shop.example/';
const complete = (input: object) => completeMonitor({ id: 'shop', name: 'Shop', ...input });

const CASES: [input: object, meanings: string[]][] = [
  [{ url }, ['maxRedirects: 20']],
  [{ url, http: { maxRedirects: 5 } }, []],
  [{ url, http: { maxRedirects: 7, cache: 'bypass' } }, ['cache: bypass']],
  [
    { url, assertions: ['url contains "/cart"', 'text contains "Cart"'] },
    ['maxRedirects: 20', 'subject: text', 'subject: url'],
  ],
  [{ url, assertions: ['header(age) < 300'] }, ['maxRedirects: 20', 'subject: number']],
  [{ type: 'journey', steps: [{ name: 'Home', request: { url } }] }, ['maxRedirects: 20']],
  [{ type: 'composite', members: ['a', 'b'] }, ['type: composite']],
  [{ url: 'redis://cache.example' }, ['type: redis']],
  [
    {
      type: 'browser',
      url,
      browser: { block: ['ads.example'], device: 'phone' },
      steps: [
        { click: { text: 'Accept' }, optional: true },
        { click: { text: 'Pay' }, popup: true, wait: '2s' },
      ],
    },
    ['block: ads.example', 'device: phone', 'optional: 0', 'popup: 1', 'wait: 1=2000'],
  ],
];

test.skipIf(because('needs Python 3.11', !hasPython)).each(CASES)('%j', (input, meanings) => {
  const { check } = complete(input);
  const ours = listSpellings(check);
  expect(ours.map(({ name, value }) => `${name}: ${value}`).toSorted()).toEqual(meanings);
  const program = join(import.meta.dirname, 'python', 'spellings.py');
  const theirs = execFileSync('python3', ['-B', program], { input: JSON.stringify(check) });
  expect((JSON.parse(theirs.toString()) as string[]).toSorted()).toEqual(
    ours.map(({ path, name, value }) => `${path} ${name}: ${value}`).toSorted(),
  );
});

test.each([
  [{ maxRedirects: 10 }, 'http.maxRedirects changed from 20 to 10'],
  [{ maxRedirects: 5 }, 'http.maxRedirects changed from 20 to 5'],
  [{ cache: 'bypass' }, 'http.cache changed from none to bypass'],
])('a report names the edit %j by its meaning', (http, change) => {
  expect(checkChanges(complete({ url }), complete({ url, http }))).toEqual([change]);
});
