/** The question that a write asks before it takes something away. */
import type { ActReview } from '@trustmonitor/protocol';

/** The person has cancelled an action, which is no failure to show. */
export class Declined extends Error {}

export interface ReviewQuestion {
  readonly review: ActReview;
  readonly answer: (isConfirmed: boolean) => void;
}

let waiting: readonly ReviewQuestion[] = [];
const listeners = new Set<() => void>();

function setWaiting(questions: readonly ReviewQuestion[]): void {
  waiting = questions;
  for (const listener of listeners) listener();
}

export const reviewQuestion = {
  get: (): ReviewQuestion | null => waiting[0] ?? null,
  subscribe: (listener: () => void): (() => void) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  },
};

export function askAbout(review: ActReview): Promise<boolean> {
  return new Promise((resolve) => {
    const question: ReviewQuestion = {
      review,
      answer: (isConfirmed) => {
        setWaiting(waiting.filter((one) => one !== question));
        resolve(isConfirmed);
      },
    };
    setWaiting([...waiting, question]);
  });
}
