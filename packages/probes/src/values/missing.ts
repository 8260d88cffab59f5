/** What a response has where a value was not found, so that its author sees a misspelt path. */
import type { ValueSource } from '@trustmonitor/protocol';
import type { Run } from '../run.ts';
import { listFields } from './list-fields.ts';
import { readSource, type Markup } from './read-source.ts';

/** Of JSON and of headers only the names, because the other values may be private. */
export function describeSurroundings(source: ValueSource, run: Run, markup: Markup | null): string {
  const { matches: _matches, ...subject } = source;
  const unmatched = readSource(subject, run, markup);
  if (unmatched !== null)
    return typeof unmatched === 'string' ? unmatched : String(unmatched.number);
  switch (source.word) {
    case 'header':
      return [...run.answer.headers.keys()].join(', ');
    case 'json':
      if (run.document.json === null) return run.document.text;
      return listFields(run)
        .flatMap((from) => /^json\((.*)\)$/s.exec(from)?.[1] ?? [])
        .join(', ');
    case 'css':
      return markup?.wordsOf(run.document.text) ?? '';
    default:
      return '';
  }
}
