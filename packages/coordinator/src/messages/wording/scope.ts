/**
 * Which messages a `title` or `text` at the top of a wording is for. It words outages, and others only if the variables
 * that it reads show that its author has thought of them. Nothing is rendered to find out.
 */
import { parseLiquid } from '@trustmonitor/channels';
import { listTemplates, type Wording, type WordingField } from '@trustmonitor/protocol';
import { STATUSES, WORDING_KINDS, type Variables } from './variables.ts';

export interface Scope {
  readonly kinds: readonly Variables['kind'][];
  readonly statuses: readonly Variables['status'][];
}

/** The standard words, which are right for every message. */
const STANDARD: Readonly<Record<WordingField, readonly string[]>> = {
  title: ['title'],
  text: ['title', 'text', 'facts'],
};

export function findScope(source: string, field: WordingField): Scope {
  const read = new Set(
    parseLiquid(source)
      .listVariables()
      .map(([name]) => name),
  );
  const prints = (name: string): boolean =>
    read.has(name) &&
    new RegExp(String.raw`(?:\{\{[^}]*|\sin\s+)(?<![\w."'])${name}\b`).test(source);
  const names = (word: string): boolean => new RegExp(`["']${word}["']`).test(source);
  const isFrame = STANDARD[field].some(prints);
  // A branch for "resolved" makes the rest a text for outages, unless it asks for the kind too.
  const isForAllKinds = read.has('kind')
    ? prints('kind') || names('outage')
    : isFrame && (!read.has('status') || prints('status'));
  const isForAllStatuses = read.has('status') ? prints('status') : isFrame;
  return {
    kinds: WORDING_KINDS.filter(
      (kind) => kind === 'outage' || isForAllKinds || (read.has('kind') && names(kind)),
    ),
    statuses: STATUSES.filter(
      (status) =>
        status === 'firing' ||
        isForAllStatuses ||
        (read.has('status') && (status === 'resolved' || names(status))),
    ),
  };
}

const KINDS = { outage: 'outages', flapping: 'flapping', warning: 'warnings', notice: 'notices' };
const STEPS = { acknowledged: 'acknowledgements', resolved: 'recoveries', ended: 'other ends' };
const list = (words: readonly string[]): string => new Intl.ListFormat('en-GB').format(words);

/** `outages only`, `outages, and their recoveries`, `all messages`. */
function describeScope({ kinds, statuses }: Scope): string {
  if (kinds.length + statuses.length === WORDING_KINDS.length + STATUSES.length)
    return 'all messages';
  const steps = statuses.flatMap((status) => (status === 'firing' ? [] : STEPS[status]));
  const what = list(kinds.map((kind) => KINDS[kind]));
  return steps.length === 0 ? `${what} only` : `${what}, and their ${list(steps)}`;
}

/** For the form and `plan`: what each field at the top words. */
export const describeScopes = (wording?: Wording): Partial<Record<WordingField, string>> =>
  Object.fromEntries(
    listTemplates(wording)
      .filter(({ message }) => message === undefined)
      .map(({ field, source }) => [field, describeScope(findScope(source, field))]),
  );
