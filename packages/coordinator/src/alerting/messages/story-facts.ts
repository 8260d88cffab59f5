/** The building blocks of a story, shared by all message types, without markup. Pure. */
import type { Fact, Link, Story } from '@trustmonitor/channels';
import { formatSpan, type Timestamp } from '@trustmonitor/protocol';

export { markOf, type Fact, type Link, type Story } from '@trustmonitor/channels';

export function commonOf(
  { summary, at, since }: { summary: string; at: Timestamp; since: Timestamp },
  isOver: boolean,
): Pick<Story, 'title' | 'unnamed' | 'command' | 'alert' | 'at' | 'since'> {
  const alert = isOver ? 'close' : 'open';
  return { title: summary, unnamed: 0, command: null, alert, at, since };
}

export function fact(label: string, value: string): Fact {
  return { label, value };
}

export const factIf = (label: string, value: string | null = null): Fact[] =>
  value === null ? [] : [fact(label, value)];

export const listFact = (label: string, values: readonly string[] = [], by = ', '): Fact[] =>
  values.length === 0 ? [] : [fact(label, values.join(by))];

/** `2026-01-31 12:00:00 UTC` */
export function formatUtc(at: Timestamp): string {
  return `${at.slice(0, 10)} ${at.slice(11, 19)} UTC`;
}

export function timeFacts({ since, at }: Pick<Story, 'since' | 'at'>, isOver: boolean): Fact[] {
  const start = fact('Since', formatUtc(since));
  return isOver ? [start, fact('Lasted', formatSpan(Date.parse(at) - Date.parse(since)))] : [start];
}

/** By label. Skips addresses that are missing, as in messages from older coordinators, or not HTTP. */
export function linksTo(urls: Readonly<Record<string, string | null | undefined>>): Link[] {
  return Object.entries(urls).flatMap(([label, url]) => (url && isHttp(url) ? { label, url } : []));
}

/** The URL of the monitor's runbook, or else of the built-in one; empty if there is none. */
export function runbookOf(of: {
  readonly runbook: string | null;
  readonly links: { readonly runbook?: string };
}): string {
  return of.runbook !== null && isHttp(of.runbook) ? of.runbook : (of.links.runbook ?? '');
}

/** A runbook that is not a URL is shown as text. */
export function runbookFacts(runbook: string | null): Fact[] {
  return runbook === null || isHttp(runbook) ? [] : [fact('Runbook', runbook)];
}

function isHttp(url: string): boolean {
  return /^https?:\/\/[^\s]+$/.test(url) && URL.canParse(url);
}
