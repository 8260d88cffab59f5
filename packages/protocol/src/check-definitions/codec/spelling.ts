/** How a part of the codec describes itself. `npm run docs` writes these rows into docs/evidence.md. */

/** Any text, in a spelling's `value` and `means`. */
export const REST = '…';

/** A value of a signed definition that stands for another setting. */
export interface SpellingRow {
  /** The end of the value's path, without the indexes of lists. */
  readonly field: string;
  readonly value: string;
  /** The value is literal if `retries.classes` has this class. */
  readonly unless?: string;
  /** The setting that it stands for, and its value. */
  readonly means: readonly [name: string, value: string];
  /** A further condition on the object that has the field. */
  readonly appliesTo?: (parent: object) => boolean;
}

/** Where a definition with a spelling keeps the rest of that setting. */
export interface LayoutRow {
  /** The `means` of the spelling. */
  readonly of: string;
  readonly field: string;
  /** Markdown. */
  readonly holds: string;
}
