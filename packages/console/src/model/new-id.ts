import { displayName, needsDigest, newIdOf, slugOf } from '@trustmonitor/protocol';

/** Leaves room for a number. */
export const MAX_STEM = 56;

/** Numbered if `taken` has the name's id. */
export function freeIdOf(name: string, taken: readonly string[]): string {
  let id = newIdOf(name);
  for (let n = 2; taken.includes(id); n += 1)
    id = slugOf(`${newIdOf(name).slice(0, MAX_STEM)} ${n}`);
  return id;
}

interface Named {
  readonly id: string;
  readonly name?: string | undefined;
}

/** For a new channel or source. Files and commands show ids, so a name in another script gets one from the type. */
export const readableIdOf = (name: string, type: string, others: readonly Named[]): string =>
  needsDigest(name)
    ? freeIdOf(
        type,
        others.map(({ id }) => id),
      )
    : newIdOf(name);

/** The server refuses only an id that is taken. */
export function requireFreeName({ id, name }: Named, others: readonly Named[]): void {
  if (name !== undefined && others.some((one) => one.id !== id && displayName(one) === name))
    throw new Error(`The name ${name} is taken. Choose another.`);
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
