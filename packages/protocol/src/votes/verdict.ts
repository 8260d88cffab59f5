import Type, { type Static } from 'typebox';

/** One voting group's vote in one round. No response is `abstain`, never `down`. */
export const Vote = Type.Enum(['up', 'down', 'abstain']);
export type Vote = Static<typeof Vote>;

/** The outcome of a round. */
export const Verdict = Type.Enum(['up', 'degraded', 'partial', 'down', 'unknown']);
export type Verdict = Static<typeof Verdict>;
