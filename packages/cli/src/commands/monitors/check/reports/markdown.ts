/** A report for a pull request's comment or a job's summary. */
import { printable } from '@trustmonitor/cli-base/output/printable';
import {
  findTarget,
  formatPlace,
  listProblems,
  listUnpassed,
  nameVerdict,
  summarize,
  type Outcome,
  type SuiteResult,
} from '../suite/outcome.ts';

/** A comment on GitHub has at most 65,536 characters. */
const MAX_CHARACTERS = 60_000;

/** In a code span, text makes no link, image or mention. */
function code(text: string): string {
  const longest = Math.max(0, ...(text.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = '`'.repeat(longest + 1);
  return `${fence} ${printable(text)} ${fence}`;
}

function renderOutcome(outcome: Outcome): string {
  const { check, screenshots } = outcome;
  const [place, target] = [formatPlace(check), findTarget(outcome)];
  return [
    `**${nameVerdict(outcome)}**: ${code(check.name)}${place ? ` at ${code(place)}` : ''}`,
    '',
    ...(target === undefined ? [] : [`- Target: ${code(target)}`]),
    ...listProblems(outcome).map((problem) => `- ${code(problem)}`),
    ...screenshots.map((path) => `- Screenshot: ${code(path)}`),
  ].join('\n');
}

export function renderMarkdown(result: SuiteResult): string {
  const sections = listUnpassed(result).map(renderOutcome);
  let length = 0;
  const shown = sections.filter((section) => (length += section.length + 2) <= MAX_CHARACTERS);
  const omitted = sections.length - shown.length;
  const rest = omitted === 0 ? [] : [`The job's log has ${omitted} more.`];
  return `${[`### Checks: ${summarize(result)}`, ...shown, ...rest].join('\n\n')}\n`;
}
