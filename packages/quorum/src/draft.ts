/** The working state of one `step` call. The states in it are never mutated. */
import type { Effect, MonitorState } from './types.ts';

export interface Draft {
  state: MonitorState;
  readonly effects: Effect[];
  /** While set, an incident needs one extra round, opened after this time. */
  readonly heldSince: number | null;
}

export function change(draft: Draft, fields: Partial<MonitorState>): void {
  draft.state = { ...draft.state, ...fields };
}

export function emit(draft: Draft, effect: Effect): void {
  draft.effects.push(effect);
}
