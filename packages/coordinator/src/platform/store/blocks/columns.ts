/**
 * A lossless columnar encoding that makes JSON texts compress well: values at the same position in
 * texts of the same form are stored together.
 *
 *     {"a":1,"b":"x"}  {"a":2,"b":"x"}  ->  form {"a":_,"b":_}, its values 1 2, x x
 *
 * Neither texts nor abbreviated values may contain a line feed. Canonical JSON never does.
 */
import type { BitReader, BitWriter } from './bits.ts';
import { CODED, codeColumn, decodeColumn } from './coded-column.ts';

/** Abbreviates and restores values in the context of one text. */
export interface Shorthand {
  /** Returns the value itself, or an abbreviation that is not valid JSON. */
  shorten(value: string): string;
  restore(written: string): string;
}

/** Matches strings (with the colon, for keys), numbers and literals. */
const VALUE = /"(?:[^"\\]|\\.)*":?|-?\d[\d.eE+-]*|true|false|null/g;
const GAP = '\0';

const VALUE_HERE = new RegExp(VALUE.source, 'y');
const WHOLE_VALUE = new RegExp(`^(?:${VALUE.source})$`);

interface Form {
  readonly number: number;
  /** The text before, between and after the values. */
  readonly parts: readonly string[];
  /** By position, then by text. */
  readonly columns: string[][];
}

/** With `bits`, columns of numbers and random bytes go there (`coded-column.ts`). */
export function toColumns(
  texts: readonly string[],
  shorthands: readonly Shorthand[],
  bits?: BitWriter,
): string {
  const forms = new Map<string, Form>();
  let form: Form | undefined;
  const order = texts.map((text, i) => {
    // Most texts have the form of the one before, which is quicker to confirm than to find.
    let values = form && valuesBetween(form.parts, text);
    if (form === undefined || values === undefined) {
      const { around, values: found } = takeApart(text);
      values = found;
      form = forms.get(around) ?? {
        number: forms.size,
        parts: around.split(GAP),
        columns: found.map(() => []),
      };
      forms.set(around, form);
    }
    const [{ columns }, shorthand] = [form, shorthands[i]];
    values.forEach((value, place) => columns[place]?.push(shorthand?.shorten(value) ?? value));
    return form.number;
  });
  const lines = [order.join(' ')];
  for (const [around, { columns }] of forms) {
    lines.push(around);
    for (const column of columns)
      lines.push((bits && codeColumn(column, bits)) ?? column.join('\n'));
  }
  return lines.join('\n');
}

/** Undefined if the text has another form. */
function valuesBetween(parts: readonly string[], text: string): string[] | undefined {
  const values: string[] = [];
  let at = 0;
  for (const part of parts) {
    if (text.slice(at, at + part.length) !== part) return undefined;
    at += part.length;
    if (values.length === parts.length - 1) break;
    VALUE_HERE.lastIndex = at;
    if (!VALUE_HERE.test(text)) return undefined;
    values.push(text.slice(at, VALUE_HERE.lastIndex));
    at = VALUE_HERE.lastIndex;
  }
  return at === text.length ? values : undefined;
}

/** The texts that `toColumns` was given, with the same shorthands and its bits. */
export function fromColumns(
  columns: string,
  shorthands: readonly Shorthand[],
  bits?: BitReader,
): string[] {
  const lines = columns.split('\n');
  const order = lines[0] === '' ? [] : (lines[0] ?? '').split(' ').map(Number);
  const counts: number[] = [];
  for (const form of order) counts[form] = (counts[form] ?? 0) + 1;
  let at = 1;
  const readColumn = (count: number): string[] => {
    const line = lines[at] ?? '';
    const isCoded = bits !== undefined && line.startsWith(CODED);
    at += isCoded ? 1 : count;
    return isCoded ? decodeColumn(line, count, bits) : lines.slice(at - count, at);
  };
  const forms = counts.map((count) => {
    const around = (lines[at++] ?? '').split(GAP);
    const values = around.slice(1).map(() => readColumn(count));
    return { ...inlineConstants(around, values), taken: 0 };
  });
  return order.map((number, i) => {
    const form = forms[number];
    if (form === undefined) return '';
    const { around, values, taken: row } = form;
    form.taken += 1;
    let text = around[0] ?? '';
    for (let place = 1; place < around.length; place += 1) {
      const written = values[place - 1]?.[row] ?? '';
      text += (shorthands[i]?.restore(written) ?? written) + (around[place] ?? '');
    }
    return text;
  });
}

/** Most columns have one value throughout. Unless it is abbreviated, it becomes part of the text around the others. */
function inlineConstants(parts: readonly string[], columns: readonly string[][]) {
  const runs = [[parts[0]]];
  const values = columns.filter((column, place) => {
    const [first = ''] = column;
    const isConstant = column.every((value) => value === first) && WHOLE_VALUE.test(first);
    if (isConstant) runs.at(-1)?.push(first, parts[place + 1]);
    else runs.push([parts[place + 1]]);
    return !isConstant;
  });
  return { around: runs.map((run) => run.join('')), values };
}

function takeApart(text: string): { around: string; values: string[] } {
  const values: string[] = [];
  const around = text.replace(VALUE, (found) => {
    if (found.endsWith(':')) return found;
    values.push(found);
    return GAP;
  });
  return { around, values };
}
