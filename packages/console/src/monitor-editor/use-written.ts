/** A document that is edited in a form or as YAML, and is kept until it is saved. */
import { useState } from 'react';
import { attempt } from '../model/errors.ts';
import type { Fields } from '../model/fields.ts';
import { useUnsaved } from '../parts/unsaved.tsx';
import type * as fileFormat from '../model/written.ts';

export type Format = typeof fileFormat;

export const VIEWS = [
  ['form', 'Form'],
  ['yaml', 'YAML'],
] as const;

export function useWritten(name: string, initial: Fields, version: string | null, format: Format) {
  // `yaml` is text that cannot be read yet; `written` is then the last that could.
  const unsaved = useUnsaved(name, { written: initial, yaml: '' }, { version });
  const { written, yaml: broken } = unsaved.values;
  // As it was typed, with its comments and spacing.
  const [typed, setTyped] = useState<{ text: string; of: Fields } | null>(null);
  const [view, setView] = useState<'form' | 'yaml'>(broken === '' ? 'form' : 'yaml');
  const read = (text: string) => attempt(() => (text.trim() === '' ? {} : format.fromYaml(text)));

  const write = (fields: Fields): void => unsaved.change({ written: fields, yaml: '' });
  /** Returns the fields, or null if the text cannot be read. */
  const writeYaml = (text: string): Fields | null => {
    const fields = read(text);
    if (fields instanceof Error) {
      unsaved.change({ yaml: text });
      return null;
    }
    setTyped({ text, of: fields });
    write(fields);
    return fields;
  };
  const isTyped = typed !== null && JSON.stringify(typed.of) === JSON.stringify(written);
  const generated = (): string => (Object.keys(written).length === 0 ? '' : format.yamlOf(written));
  const fault = broken === '' ? null : read(broken);
  return {
    ...unsaved,
    written,
    yaml: broken || (isTyped ? typed.text : generated()),
    yamlFault: fault instanceof Error ? fault : null,
    write,
    writeYaml,
    view,
    setView,
  };
}
