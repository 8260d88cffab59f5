/** Converts between Unix time in milliseconds and `timestamptz`. Null stays null. */

/** A timestamp column as whole milliseconds, which the driver reads several times faster than a date. */
export const epochMs = (column: string): string =>
  `round(date_part('epoch', date_trunc('milliseconds', ${column})) * 1000)`;

export const dateOf = (atMs: number | null): Date | null => (atMs === null ? null : new Date(atMs));
