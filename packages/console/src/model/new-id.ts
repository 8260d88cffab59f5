import { slugOf } from '@trustmonitor/protocol';

/**
 * The id of something that a form creates and stores with its id. `slugOf` alone splits a word at an
 * accent, which it must keep doing for the monitors that are known only by their names.
 */
export const newIdOf = (name: string): string =>
  slugOf(
    name
      .normalize('NFD')
      .replace(/(\p{Script=Latin})\p{M}+/gu, '$1')
      .replaceAll('ß', 'ss')
      .normalize('NFC'),
  );

/** Numbered if `taken` has the name's id. */
export function freeIdOf(name: string, taken: readonly string[]): string {
  let id = newIdOf(name);
  for (let n = 2; taken.includes(id); n += 1) id = slugOf(`${newIdOf(name).slice(0, 56)} ${n}`);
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
