/**
 * A named escalation is a top-level routing rule that has a name, and matches only the label by which
 * monitors choose it. So every release routes it alike.
 */
import type { Selector } from '../selectors/selector.ts';

export const ESCALATION_LABEL = 'escalation';

/** The recipient that stands for all people who can acknowledge. */
export const EVERYBODY = 'people:all';

/** The recipient that stands for the shared channels, also those that are added later. */
export const ALL_CHANNELS = 'channels:all';

interface Rule {
  readonly name?: string;
  readonly match?: Selector;
  readonly severity?: readonly string[];
  readonly hours?: readonly object[];
}

/** The value of the label that chooses this top-level rule; null if it is no named escalation. */
export function escalationIdOf({ name, match, severity, hours }: Rule): string | null {
  const { labels = {}, ...others } = match ?? {};
  const id = labels[ESCALATION_LABEL];
  const isPlain =
    Object.keys(labels).length + Object.keys(others).length === 1 && !severity && !hours;
  return name !== undefined && isPlain && id?.includes('*') === false ? id : null;
}

/** `routes`, and those named escalations of `before` for which `isKept` holds. The first match wins, so each keeps its position. */
export function keepEscalations<R extends Rule>(
  routes: readonly R[],
  before: readonly R[],
  isKept: (id: string) => boolean,
): R[] {
  const all = [...routes];
  for (const [i, rule] of before.entries()) {
    const id = escalationIdOf(rule);
    if (id !== null && isKept(id)) all.splice(i, 0, rule);
  }
  return all;
}
