/** The alerts that we raise about a source. They are routed like those that it sends. */
import { HOUR_MS, formatSpan, type Source } from '@trustmonitor/protocol';
import type { Firing, Signal } from './formats/format.ts';
import type { StoredSource, Unreached } from './sources-table.ts';

export const SILENT_KEY = '\0silent';
export const LOSING_KEY = '\0losing';
export const UNREADABLE_KEY = '\0unreadable';
export const UNREACHED_KEY = '\0unreached';
export const TEST_KEY = '\0test';
/** Long enough to try an escalation. */
export const TEST_MS = HOUR_MS;

export const HEARD: Signal = { action: 'resolve', key: SILENT_KEY, resolution: 'it sends again' };

/** One that is still being set up wakes nobody. */
export function reportSilence(
  { definition: { id, name = id }, firedAt }: StoredSource,
  withinMs: number,
): Signal {
  const content = {
    severity: firedAt === null ? 'warning' : 'critical',
    summary: `Source ${name} ${firedAt === null ? 'has sent nothing yet' : 'is silent'}`,
    details: `Nothing has fired for ${formatSpan(withinMs)}. Alerts may be missing, and recent recoveries may be false.`,
    advice: 'Check that the sender runs, can reach this server, and repeats its Watchdog alert.',
    labels: { alertname: 'SourceSilent' },
    links: [],
  } as const;
  return { action: 'fire', key: SILENT_KEY, isMeta: true, content };
}

export function reportLoss({ id, name = id }: Source, details: string): Signal {
  const content = {
    severity: 'critical',
    summary: `Alerts of source ${name} are not getting through`,
    details,
    labels: { alertname: 'SourceOverLimit' },
    links: [],
  } as const;
  return { action: 'fire', key: LOSING_KEY, isMeta: true, content };
}

/** One that is still being set up wakes nobody. */
export function reportUnreadable(
  { id, name = id }: Source,
  details: string,
  hasFired: boolean,
): Signal {
  const content = {
    severity: hasFired ? 'critical' : 'warning',
    summary: `Source ${name} sends alerts that cannot be read`,
    details,
    advice: `Fix the sender. To see how many were lost: trustmonitor sources show ${id}`,
    labels: { alertname: 'SourceUnreadable' },
    links: [],
  } as const;
  return { action: 'fire', key: UNREADABLE_KEY, isMeta: true, content };
}

export const describeUnreached = ({ severity, summary }: Unreached): string =>
  `An alert of severity ${severity} reached nobody: ${summary}`;

/** One severity higher, or it would reach nobody either. */
export function reportUnreached({ id, name = id }: Source, first: Unreached): Signal {
  const content = {
    severity: first.severity === 'info' ? 'warning' : 'error',
    summary: `An alert of source ${name} reached nobody`,
    details: `${describeUnreached(first)}\nFurther ones of that severity are only counted.`,
    advice: `Add a route for the severity ${first.severity}, or page for every severity: trustmonitor sources edit ${id} --urgency high`,
    labels: { alertname: 'SourceUnreached' },
    links: [],
  } as const;
  return { action: 'fire', key: UNREACHED_KEY, isMeta: true, content };
}

export function reportTest({ id, name = id }: Source, by: string): Firing {
  const content = {
    severity: 'critical',
    summary: `Test alert of source ${name}`,
    details: `Nothing is wrong: ${by} is testing who is paged.`,
    advice: `Acknowledge or resolve it. It resolves by itself after ${formatSpan(TEST_MS)}.`,
    labels: { alertname: 'SourceTest' },
    links: [],
  } as const;
  return { action: 'fire', key: TEST_KEY, content };
}

/** Without `expectWithin` it stays an alert, which says what to set. */
export function absorbWatchdog(signal: Signal, { id, expectWithin }: Source): Signal {
  if (signal.action !== 'fire' || signal.isWatchdog !== true) return signal;
  if (expectWithin !== undefined) {
    return { action: 'resolve', key: signal.key, resolution: 'it now counts as a sign of life' };
  }
  const advice = `To be alerted when it stops instead: trustmonitor sources edit ${id} --expect-within 5m`;
  return { ...signal, isMeta: true, content: { ...signal.content, advice } };
}
