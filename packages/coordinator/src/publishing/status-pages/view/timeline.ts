/** The public timeline of an incident: its signed steps and its updates. Pure. */
import { formatTimestamp, dateStep, type UpdatePhase } from '@trustmonitor/protocol';
import type { Words } from '../languages/index.ts';
import type { PublicNote, PublicStep } from '../tables/status-pages-table.ts';
import { STATES } from './state.ts';
import type { IncidentView } from './view.ts';
import { fill } from './words.ts';

export interface TimelineItem {
  /** The digest of a signed record in hex, or the id of an update. */
  readonly id: string;
  readonly at: string;
  /** Of a step that agents saw while they were cut off, and that was signed later. */
  readonly signedAt?: string;
  /** Plain text for a signed step, Markdown for an update. */
  readonly text: string;
  readonly kind: 'record' | 'note';
  readonly phase: UpdatePhase | null;
  /** Corrections, oldest first. */
  readonly edits: PublicNote['edits'];
  /** Whether a measured incident was over by then. */
  readonly isOver: boolean;
}

/** Oldest first. */
export function timelineOf(incident: IncidentView, words: Words): TimelineItem[] {
  const { notes, beganAtMs, resolvedAtMs } = incident;
  const records = changesOf(incident).map(
    ({ at: signedAt, decidedAt, step, verdict, digest }): TimelineItem => {
      const seenAt = dateStep(signedAt, decidedAt);
      // What was confirmed during maintenance is news only once the outage outlasts it.
      const at = Date.parse(seenAt) < beganAtMs ? formatTimestamp(beganAtMs) : seenAt;
      const state = verdict === null ? null : lowered(words.states[STATES[verdict]]);
      const isOver = step === 'resolve' || step === 'amend';
      const label = words.steps[isOver && incident.isUnobserved ? 'unobserved' : step];
      const what = state === null ? label : `${label}: ${state}`;
      const text = step === 'open' ? what + describeAgreement(incident, words) : what;
      return {
        id: digest,
        at,
        kind: 'record',
        phase: null,
        edits: [],
        isOver,
        text,
        ...(seenAt !== signedAt && { signedAt }),
      };
    },
  );
  const updates = notes.map((note) => ({
    ...noteItem(note),
    isOver: resolvedAtMs !== null && Date.parse(note.at) >= resolvedAtMs,
  }));
  return inOrder([...records, ...updates]);
}

/** A step that repeats the verdict records a new reason, which is not public. */
export const changesOf = ({ steps }: Pick<IncidentView, 'steps'>): PublicStep[] =>
  steps.filter(({ step, verdict }, at) => step !== 'update' || verdict !== steps[at - 1]?.verdict);

export const noteItem = ({ id, at, text, phase, edits }: PublicNote): TimelineItem => ({
  id,
  at,
  text,
  phase,
  edits,
  kind: 'note',
  isOver: false,
});

export const inOrder = (items: readonly TimelineItem[]): TimelineItem[] =>
  items.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));

const lowered = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

/** `. 3 of 5 regions agreed`, to follow a sentence. Empty for a single region. */
export const describeAgreement = ({ regionsDown, regions }: IncidentView, words: Words): string =>
  regions < 2 ? '' : `. ${fill(words.incident.agreement, { down: regionsDown, all: regions })}`;

/** `Identified: the disk is full` */
export const withPhase = ({ phase, text }: TimelineItem, words: Words): string =>
  [phase === null ? '' : words.phases[phase], text].filter((part) => part !== '').join(': ');

/** The phase of an ongoing incident after these entries. */
export function phaseAfter(timeline: readonly Pick<TimelineItem, 'phase'>[]): UpdatePhase | null {
  return timeline.findLast(({ phase }) => phase !== null && phase !== 'postmortem')?.phase ?? null;
}
