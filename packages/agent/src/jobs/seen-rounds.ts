/** The rounds already admitted, so that a repeated job cannot cast a second vote. */

export type SeenRounds = ReturnType<typeof createSeenRounds>;

/** Bounds memory whatever deadlines a sender claims: 40 MB, or 2,000 jobs a second for 100 s. */
const MAX_ROUNDS = 200_000;

/** Rounds are kept until a repeated job would be refused as expired. */
export function createSeenRounds() {
  const deadlines = new Map<string, number>();

  /** Evicts from the oldest end, in amortised constant time. */
  function forget(now: number): void {
    for (const [round, until] of deadlines) {
      if (until > now && deadlines.size < MAX_ROUNDS) return;
      deadlines.delete(round);
    }
  }

  return {
    /** False if the round was seen before; otherwise it is remembered until `until`. */
    add(round: string, until: number, now: number): boolean {
      if (deadlines.has(round)) return false;
      forget(now);
      deadlines.set(round, until);
      return true;
    },
  };
}
