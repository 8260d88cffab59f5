/** An id takes only Latin letters, so a resource may have a name beside it. */

/** What people read. */
export const displayName = ({
  id,
  name,
}: {
  readonly id: string;
  readonly name?: string | undefined;
}): string => name ?? id;

/** The field for a name that somebody typed. It is left out if the id says the same. */
export function nameBeside(id: string, typed: string): { name?: string } {
  const name = typed.trim();
  return name === '' || name === id ? {} : { name };
}
