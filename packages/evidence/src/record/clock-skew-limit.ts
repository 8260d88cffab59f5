/** How far an agent's clock may be from the coordinator's before its votes stop counting. */
export const MAX_CLOCK_SKEW_MS = 120_000;

/** A round's id is made when it opens. */
export const ROUND_ID_SKEW_MS = 5_000;

/** How long witnesses may take to see what was signed: their longest tolerated outage. */
export const MAX_UNSEEN_MS = 72 * 3_600_000;

/**
 * Whether an agent's timestamp lies within a round, allowing for skew. The coordinator and the verifier both check
 * `startedAt` and `sealedAt`, so every agent contradicts a backdated round.
 */
export function isFresh(agentMs: number, openedAtMs: number, closedAtMs: number): boolean {
  return agentMs >= openedAtMs - MAX_CLOCK_SKEW_MS && agentMs <= closedAtMs + MAX_CLOCK_SKEW_MS;
}
