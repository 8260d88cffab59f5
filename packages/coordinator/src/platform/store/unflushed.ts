/**
 * In the `returning` list of a statement, lets its commit reach the disk with the next one: each flush writes
 * a page of 8 kB. It is for signs of life, which a crash may set back by the four seconds until the leases are
 * flushed. Use it only outside transactions, since it applies to all of one.
 */
export const UNFLUSHED = "set_config('synchronous_commit', 'off', true)";
