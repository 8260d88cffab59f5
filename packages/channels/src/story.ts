/**
 * A message in a neutral form: plain text with untrusted parts, which each format must escape. The coordinator
 * writes the words, in its `messages/kinds/`.
 */
import type { Severity } from '@trustmonitor/alerting';
import type { Timestamp } from '@trustmonitor/protocol';

export interface Fact {
  readonly label: string;
  readonly value: string;
  /** For a line of a grouped message: the page of its alert. */
  readonly link?: Link;
}

export interface Link {
  readonly label: string;
  readonly url: string;
  /** A POST to it acknowledges the alert. A GET shows a page with a button for that. */
  readonly isAction?: true;
}

/** What every message to a person has. */
export interface Content {
  /** Name, state and reason, short enough for a lock screen. */
  readonly title: string;
  /** The sentences below the title; may be empty. */
  readonly lead: string;
  readonly facts: readonly Fact[];
  /** HTTP addresses only. */
  readonly links: readonly Link[];
}

/** The content of an alert, with its state. */
export interface Story extends Content {
  /** The lead with its line breaks, if an operator's wording wrote it. It is short enough for every receiver. */
  readonly ownText?: string;
  /** Those of its facts that an operator's title has left out. Its line in a group keeps them. */
  readonly restated?: readonly Fact[];
  /** Further facts for receivers that programs read by label. People find them behind the link. */
  readonly fields?: readonly Fact[];
  /** For a group: the titles after the first, for receivers that have no room for facts. */
  readonly otherTitles?: readonly string[];
  /** Those of them that need an answer. A call reads no others, since its listener waits for the keys. */
  readonly waitingTitles?: readonly string[];
  /** How many more facts are omitted. */
  readonly unnamed: number;
  readonly severity: Severity;
  /** The action for receivers that track alerts; `pulse` opens and closes at once. */
  readonly alert: 'open' | 'acknowledge' | 'close' | 'pulse';
  /** The keys of those alerts, stable from start to end. */
  readonly keys: readonly string[];
  /** Its alert closes, but the monitor is not up. */
  readonly isStillFailing?: boolean;
  /** Its acknowledgement has ended, so a pager must ring again: see `reopening.ts`. */
  readonly reopens?: boolean;
  /** Delivered without a sound, where the receiver can. */
  readonly isQuiet?: boolean;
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

export const isRecovery = ({ alert, isStillFailing }: Story): boolean =>
  alert === 'close' && isStillFailing !== true;

export function markOf(story: Story): string {
  return isRecovery(story) ? '🟢' : MARKS[story.severity];
}

/** Whether a fact's label is a state's mark, as in the lines of a group. */
export const isMark = (label: string): boolean => /^\p{Emoji_Presentation}$/u.test(label);

/** The start of a fact's line. A state's mark takes no colon. */
export const introduce = (label: string): string => (isMark(label) ? label : `${label}:`);

/** Fields and facts, for receivers that programs read. */
export function listAllFacts({ fields = [], facts }: Story): Fact[] {
  return [...fields, ...facts.filter(({ label }) => !fields.some((one) => one.label === label))];
}

/** Limits the number of lines. If facts are cut, the last line says how many, and where to find them. */
export function factsWithin({ facts, unnamed, links }: Story, max = Infinity): readonly Fact[] {
  if (unnamed === 0 && facts.length <= max) return facts;
  const listed = facts.slice(0, max - 1);
  const [page] = pagesIn(links);
  const where = page === undefined ? '' : `: see the ${page.label.toLowerCase()}`;
  return [
    ...listed,
    { label: 'And', value: `${facts.length - listed.length + unnamed} more${where}` },
  ];
}

/** The links that a tap on the notification itself may open. */
export const pagesIn = (links: readonly Link[]): Link[] =>
  links.filter(({ label }) => label !== 'Acknowledge');
