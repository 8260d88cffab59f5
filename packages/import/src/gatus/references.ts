/**
 * Environment references: Gatus's `$NAME` and `$$` become `${NAME}` and a plain dollar sign. Their
 * values are unknown during the import.
 */
import { escaped } from '../quoted.ts';
import { mapTexts } from '../values.ts';

export function withOurReferences(value: unknown): unknown {
  return mapTexts(value, (text) =>
    text.replace(/\$\$(\{)?|\$([A-Za-z_][A-Za-z0-9_]*)/g, (_, brace?: string, name?: string) => {
      if (name !== undefined) return `\${${name}}`;
      return brace === undefined ? '$' : '$${';
    }),
  );
}

const REFERENCE = /(?<!\$)\$\{[A-Za-z_][^}]*\}/;

export const hasReference = (text: string): boolean => REFERENCE.test(text);

/** Splits text into characters. A reference counts as one, as does the escape `$${`. */
export const partsOf = (text: string): string[] =>
  text.match(/\$\$\{|\$\{[A-Za-z_][^}]*\}|[^]/g) ?? [];

/** Escapes a part so that a regular expression matches its value literally. */
export function literal(part: string): string {
  if (part === '$${') return '\\$\\{';
  return part.length > 1 && part.startsWith('${') ? `\\Q${part}\\E` : escaped(part);
}

/** Replaces references with typical values, for validation. */
export function asIfSet(input: unknown): unknown {
  return mapTexts(input, (text) =>
    text.replace(/^\$\{[^}]*\}(?=$|[/:])/, 'https://stand-in.invalid').replace(/\$\{[^}]*\}/g, '1'),
  );
}
