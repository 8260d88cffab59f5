/** Prints findings as a table. */
import {
  summariseFindings,
  titleFinding,
  type Finding,
  type Level,
} from '@trustmonitor/protocol/diagnosis';
import type { Colour, Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';

const COLOURS: Readonly<Record<Level, Colour>> = { ok: 'green', warn: 'yellow', fail: 'red' };

export function renderFindings(findings: readonly Finding[], paint: Paint): string {
  const width = Math.max(...findings.map(({ name }) => titleFinding(name).length));
  const lines = findings.flatMap(({ name, level, seen, advice }) => {
    const line = `${paint(COLOURS[level], level.padEnd(4))}  ${printable(titleFinding(name)).padEnd(width)}  ${printable(seen)}`;
    const indent = ' '.repeat(width + 8);
    return advice === null
      ? [line]
      : [line, `${indent}${paint('bold', 'try:')} ${printable(advice)}`];
  });
  return [...lines, '', summariseFindings(findings)].join('\n');
}
