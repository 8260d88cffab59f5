/** A JUnit report, with a test suite for each group of monitors. */
import { printable } from '@trustmonitor/cli-base/output/printable';
import {
  findTarget,
  listProblems,
  nameVerdict,
  readStatus,
  type Outcome,
  type SuiteResult,
} from '../suite/outcome.ts';
import type { SuiteMonitor } from '../suite/plan.ts';

interface TestCase {
  readonly suite: string;
  readonly problem: 'failure' | 'error' | 'skipped' | null;
  readonly xml: string;
}

type Attributes = Readonly<Record<string, string | number | undefined>>;

/** XML 1.0 allows no control characters, lone surrogates, U+FFFE or U+FFFF, even as references. */
const escape = (text: string): string =>
  printable(text.toWellFormed())
    .replace(/[\uFFFE\uFFFF]/g, '\uFFFD')
    .replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

function element(name: string, attributes: Attributes, content = ''): string {
  const written = Object.entries(attributes).map(([key, value]) =>
    value === undefined ? '' : ` ${key}="${escape(String(value))}"`,
  );
  return `<${name}${written.join('')}${content === '' ? '/>' : `>${content}</${name}>`}`;
}

const seconds = (ms: number): string => (ms / 1_000).toFixed(3);
const nameSuite = ({ group }: Pick<SuiteMonitor, 'group'>): string => group || 'monitors';

/** Readers merge cases of the same class and name, and only ids are unique. */
const identify = (monitor: Omit<SuiteMonitor, 'place'>): Attributes => ({
  name: monitor.name,
  classname: monitor.id,
});

/** A check that some regions saw fail is a failure. One without a verdict is an error. */
function renderOutcome(outcome: Outcome): TestCase {
  const { check, verdict, durationMs, screenshots } = outcome;
  const hasFailed = verdict === 'down' || verdict === 'partial';
  const problem = readStatus(outcome) === 'passed' ? null : hasFailed ? 'failure' : 'error';
  const problems = listProblems(outcome);
  const text = [findTarget(outcome) ?? [], problems].flat().map(escape).join('\n');
  // GitLab and Jenkins show the files that are named this way.
  const attached = screenshots.map((path) => escape(`[[ATTACHMENT|${path}]]`)).join('\n');
  const content = [
    problem && element(problem, { message: problems[0], type: nameVerdict(outcome) }, text),
    attached && element('system-out', {}, attached),
  ].join('');
  const place = { file: check.place?.file, line: check.place?.line };
  const attributes = { ...identify(check), ...place, time: seconds(durationMs) };
  return { suite: nameSuite(check), problem, xml: element('testcase', attributes, content) };
}

function count(cases: readonly TestCase[]): Attributes {
  const having = (problem: TestCase['problem']) => cases.filter((one) => one.problem === problem);
  return {
    tests: cases.length,
    failures: having('failure').length,
    errors: having('error').length,
    skipped: having('skipped').length,
  };
}

export function renderJunit({ outcomes, skipped, durationMs }: SuiteResult): string {
  const cases = [
    ...outcomes.map(renderOutcome),
    ...skipped.map((one): TestCase => {
      const xml = element('testcase', identify(one), element('skipped', { message: one.reason }));
      return { suite: nameSuite(one), problem: 'skipped', xml };
    }),
  ];
  const suites = Array.from(
    Map.groupBy(cases, ({ suite }) => suite),
    ([name, own]) =>
      element('testsuite', { name, ...count(own) }, `\n${own.map(({ xml }) => xml).join('\n')}\n`),
  );
  const attributes = { name: 'trustmonitor check', ...count(cases), time: seconds(durationMs) };
  const root = element('testsuites', attributes, `\n${suites.join('\n')}\n`);
  return `<?xml version="1.0" encoding="UTF-8"?>\n${root}\n`;
}
