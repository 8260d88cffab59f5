/** Chooses the resource that an id or a name means. */
import { nearest, TrustMonitorError } from '@trustmonitor/protocol';
import { printable } from '@trustmonitor/cli-base/output/printable';

export interface Named {
  readonly id: string;
  readonly name?: string | null | undefined;
}

const MAX_LISTED = 10;
const MAX_SUGGESTED = 3;

/**
 * An id wins over a name. Both must match exactly, so that no command acts on a guess.
 * Throws `input.invalid` for a name that several have.
 */
export function findNamed<T extends Named>(
  all: readonly T[],
  text: string,
  noun: string,
): T | undefined {
  const found = all.some(({ id }) => id === text)
    ? all.filter(({ id }) => id === text)
    : all.filter(({ name }) => name === text);
  if (found.length <= 1) return found[0];
  const ids = found.slice(0, MAX_LISTED).map(({ id }) => id);
  const more = found.length > ids.length ? `, and ${found.length - ids.length} more` : '';
  throw new TrustMonitorError(
    'input.invalid',
    `${found.length} ${noun}s have the name ${quote(text)}`,
    { hint: `name one by its id: ${ids.join(', ')}${more}` },
  );
}

/** `; did you mean shop?`, or nothing. */
export function suggestNamed(all: readonly Named[], text: string): string {
  const spellings = all.flatMap(({ id, name }) => (name ? [id, name] : [id]));
  const [closest, folded] = [nearest(text, spellings), text.toLowerCase()];
  const near = new Set([
    ...all.filter(({ id, name }) => closest !== undefined && [id, name].includes(closest)),
    ...all.filter(({ name }) => folded.length > 2 && name?.toLowerCase().includes(folded)),
  ]);
  const words = [...near]
    .slice(0, MAX_SUGGESTED)
    .map(({ id, name }) => (name && name !== id ? `${id} (${quote(name)})` : id));
  return words.length === 0 ? '' : `; did you mean ${words.join(' or ')}?`;
}

const quote = (text: string): string => `"${printable(text)}"`;

export const noSuch = (noun: string, text: string, all: readonly Named[], hint: string) =>
  new TrustMonitorError(
    'not_found',
    `there is no ${noun} ${quote(text)}${suggestNamed(all, text)}`,
    { hint },
  );
