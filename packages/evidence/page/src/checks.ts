/** Lists the checks of a verification, and its limits. */
import {
  CHECKS,
  FURTHER_CHECKS,
  NOT_PROVEN,
  REPORT_CHECKS,
  TAKEN_ON_TRUST,
  wasVacuous,
  type CheckCode,
  type CheckResult,
  type Proof,
} from '@trustmonitor/evidence';
import { element, heading, markOf, type Mark } from './dom.ts';

export function checksOf({ kind, report: { checks, passed } }: Proof): Node {
  const codes = Object.keys(kind === 'report' ? REPORT_CHECKS : CHECKS) as CheckCode[];
  const made = checks.map((check) => checkItem(check.code, markFor(check), check.detail));
  const done = new Set(checks.map(({ code }) => code));
  // A passed bundle may need fewer checks: a network without a log has none of its checks.
  const skipped = passed ? [] : codes.filter((code) => !done.has(code));
  const rest = skipped.map((code) =>
    checkItem(code, 'skip', 'not checked: each builds on the last'),
  );
  return element('ol', { class: 'checks' }, ...made, ...rest);
}

/** A vacuous check gets no tick. */
function markFor(check: CheckResult): Mark {
  if (!check.ok) return 'fail';
  return wasVacuous(check) ? 'skip' : 'pass';
}

const SPOKEN: Readonly<Record<Mark, string>> = {
  pass: 'Holds: ',
  fail: 'Fails: ',
  skip: 'Not checked: ',
  warn: 'Caution: ',
};

const TITLES: Readonly<Record<CheckCode, string>> = {
  ...REPORT_CHECKS,
  ...CHECKS,
  ...FURTHER_CHECKS,
};

function checkItem(code: CheckCode, mark: Mark, detail: string): Node {
  return element(
    'li',
    { class: mark, 'data-code': code },
    markOf(mark),
    element('span', {}, element('span', { class: 'spoken' }, SPOKEN[mark]), TITLES[code]),
    element('span', { class: 'detail' }, element('code', {}, code), ` · ${detail}`),
  );
}

export const limitsOf = ({ kind }: Proof): Node[] => [
  ...(kind === 'report' ? endsOf('What this takes on trust', TAKEN_ON_TRUST) : []),
  ...endsOf('What this does not prove', NOT_PROVEN),
];

function endsOf(title: string, ends: readonly string[]): Node[] {
  const items = ends.map((what) => element('li', {}, what));
  return [heading(title), element('ul', { class: 'open-ends' }, ...items)];
}
