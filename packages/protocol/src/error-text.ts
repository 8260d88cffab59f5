/**
 * An error's text in parts. Programs read the parts joined, with JSON pointers. The command line writes the same
 * parts for people, so it never has to search a finished message for the fields in it.
 */

export interface TextPart {
  /**
   * `pointer`: a JSON pointer to a field of the input. `request`: the words that name a part of the HTTP request.
   * Readers show any other kind as `text`.
   */
  readonly kind: string;
  readonly text: string;
}

export type ErrorText = string | readonly (string | TextPart)[];

/** A field of the input, in an error's text. A place that is no JSON pointer, such as a setting's name, stays text. */
export const fieldAt = (place: string): TextPart => ({
  kind: place.startsWith('/') ? 'pointer' : 'text',
  text: place,
});

/** The text `POINTER DETAIL`, as in `/interval is too short`. */
export const aboutField = (pointer: string, detail: string): ErrorText => [
  fieldAt(pointer),
  ` ${detail}`,
];

export const toParts = (text: ErrorText): TextPart[] =>
  [text].flat().map((part) => (typeof part === 'string' ? { kind: 'text', text: part } : part));

export const joinParts = (text: ErrorText): string =>
  toParts(text)
    .map((part) => part.text)
    .join('');

/** The member `parts` of a fault or a problem. It is left out where the joined text says as much. */
export function keepParts(parts: readonly TextPart[] = []): { parts?: TextPart[] } {
  return parts.every(({ kind }) => kind === 'text') ? {} : { parts: [...parts] };
}
