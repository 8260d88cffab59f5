/** Agents send a keepalive every two seconds, and count as lost after missing five. */
export const LOST_AFTER_MS = 10_000;

/** How often agent statuses are stored. */
export const WRITE_EVERY_MS = 5_000;

/** Allows for the delay in storing statuses. */
export const LOST_IN_DATABASE_AFTER_MS = LOST_AFTER_MS + WRITE_EVERY_MS;

/** Longer than agents take to reconnect after a broker restart. */
export const NO_VOTE_AFTER_MS = 30_000;
