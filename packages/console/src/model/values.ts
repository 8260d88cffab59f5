/** A monitor's `values` as rows of the form. */
import { readNumeral, type ResponseField } from '@trustmonitor/protocol';
import { asFields, fieldText, omitUndefined, type Fields } from './fields.ts';

export interface ValueRow {
  readonly name: string;
  readonly from: string;
  readonly isWatched: boolean;
  readonly isOptional?: boolean;
  /** As typed. */
  readonly above?: string;
  readonly below?: string;
  readonly unit?: string;
  readonly decimal?: string;
}

const TYPED = ['above', 'below', 'unit', 'decimal'] as const;

export function readValueRows(values: unknown): ValueRow[] {
  return Object.entries(asFields(values)).map(([name, value]) => ({
    name,
    from: fieldText(typeof value === 'string' ? value : asFields(value)['from']),
    isWatched: asFields(value)['changes'] === 'warn',
    ...(asFields(value)['optional'] === true && { isOptional: true }),
    ...Object.fromEntries(
      TYPED.filter((key) => key in asFields(value)).map((key) => [
        key,
        showSetting(asFields(value), key),
      ]),
    ),
  }));
}

/** A limit is shown in the value's number format, in which it is read back. */
function showSetting(value: Fields, key: string): string {
  const text = fieldText(value[key]);
  return typeof value[key] === 'number' && value['decimal'] === ',' ? text.replace('.', ',') : text;
}

/** Reads it in the row's number format. What is no number goes as it is, so that the server refuses it at its field. */
export function writeLimit(text = '', decimal?: string): number | string | undefined {
  if (text.trim() === '') return undefined;
  const mark = decimal === '.' || decimal === ',' ? decimal : undefined;
  const numeral = readNumeral(text.trim(), { decimal: mark });
  return typeof numeral === 'object' && /\d/.test(text) ? Number(numeral.digits) : text;
}

/** Rows that are still empty are left out. Undefined if none is left. */
export function writeValueRows(rows: readonly ValueRow[]): Fields | undefined {
  const written: Record<string, unknown> = {};
  for (const { name, from, isWatched, isOptional, above, below, unit, decimal } of rows) {
    if (name === '' && from === '') continue;
    const own = unusedName(name === '' ? suggestName(from) : name, Object.keys(written));
    const settings = omitUndefined({
      changes: isWatched ? 'warn' : undefined,
      above: writeLimit(above, decimal),
      below: writeLimit(below, decimal),
      unit: unit || undefined,
      decimal: decimal || undefined,
      optional: isOptional || undefined,
    });
    written[own] = Object.keys(settings).length === 0 ? from : { from, ...settings };
  }
  return Object.keys(written).length === 0 ? undefined : written;
}

/** The last name in it: `depth` for `json($.queue.depth)`. */
const suggestName = (from: string): string =>
  from
    .match(/[A-Za-z][\w-]*/g)
    ?.at(-1)
    ?.slice(0, 36) ?? 'value';

function unusedName(name: string, taken: readonly string[]): string {
  let unused = name;
  for (let n = 2; taken.includes(unused); n += 1) unused = `${name}_${n}`;
  return unused;
}

/** Adds the field, or removes it. A number is charted, and anything else is watched for changes. */
export function toggleField(
  rows: readonly ValueRow[],
  { from, sample }: ResponseField,
): ValueRow[] {
  if (rows.some((row) => row.from === from)) return rows.filter((row) => row.from !== from);
  const taken = rows.map(({ name }) => name);
  const name = unusedName(suggestName(from), taken);
  const isQuantity =
    /\d/.test(sample) &&
    readNumeral(sample) !== 'not_number' &&
    !/version|build|release|revision/i.test(name);
  return [...rows, { name, from, isWatched: !isQuantity }];
}
