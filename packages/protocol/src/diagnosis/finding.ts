/** A finding has a level, an observation and advice. */
import type { NoticeTopic } from '../api/notices.ts';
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

const NOTICE_TITLES: Readonly<Record<NoticeTopic, string>> = {
  'rounds.overdue': 'late checks',
  'outbox.growing': 'late notifications',
  'outbox.given_up': 'failed notifications',
  'region.lost': 'offline region',
  'broker.away': 'broker',
  'database.away': 'database',
  'region.quarantined': 'quarantined region',
  'quarantine.withheld': 'unreliable regions',
  'fleet.held': 'held incidents',
  'credential.ending': 'expiry',
  'clock.wrong': 'wrong clock',
  'log.refused': 'refused log',
  'timestamp.failing': 'time-stamps',
  'report.failing': 'monthly report',
  'selfcheck.failing': 'self-check',
  'monitoring.gap': 'monitoring gap',
  'disk.filling': 'disk space',
  'resource.exhausted': 'resources',
  'outage.unrecorded': 'unrecorded outage',
  'subscribers.failing': 'subscribers',
  'backup.failing': 'backup',
  'oncall.gap': 'uncovered on-call hours',
  'paging.gap': 'paging',
  'evidence.discarded': 'discarded evidence',
  'evidence.failing': 'invalid evidence',
  'evidence.limit': 'evidence limit',
  'chat.disconnected': 'chat buttons',
  'server.limited': 'rate limit',
};

const TITLES: ReadonlyMap<string, string> = new Map([
  ...Object.entries(NOTICE_TITLES),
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
