/** Quoting for assertions. */

/** As a string literal. */
export const quoted = (text: string): string => JSON.stringify(text);

/** Escapes text for a regular expression. */
export const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
