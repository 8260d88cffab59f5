/** Turns the gaps in who is on call into notices, once they are less than a day away. Pure. */
import type { Problem } from '../../coverage/problems.ts';
import { WARN_AHEAD_MS } from '../../coverage/rotation-warning.ts';
import type { Notice } from './notices.ts';

export const SHIFT_TOPIC = 'oncall.gap';

export function findShiftNotices(problems: readonly Problem[], nowMs: number): Notice[] {
  const due = problems
    .filter(({ fromMs = 0 }) => fromMs < nowMs + WARN_AHEAD_MS)
    .toSorted((a, b) => (a.fromMs ?? 0) - (b.fromMs ?? 0))
    .flatMap(({ notice }) => notice ?? []);
  return [...new Set(due.map(({ subject }) => subject))].map((subject) => {
    const details = new Set(due.filter((one) => one.subject === subject).map((one) => one.detail));
    return { topic: SHIFT_TOPIC, subject, detail: [...details].join('. '), blinds: false };
  });
}
