/** Fields shared by channel types. */
import Type from 'typebox';

export const HTTP_URL = {
  pattern: '^https?://',
  patternErrorMessage: 'must start with http:// or https://',
  maxLength: 2_048,
} as const;

/** Visible with read access to channels, so it must not hold credentials. */
export const PublicUrl = Type.String(HTTP_URL);

/** Printable text of one line. */
export const Line = (maxLength: number) =>
  Type.String({
    pattern: '^[^\\x00-\\x1f\\x7f]+$',
    patternErrorMessage: 'must be one line of text',
    maxLength,
  });
