/** GitHub's workflow commands, which annotate each monitor that did not pass at its line. */
import { relative, sep } from 'node:path';
import { printable } from '@trustmonitor/cli-base/output/printable';
import {
  findTarget,
  listProblems,
  listUnpassed,
  nameVerdict,
  type SuiteResult,
} from '../suite/outcome.ts';

const escapeData = (text: string): string => printable(text).replaceAll('%', '%25');
const escapeProperty = (text: string): string =>
  escapeData(text).replace(/[:,]/g, encodeURIComponent);

/** `workspace` is the root of the repository, to which GitHub wants paths to be relative. */
export function renderAnnotations(result: SuiteResult, workspace: string): string {
  const commands = listUnpassed(result).map((outcome) => {
    const { name, place } = outcome.check;
    const file = place && relative(workspace, place.file).replaceAll(sep, '/');
    const properties = [
      ...(place && file ? [`file=${escapeProperty(file)}`, `line=${place.line}`] : []),
      `title=${escapeProperty(`${name}: ${nameVerdict(outcome)}`)}`,
    ];
    const lines = [findTarget(outcome) ?? [], listProblems(outcome)].flat();
    return `::error ${properties.join(',')}::${lines.map(escapeData).join('%0A')}\n`;
  });
  return commands.join('');
}
