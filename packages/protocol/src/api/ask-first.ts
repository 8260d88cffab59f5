/** How the console and the command line send a write that a person may have to agree to. */
import type { ActReview } from '../errors.ts';

interface Steps<T> {
  /** Sends the write with `ASK_FIRST`. */
  readonly request: () => Promise<T>;
  /** Undefined for an error that a person cannot overrule. */
  readonly findReview: (error: unknown) => ActReview | undefined;
  /** Throws unless the person agrees. `error` is the one that holds the review. */
  readonly agree: (review: ActReview, error: unknown) => Promise<void>;
  /** Sends the write with `CONFIRM_GAPS`. */
  readonly confirm: () => Promise<T>;
}

const CHANGED = 'The consequences have changed since you were asked.';

/** A question can stay open for any time, so the answer counts only if the server's review is then still the same. */
export async function sendReviewed<T>({ request, findReview, agree, confirm }: Steps<T>) {
  for (let agreed: string | null = null; ;) {
    try {
      return await request();
    } catch (error) {
      const review = findReview(error);
      if (review === undefined) throw error;
      const current = JSON.stringify([review.question, review.consequences.toSorted()]);
      if (current === agreed) return confirm();
      const consequences = [...(agreed === null ? [] : [CHANGED]), ...review.consequences];
      await agree({ ...review, consequences }, error);
      agreed = current;
    }
  }
}
