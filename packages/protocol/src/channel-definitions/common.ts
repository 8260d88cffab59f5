/** Fields shared by channel types. */
import Type from 'typebox';
import { HTTP_URL } from '../schema.ts';

/** Visible with read access to channels, so it must not hold credentials. */
export const PublicUrl = Type.String(HTTP_URL);

/** Printable text of one line. */
export const Line = (maxLength: number) =>
  Type.String({
    pattern: '^[^\\x00-\\x1f\\x7f]+$',
    patternErrorMessage: 'must be one line of text',
    maxLength,
  });
