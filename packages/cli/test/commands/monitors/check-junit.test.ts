/** Debian's python3-junitparser reads the JUnit report, whatever the names and the site's answers hold. */
// @module-tag scenario
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';
import { scratchFolder, tm } from '../../support/harness.ts';
import { openSite, writeMonitors } from '../../support/suite.ts';

const PYTHON = '/usr/bin/python3';
const isMissing = spawnSync(PYTHON, ['-c', 'import junitparser']).status !== 0;

/** Prints the totals as written, the totals as the reader counts them, and each case. */
const READER = `
import json, sys
from junitparser import JUnitXml
report = JUnitXml.fromfile(sys.argv[1])
totals = lambda: [report.tests, report.failures, report.errors, report.skipped]
written = totals()
report.update_statistics()
cases = [[suite.name, case.name, [type(one).__name__ for one in case.result]] for suite in report for case in suite]
texts = [one.text for suite in report for case in suite for one in case.result]
print(json.dumps([written, totals(), cases, texts]))
`;

const NAMES = [
  '</testcase><testcase name="forged">',
  `"quoted" & 'more' &amp; &#0;`,
  ']]> <!-- <![CDATA[ <?xml',
  'Größe 店 🫖 שלום',
];
const GROUP = '<a b="c">&';

test.skipIf(because('python3-junitparser is not installed', isMissing))(
  'finds each monitor with its name and its result',
  async () => {
    const { url } = await openSite((request, response) =>
      response
        .writeHead(request.url === '/limited' ? 429 : 200)
        .end('\u0000\u001B[31m\uFFFF]]></failure>'),
    );
    const failing = { url, group: GROUP, retries: 0, assertions: ['body == "<ok>"'] };
    const file = await writeMonitors([
      ...NAMES.map((name, i) => ({ id: `odd-${i}`, name, ...failing })),
      { id: 'fine', name: 'Fine', url },
      { id: 'limited', name: 'Limited', url: `${url}/limited`, retries: 0 },
      { id: 'paused', name: 'Paused', url, enabled: false },
    ]);
    const report = join(await scratchFolder(), 'new', 'checks.xml');
    const ran = await tm(['check', '--file', file, '--local', '--report', `junit=${report}`]);
    const { stdout, stderr } = spawnSync(PYTHON, ['-c', READER, report], { encoding: 'utf8' });
    expect(stderr, ran.stderr).toBe('');
    const [written, counted, cases, texts] = JSON.parse(stdout) as unknown[][];
    expect([written, counted]).toEqual(Array(2).fill([7, 4, 1, 1]));
    expect(cases).toEqual([
      ...NAMES.map((name) => [GROUP, name, ['Failure']]),
      ['monitors', 'Fine', []],
      ['monitors', 'Limited', ['Error']],
      ['monitors', 'Paused', ['Skipped']],
    ]);
    expect(texts![0]).toContain('expected body == "<ok>"');
  },
);
