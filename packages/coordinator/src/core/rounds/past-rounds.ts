/** Tells late votes from foreign ones by a monitor's last round alone. */
import type { Effect, MonitorState } from '@trustmonitor/quorum';

/**
 * The engine remembers past rounds only to tell late votes from foreign ones, and they take a third of a
 * monitor's memory. Round ids sort by time, so the last one is enough: see `classifyRefusal`.
 */
export function withLastRoundOnly(state: MonitorState): MonitorState {
  const { pastRounds } = state;
  return pastRounds.length > 1 ? { ...state, pastRounds: pastRounds.slice(0, 1) } : state;
}

export function classifyRefusal(
  { reason, round }: Pick<Extract<Effect, { type: 'vote.refused' }>, 'reason' | 'round'>,
  { pastRounds: [last = ''] }: Pick<MonitorState, 'pastRounds'>,
): 'late' | 'duplicate' | 'foreign' {
  if (reason === 'late' || reason === 'duplicate') return reason;
  return reason === 'foreign' && round < last ? 'late' : 'foreign';
}
