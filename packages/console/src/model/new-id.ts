import { newIdOf, slugOf } from '@trustmonitor/protocol';

/** Leaves room for a number. */
export const MAX_STEM = 56;

/** Numbered if `taken` has the name's id. */
export function freeIdOf(name: string, taken: readonly string[]): string {
  let id = newIdOf(name);
  for (let n = 2; taken.includes(id); n += 1)
    id = slugOf(`${newIdOf(name).slice(0, MAX_STEM)} ${n}`);
  return id;
}

/** A monitor's name from its address. A user, a password and a query can be secret, so they are left out. */
export const nameFor = (address: string): string =>
  address
    .trim()
    // The password in a connection string may contain a slash.
    .replace(/^(?!http|ws)([a-z+]+:\/\/).*@/i, '$1')
    .replace(/^(?:[a-z][a-z0-9+.-]*:\/\/)?(?:[^/]*@)?/i, '')
    .replace(/\/*(?:[?#].*)?$/, '')
    .slice(0, 200);
