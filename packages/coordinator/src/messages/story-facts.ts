/** The building blocks of a story, shared by all message types, without markup. Pure. */
import { cut, type Fact, type Link, type Story } from '@trustmonitor/channels';
import { describeUnobservedTime } from '@trustmonitor/evidence';
import {
  formatSpan,
  outageLength,
  plannedLength,
  type IncidentResource,
  type Timestamp,
} from '@trustmonitor/protocol';
import type { Acknowledgement, NamedMonitor } from './kind.ts';
import type { LocalTime } from './local-time.ts';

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

export type Span = Pick<Story, 'since' | 'at'> &
  Partial<Pick<IncidentResource, 'beganAt' | 'endedAt' | 'outageMs' | 'unobservedMs'>> & {
    readonly notifiedAt?: Timestamp;
  };

export const findStart = ({ beganAt, since }: Span): Timestamp => beganAt ?? since;

/** In ms. A stored message may have its length without its start. */
export function measureSpan(
  { since, beganAt, endedAt = null, ...span }: Span,
  now: Timestamp,
): number {
  if (beganAt === undefined && span.outageMs !== undefined) return span.outageMs;
  return outageLength({ ...span, beganAt: beganAt ?? since, endedAt }, Date.parse(now));
}

/** `1 h 5 min` */
export const formatLength = (span: Span): string =>
  formatSpan(measureSpan(span, span.notifiedAt ?? span.at));

/** `4 min, of which 2 min 26 s were planned`, for an outage that has outlasted its maintenance. */
export function formatWholeLength(span: Span): string {
  const { beganAt, endedAt = null } = span;
  const plannedMs = beganAt === undefined ? 0 : plannedLength({ ...span, beganAt, endedAt });
  if (plannedMs === 0 || span.outageMs === undefined) return formatLength(span);
  return `${formatSpan(span.outageMs)}, of which ${formatSpan(plannedMs)} were planned`;
}

/** `Since 03:12 CET.` or `Began at 03:12 CET, and lasted 5 min.` */
export function describeSpan(span: Span, isOver: boolean, time: LocalTime): string {
  const since = time.show(span.since);
  if (!isOver || span.since === span.at) return `Since ${since}.`;
  return `Began at ${since}, and lasted ${formatLength(span)}.`;
}

export const monitorFacts = ({ name, target }: NamedMonitor): Fact[] => [
  fact('Monitor', name),
  fact('Target', target),
];

/** A single region tells nothing: it is the only one, or the summary names it. */
export const regionFacts = (regions: readonly string[]): Fact[] =>
  regions.length > 1 ? listFact('Regions', regions) : [];

export const uncheckedFacts = ({ unchecked = 0 }: { readonly unchecked?: number }): Fact[] =>
  unchecked === 0 ? [] : [fact('Not checked', `${unchecked} monitor${unchecked === 1 ? '' : 's'}`)];

/** What the length leaves out. */
export const unobservedFacts = ({ unobservedMs }: Pick<Span, 'unobservedMs'>): Fact[] =>
  unobservedMs === undefined ? [] : [fact('Not observed', describeUnobservedTime(unobservedMs))];

export function timeFacts(span: Span, isOver: boolean): Fact[] {
  return [
    fact('Since', formatUtc(findStart(span))),
    ...factIf('Lasted', isOver ? formatWholeLength(span) : null),
    ...unobservedFacts(span),
  ];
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
  return runbook === null || isHttp(runbook) ? [] : [fact(RUNBOOK, runbook)];
}

function isHttp(url: string): boolean {
  return /^https?:\/\/[^\s]+$/.test(url) && URL.canParse(url);
}

const HANDED_OVER = 'Handed over';
const ACKNOWLEDGED_UNTIL = 'Acknowledged until';
export const VENDOR = 'Vendor';
export const RUNBOOK = 'Runbook';

/** These say whether and how the reader has to act, so an alert's line in a group keeps them. */
export const isKeyFact = ({ label }: Fact): boolean =>
  [HANDED_OVER, ACKNOWLEDGED_UNTIL, VENDOR, RUNBOOK].includes(label);

/** Whether it is about an acknowledgement. */
export const isAckFact = ({ label }: Fact): boolean =>
  [HANDED_OVER, ACKNOWLEDGED_UNTIL, 'Note'].includes(label);

export const nameAcknowledger = ({ by, name }: Acknowledgement): string => name ?? by;

const MAX_ACTOR = 24;

/** Of `sms (phone ending in 104)`, the digits say who. */
const shortenActor = (name: string): string =>
  /\((phone ending in \d+)\)$/.exec(name)?.[1] ?? cut(name, MAX_ACTOR);

/** For a title. */
export const describeAck = (acknowledged: Acknowledgement | undefined): string =>
  `acknowledged${acknowledged ? ` by ${shortenActor(nameAcknowledger(acknowledged))}` : ''}`;

/** What the title does not say of an acknowledgement. */
export function ackFacts(
  { type, acknowledged }: { readonly type: string; readonly acknowledged?: Acknowledgement },
  time: LocalTime,
): Fact[] {
  if (acknowledged === undefined) return [];
  const [by, { until }] = [nameAcknowledger(acknowledged), acknowledged];
  return [
    ...(type.endsWith('.reminder') ? [fact(HANDED_OVER, `acknowledged by ${by}`)] : []),
    ...factIf(ACKNOWLEDGED_UNTIL, until && time.show(until)),
  ];
}
