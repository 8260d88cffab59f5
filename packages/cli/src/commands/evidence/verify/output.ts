/**
 * Prints the results. Verified data goes to stdout and check results to stderr; unverified data is never printed.
 * The result and its meaning come first. A pipe then gets the lines that scripts read, which a terminal gets on request.
 */
import { PDF_PAGES_UNSIGNED, type Proof } from '@trustmonitor/evidence';
import type { EvidenceFile, Unpacked } from '@trustmonitor/evidence/files';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { checkLines } from '@trustmonitor/cli-base/output/table';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { plural } from '@trustmonitor/cli-base/output/words';
import type { NetworkCheck } from './online.ts';
import { asFacts, present } from './print.ts';

export interface Checked {
  readonly file: EvidenceFile;
  readonly proof: Proof;
  readonly network: readonly NetworkCheck[];
}

export interface Manner {
  readonly nowMs: number;
  readonly quiet?: boolean;
  readonly verbose?: boolean;
  readonly printStatement?: boolean;
}

export const hasPassed = ({ proof, network }: Checked): boolean =>
  proof.report.passed && network.every(({ ok }) => ok);

export function fileAsJson(
  { file, proof, network }: Checked,
  { nowMs, printStatement }: Manner,
): object {
  const {
    answer,
    key,
    report: { statement },
  } = proof;
  return {
    file: file.name,
    ...(answer !== null && { ...answer, facts: undefined }),
    ...(key !== null && { fingerprint: key.fingerprint }),
    ...(file.pdf !== null && {
      pdf: { file: file.pdf, pagesVerified: false, note: PDF_PAGES_UNSIGNED },
    }),
    ...present(proof, nowMs).json,
    ...(printStatement === true && statement !== null && { statement }),
    ...(network.length > 0 && { network }),
  };
}

/** `isAlone`: the user named this one file, so it needs no heading. */
export function printFile(
  { file, proof, network }: Checked,
  isAlone: boolean,
  manner: Manner,
  terminal: Terminal,
): void {
  const { nowMs, quiet = false, verbose = false, printStatement = false } = manner;
  const { paintStderr, stdoutIsTerminal } = terminal;
  const { statement } = proof.report;
  const found = present(proof, nowMs);
  const isBrief = stdoutIsTerminal && !verbose;
  if (!quiet) {
    if (!isAlone) terminal.say(paintStderr('dim', file.name));
    terminal.say(`${describeResult({ file, proof, network }, paintStderr)}\n`);
    if (!stdoutIsTerminal && proof.answer !== null)
      terminal.say(`${printable(proof.answer.headline)}\n`);
    if (stdoutIsTerminal && !printStatement) printAnswer(proof, terminal);
    if (!isBrief) terminal.say(found.checks(paintStderr));
    terminal.say(
      found.result(paintStderr) +
        (file.pdf === null || statement === null ? '' : ' (the attachment only)'),
    );
    for (const line of checkLines(network, paintStderr, 18)) terminal.say(line);
  }
  if (statement !== null && printStatement) terminal.json(statement);
  else if (statement !== null && !quiet && !isBrief) {
    terminal.facts([...(isAlone ? [] : [{ name: 'File', text: file.name }]), ...found.facts]);
  }
  if (!quiet && !isAlone) terminal.say('');
}

/** It avoids the words PASSED and FAILED, which scripts count. */
function describeResult(checked: Checked, paint: Paint): string {
  const { passed, malformed } = checked.proof.report;
  const what = checked.file.pdf === null ? 'this file' : 'the attachment of this PDF';
  if (hasPassed(checked))
    return `${paint('green', 'Verified:')} ${what} was signed under the key that you named, and has not been changed since.`;
  const why = passed
    ? 'is intact, but the server does not confirm it. It may be out of date'
    : malformed
      ? 'cannot be read as evidence, so it proves nothing'
      : 'fails a check, so do not rely on it';
  return `${paint('red', 'Not verified:')} ${what} ${why}.`;
}

/** What precedes the files' own results, so that a good first file is not taken for the result of all. */
export function printLead(
  all: readonly Checked[],
  { refused }: Unpacked,
  { quiet }: Manner,
  terminal: Terminal,
): void {
  if (quiet === true || (all.length === 1 && refused.length === 0)) return;
  const [paint, total] = [terminal.paintStderr, all.length + refused.length];
  const failed = total - all.filter(hasPassed).length;
  terminal.say(
    failed === 0
      ? `${paint('green', 'Verified:')} all ${total} signed files are under the key that you named, and none has been changed.\n`
      : `${paint('red', 'Not verified:')} do not rely on ${failed} of ${plural(total, 'file')}. The reasons follow.\n`,
  );
}

function printAnswer({ kind, answer, key, report: { grade } }: Proof, terminal: Terminal): void {
  if (answer === null || key === null || grade === null) return;
  const outages = kind === 'incident' ? answer.outages : [];
  terminal.print(`${terminal.paint('bold', printable(answer.headline))}\n`);
  terminal.facts([
    ...asFacts(answer.facts),
    ...outages.map(({ confirmed }) => ({ name: 'Confirmed', text: confirmed })),
    { name: 'Key', text: `${key.fingerprint}, the one that you named` },
  ]);
  terminal.print(`\n${printable(answer.trust)}`);
  for (const note of [`Grade ${grade.level} of 3: ${grade.sentence}`, ...grade.notes]) {
    terminal.print(terminal.paint('dim', `  - ${printable(note)}`));
  }
  terminal.print('');
}

/** What follows the files' own results. */
export function printTotal(
  all: readonly Checked[],
  { refused, skipped }: Unpacked,
  { quiet }: Manner,
  terminal: Terminal,
): void {
  const paint = terminal.paintStderr;
  // Also when quiet, because an exit code alone would seem to vouch for the pages.
  const hasPdf = all.some(({ file, proof }) => file.pdf !== null && proof.report.passed);
  if (hasPdf) terminal.say(paint('yellow', PDF_PAGES_UNSIGNED));
  if (quiet === true) return;
  for (const name of skipped) terminal.say(`Skipped ${name}: it is not an evidence file`);
  for (const { name, reason } of refused)
    terminal.say(`${paint('red', 'FAILED:')} ${name}: ${reason}`);
  const total = all.length + refused.length;
  if (total === 1) return;
  const failed = [...all.filter((one) => !hasPassed(one)).map(({ file }) => file), ...refused];
  terminal.say(
    failed.length === 0
      ? `${paint('green', 'PASSED:')} ${plural(total, 'signed file')}${hasPdf ? ', without the pages of any PDF' : ''}`
      : `${paint('red', 'FAILED:')} ${failed.length} of ${total} files: ${failed.map(({ name }) => name).join(', ')}`,
  );
}
