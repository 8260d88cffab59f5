/** An id takes only Latin letters, so a resource may have a name beside it. */

interface Named {
  readonly id: string;
  readonly name?: string | undefined;
}

/** What people read. */
export const displayName = ({ id, name }: Named): string => name ?? id;

/** The field for a name that somebody typed. It is left out if the id says the same. */
export function nameBeside(id: string, typed: string): { name?: string } {
  const name = typed.trim();
  return name === '' || name === id ? {} : { name };
}

/** `tokyo (東京)`, for a table whose ids people type into commands. */
export const idWithName = ({ id, name }: Named): string =>
  name === undefined ? id : `${id} (${name})`;
