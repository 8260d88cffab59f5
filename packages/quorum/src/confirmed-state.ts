/**
 * A monitor's confirmed state: the last one on which enough rounds in a row agreed. Incidents follow it, and the visible
 * verdict adds `degraded` and `unknown` on top. It is stored in the field `standing`, which keeps its released name.
 */
import type { Verdict } from '@trustmonitor/protocol';
import type { ConfirmedState, MonitorState } from './types.ts';

type Stored = Pick<MonitorState, 'standing'>;

/** A new monitor counts as `up`, because a failure needs confirmation and health does not. */
export const confirmedStateOf = ({ standing }: Stored): ConfirmedState => standing ?? 'up';

/** False for a new monitor, and after an edit unless an incident is open. */
export const hasConfirmedState = ({ standing }: Stored): boolean => standing !== null;

/** The state that a round speaks for. Slow answers are still answers, so `degraded` is `up`. */
export function stateOf(verdict: Exclude<Verdict, 'unknown'>): ConfirmedState {
  return verdict === 'degraded' ? 'up' : verdict;
}
