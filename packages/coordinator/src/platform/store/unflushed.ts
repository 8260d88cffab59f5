/**
 * In the `returning` list of a statement, lets its commit reach the disk with the next one: each flush writes
 * a page of 8 kB. It is for signs of life, which a crash may set back by the few seconds until a batch or the leases are
 * flushed, and for what is simply done again. It applies to all of a transaction.
 */
export const UNFLUSHED = "set_config('synchronous_commit', 'off', true)";
