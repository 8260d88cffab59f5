/** Reads saved API responses of hosted services: one page per file, or all pages in a list. */
import type { SourceText } from '../draft.ts';
import { readJson, refused } from '../json-source.ts';
import { fieldsOf, listOf, type Fields } from '../values.ts';

/** `lists`: the keys that may hold a response's items. Throws `input.malformed`. */
export function itemsIn(
  files: readonly SourceText[],
  lists: readonly string[],
  hint: string,
): Fields[] {
  const items = files.flatMap((source) => {
    const answer = readJson(source, hint);
    const pages = Array.isArray(answer) ? (answer as unknown[]) : [answer];
    const found = pages
      .flatMap((page) => {
        const key = lists.find((name) => Array.isArray(fieldsOf(page)[name]));
        return key === undefined ? [fieldsOf(page)['data'] ?? page] : listOf(fieldsOf(page)[key]);
      })
      .map(fieldsOf)
      .filter((item) => item['id'] !== undefined);
    if (found.length > 0) return found;
    throw refused(source.file, 'has no monitors in it', hint);
  });
  // A page may have been saved twice.
  const byId = new Map(
    items.map((item) => [`${String(item['type'])} ${String(item['id'])}`, item]),
  );
  return [...byId.values()];
}
