/** Converts between Unix time in milliseconds and `timestamptz`. Null stays null. */

/** An SQL expression that the driver reads as a number, truncated like a `Date`. */
export const epochMs = (column: string): string =>
  `floor(extract(epoch from ${column}) * 1000)::float8`;

export const dateOf = (atMs: number | null): Date | null => (atMs === null ? null : new Date(atMs));
