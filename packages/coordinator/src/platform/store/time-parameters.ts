/**
 * A statement names the time that it means, as one of two parameters that the store binds:
 *
 *     $now      the network's time
 *     $settled  the time that has certainly come, for whatever is deleted by its age
 *
 * `clock_timestamp()` is the database's own time, which leases use.
 */
export interface Times {
  readonly $now: number;
  readonly $settled: number;
}

const NAMES = ['$now', '$settled'] as const;

/** Numbers them after the statement's other parameters, so its text is the same at any time. `times` are in milliseconds. */
export function bindTimes(
  text: string,
  values: readonly unknown[],
  times: Times,
): [text: string, values: unknown[]] {
  let numbered = text;
  const bound = [...values];
  for (const name of NAMES) {
    if (!text.includes(name)) continue;
    bound.push(times[name] / 1_000);
    numbered = numbered.split(name).join(`network_time($${bound.length})`);
  }
  return [numbered, bound];
}

/** For a connection that does not know the network's time, as at the start. */
export const atDatabaseTime = (text: string): string =>
  NAMES.reduce((dated, name) => dated.replaceAll(name, 'now()'), text);
