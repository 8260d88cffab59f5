/** What clients need to know of gaps. Separate from the schema, so that pages can load it alone. */
import type { GapResource } from './gaps.ts';

/** The label of a monitor or a source that is meant to wake nobody. It changes no routing. */
export const SILENT_LABEL = { name: 'silent', value: 'intended' } as const;

/** The value of `Prefer` (RFC 7240) with which a write is refused if it would open a gap. */
export const REFUSE_GAPS = 'handling=strict';

/** Also refuses a write that takes a monitor from what refers to it. Released scripts do not expect that. */
export const REFUSE_LOSSES = `${REFUSE_GAPS}, refuse-losses`;

/** Also holds back an action that takes something away, such as a deletion, and responds with its review. */
export const ASK_FIRST = `${REFUSE_LOSSES}, review`;

/** The value of `Prefer` with which a refused write is repeated once a person has agreed. Its gaps send no notice. */
export const CONFIRM_GAPS = 'gaps-confirmed';

/** Holds the gaps that a write has opened, as sentences with percent-encoding beyond ASCII. */
export const GAPS_HEADER = 'x-trustmonitor-gaps';

/** It is about what refers to a monitor, not about who is notified. Its summary names the monitors. */
export const isReferenceGap = ({ kind }: Pick<GapResource, 'kind'>): boolean =>
  ['rename', 'namesake', 'loss', 'empty_selector'].includes(kind);

const MAX_NAMED = 5;

/** The summary, followed by the first of those that it is about. */
export function describeGap({ kind, summary, monitors, slos, sources }: GapResource): string {
  const names = [
    ...monitors,
    ...slos.map((id) => `SLO ${id}`),
    ...sources.map((id) => `source ${id}`),
  ];
  if (names.length === 0 || isReferenceGap({ kind })) return summary;
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return `${summary} (${names.slice(0, MAX_NAMED).join(', ')}${more})`;
}

export const isMeantSilent = (
  monitor: { readonly labels: Readonly<Record<string, string>> } | null,
): boolean => monitor?.labels[SILENT_LABEL.name] === SILENT_LABEL.value;
