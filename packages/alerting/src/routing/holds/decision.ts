/** What a receiver is about to be notified of, which a hold can delay. */
import type { ItemStep } from '../model/message.ts';
import { isPending, type Receiver, type Suppression } from '../model/receiver.ts';

export interface Decision {
  /** As it is after the notifications. */
  readonly receiver: Receiver;
  /** The notifications to send, in this order. */
  readonly steps: readonly ItemStep[];
  /** They are its first page since it was notified of an acknowledgement. */
  readonly isPagedAgain?: boolean;
  /** The key of the peer whose page stands for one that was left out. */
  readonly coveredBy?: string;
}

/** The kind of notification that is due. `handover`: the first, of an acknowledged alert. `repeat`: a reminder or a step. */
export type Due = 'first' | 'handover' | 'update' | 'repeat' | 'recovery';

/** Only a new object is written to the database, so a receiver that is unchanged stays the same object. */
export function sendNothing(receiver: Receiver, suppression: Suppression | null): Decision {
  const isUnchanged = isSame(receiver.hold, suppression);
  if (isUnchanged) return { receiver, steps: [] };
  const isKept = suppression !== null && suppression.kind !== 'escalation' && isPending(receiver);
  return {
    receiver: { ...receiver, hold: suppression, ...(isKept && { lastHold: suppression }) },
    steps: [],
  };
}

function isSame(a: Suppression | null, b: Suppression | null): boolean {
  if (a === null || b === null) return a === b;
  return (['kind', 'by', 'untilMs', 'why', 'who', 'alert'] as const).every(
    (field) => a[field] === b[field],
  );
}

/** Asks the stages: see `stages.ts`. */
export type Hold = (due: Due) => Suppression | null;
