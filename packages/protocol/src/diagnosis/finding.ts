/** A finding has a level, an observation and advice. */
import { plural } from '../values/amounts.ts';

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

const TITLES: ReadonlyMap<string, string> = new Map([
  ['backup key', 'recovery file'],
  ['gap', 'paging'],
  ['key ring', 'keys'],
  ['witnesses', 'log signers'],
]);

/** What people read. Programs find a finding by its name, which never changes. */
export const titleFinding = (name: string): string => TITLES.get(name) ?? name;

export function summariseFindings(findings: readonly Finding[]): string {
  const count = (level: Level) => findings.filter((finding) => finding.level === level).length;
  if (count('fail') > 0)
    return `${plural(count('fail'), 'thing')} wrong, ${plural(count('warn'), 'warning')}`;
  return count('warn') > 0
    ? `${plural(count('warn'), 'warning')} to look into`
    : 'no problems found';
}
