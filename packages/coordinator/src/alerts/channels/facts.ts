/** The building blocks of a story, shared by all message types, without markup. Pure. */
import type { Severity } from '@trustmonitor/alerting';
import { formatSpan, type Timestamp } from '@trustmonitor/protocol';

export interface Fact {
  readonly label: string;
  readonly value: string;
  /** For a line of a grouped message: the page of its alert. */
  readonly link?: Link;
}

export interface Link {
  readonly label: string;
  readonly url: string;
}

export interface Story {
  /** One line: what happened and who agrees. */
  readonly title: string;
  /** Why, for its line in a grouped message. */
  readonly reason?: string;
  readonly facts: readonly Fact[];
  /** How many more facts are omitted. */
  readonly unnamed: number;
  /** HTTP addresses only. */
  readonly links: readonly Link[];
  /** The command that verifies the evidence offline; null without evidence. */
  readonly command: string | null;
  readonly severity: Severity;
  /** The action for receivers that track alerts; `pulse` opens and closes at once. */
  readonly alert: 'open' | 'acknowledge' | 'close' | 'pulse';
  /** The keys of those alerts, stable from start to end. */
  readonly keys: readonly string[];
  /** A title that stays the same for the alert's whole life. */
  readonly thread: string;
  /** The monitor or SLO that it concerns, for sorting. */
  readonly subject: string;
  readonly at: Timestamp;
  readonly since: Timestamp;
}

const MARKS: Readonly<Record<Severity, string>> = {
  critical: '🔴',
  error: '🟠',
  warning: '🟡',
  info: '🔵',
};

export function markOf({ alert, severity }: Story): string {
  return alert === 'close' ? '🟢' : MARKS[severity];
}

/** Limits the number of lines. If facts are cut, the last line says how many, and where to find them. */
export function factsWithin({ facts, unnamed, links }: Story, max = Infinity): readonly Fact[] {
  if (unnamed === 0 && facts.length <= max) return facts;
  const listed = facts.slice(0, max - 1);
  const where = links.length === 0 ? '' : `: see the ${links[0]?.label.toLowerCase()}`;
  return [...listed, fact('And', `${facts.length - listed.length + unnamed} more${where}`)];
}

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
