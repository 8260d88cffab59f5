/** The states that a status page shows, and which of several is shown. Pure. */
import type { Verdict } from '@trustmonitor/protocol';

/** From best to worst. */
const ORDER = ['operational', 'maintenance', 'unknown', 'degraded', 'partial', 'down'] as const;

export type State = (typeof ORDER)[number];

export const STATES: Readonly<Record<Verdict, State>> = {
  up: 'operational',
  degraded: 'degraded',
  partial: 'partial',
  down: 'down',
  unknown: 'unknown',
};

export interface Summary {
  readonly state: State;
  readonly isDeclared: boolean;
}

/** The worst state, so that a declaration never hides what is measured. */
export function summaryOf(all: readonly Summary[]): Summary {
  const state = ORDER.findLast((one) => all.some((part) => part.state === one));
  if (state === undefined) return { state: 'unknown', isDeclared: false };
  return { state, isDeclared: all.every((part) => part.state !== state || part.isDeclared) };
}
