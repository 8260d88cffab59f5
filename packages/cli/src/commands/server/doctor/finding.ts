/** A finding of `doctor` has a level, an observation and advice. */
import type { Colour, Paint } from '../../../platform/output/paint.ts';
import { printable } from '../../../platform/output/printable.ts';
import { plural } from '../../../platform/output/words.ts';

export type Level = 'ok' | 'warn' | 'fail';

export interface Finding {
  readonly name: string;
  readonly level: Level;
  readonly seen: string;
  /** How to fix it; null if nothing is wrong. */
  readonly advice: string | null;
}

export function ok(name: string, seen: string): Finding {
  return { name, level: 'ok', seen, advice: null };
}

export function warn(name: string, seen: string, advice: string): Finding {
  return { name, level: 'warn', seen, advice };
}

export function fail(name: string, seen: string, advice: string): Finding {
  return { name, level: 'fail', seen, advice };
}

const ORDER: readonly Level[] = ['ok', 'warn', 'fail'];

export function worst(findings: readonly Finding[]): Level {
  return ORDER[Math.max(0, ...findings.map(({ level }) => ORDER.indexOf(level)))] ?? 'ok';
}

const COLOURS: Readonly<Record<Level, Colour>> = { ok: 'green', warn: 'yellow', fail: 'red' };

export function renderFindings(findings: readonly Finding[], paint: Paint): string {
  const width = Math.max(...findings.map(({ name }) => name.length));
  const lines = findings.flatMap(({ name, level, seen, advice }) => {
    const line = `${paint(COLOURS[level], level.padEnd(4))}  ${printable(name).padEnd(width)}  ${printable(seen)}`;
    const indent = ' '.repeat(width + 8);
    return advice === null ? [line] : [line, `${indent}${paint('bold', 'try:')} ${advice}`];
  });
  return [...lines, '', summaryOf(findings)].join('\n');
}

function summaryOf(findings: readonly Finding[]): string {
  const count = (level: Level) => findings.filter((finding) => finding.level === level).length;
  if (count('fail') > 0)
    return `${plural(count('fail'), 'thing')} wrong, ${plural(count('warn'), 'warning')}`;
  return count('warn') > 0
    ? `${plural(count('warn'), 'warning')} to look into`
    : 'no problems found';
}
