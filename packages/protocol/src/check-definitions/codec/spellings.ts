/** The spellings of all parts of the codec, and those that one definition has. */
import type { CheckCommon } from '../common.ts';
import { ASSERTION_LAYOUTS, ASSERTION_SPELLINGS } from './assertions.ts';
import { BROWSER_LAYOUTS, BROWSER_SPELLINGS } from './browser.ts';
import { COMPOSITE_LAYOUTS } from './composite.ts';
import { REQUEST_LAYOUTS, REQUEST_SPELLINGS } from './requests.ts';
import { SERVICE_LAYOUTS } from './service.ts';
import { REST, type LayoutRow, type SpellingRow } from './spelling.ts';
import { TYPE_SPELLINGS } from './types.ts';
import { VENDOR_LAYOUTS } from './vendor.ts';

export const SPELLINGS: readonly SpellingRow[] = [
  ...REQUEST_SPELLINGS,
  ...ASSERTION_SPELLINGS,
  ...BROWSER_SPELLINGS,
  ...TYPE_SPELLINGS,
];

export const LAYOUTS: readonly LayoutRow[] = [
  ...REQUEST_LAYOUTS,
  ...ASSERTION_LAYOUTS,
  ...BROWSER_LAYOUTS,
  ...VENDOR_LAYOUTS,
  ...SERVICE_LAYOUTS,
  ...COMPOSITE_LAYOUTS,
];

export interface Spelling {
  /** Of the signed value, such as `http.maxRedirects`. */
  readonly path: string;
  /** The setting that it stands for, and its value. */
  readonly name: string;
  readonly value: string;
}

/** In the order of the definition's fields. */
export function listSpellings(definition: CheckCommon): Spelling[] {
  const rows = SPELLINGS.filter(
    ({ unless }) => !definition.retries.classes.some((one) => one === unless),
  );
  const visit = (parent: object, outer: readonly string[]): Spelling[] =>
    Object.entries(parent).flatMap(([key, value]: [string, unknown]) => {
      const keys = [...outer, key];
      if (typeof value === 'object' && value !== null) return visit(value, keys);
      return rows.flatMap((row) => findSpelling(row, keys, String(value), parent) ?? []);
    });
  return visit(definition, []);
}

function findSpelling(
  { field, value, means: [name, meant], appliesTo }: SpellingRow,
  keys: readonly string[],
  text: string,
  parent: object,
): Spelling | null {
  const names = keys.filter((key) => !/^\d+$/.test(key));
  if (!`.${names.join('.')}`.endsWith(`.${field}`)) return null;
  const start = value.replace(REST, '');
  const matches = start === value ? text === value : text.startsWith(start);
  if (!matches || appliesTo?.(parent) === false) return null;
  return { path: keys.join('.'), name, value: meant === REST ? text.slice(start.length) : meant };
}
