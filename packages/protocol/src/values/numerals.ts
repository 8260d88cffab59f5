/** Reads a number from a text. A value's chart, metric and limits all use this one reading. */

export type DecimalMark = '.' | ',';

export type Numeral =
  /** `digits` has no exponent and no groups, as a measurement is signed. */
  { readonly digits: string; readonly unit: '' | '%' } | 'ambiguous' | 'not_number';

export interface Spelling {
  /** The author's word on which mark sets off decimals. The other one then groups digits. */
  readonly decimal?: DecimalMark | undefined;
  /** The text is written for people, so `1.015` may be a thousand and fifteen. */
  readonly isForPeople?: boolean;
}

/** On each side of a measurement's point. */
const MAX_DIGITS = 30;
const MAX_CHARS = 200;
const BOOLEANS: Readonly<Record<string, string>> = { true: '1', false: '0' };

const CURRENCY = String.raw`[A-Z]{0,2}\p{Sc}`;
const SIGN = '[+−-]?';
const AFFIXED = new RegExp(
  String.raw`^(${SIGN})(?:(${CURRENCY})\s?(${SIGN}))?([\d.,].*?)(?:\s?(%|${CURRENCY}))?$`,
  'u',
);

/** Digits in groups of three, or of two before the last as in India, or in none. */
const formWith = (decimal: DecimalMark, group: DecimalMark): RegExp =>
  new RegExp(
    String.raw`^(?<whole>\d*|[1-9]\d{0,2}(?<by>[${group}\s'’])(?:(?:\d{3}\k<by>)*|(?:\d{2}\k<by>)+)\d{3})` +
      String.raw`(?:[${decimal}](?<fraction>\d*))?(?:e(?<exponent>[+-]?\d{1,3}))?$`,
    'iu',
  );
const FORMS = { '.': formWith('.', ','), ',': formWith(',', '.') };

export function readNumeral(text: string, { decimal, isForPeople }: Spelling = {}): Numeral {
  if (text.length > MAX_CHARS) return 'not_number';
  const word = text.toLowerCase();
  if (Object.hasOwn(BOOLEANS, word)) return { digits: BOOLEANS[word] ?? '', unit: '' };
  const [, sign = '', currency, laterSign = '', body, suffix] = AFFIXED.exec(text) ?? [];
  if (body === undefined || (sign !== '' && laterSign !== '')) return 'not_number';
  const isPrice = currency !== undefined || (suffix !== undefined && suffix !== '%');
  // Programs write a point, and no groups.
  const isPlain = !isForPeople && !isPrice && /^\d*\.\d*$/.test(body);
  const marks: DecimalMark[] = decimal ? [decimal] : isPlain ? ['.'] : ['.', ','];
  const [digits, other] = new Set(marks.flatMap((mark) => readDigits(body, mark) ?? []));
  if (digits === undefined) return 'not_number';
  if (other !== undefined) return 'ambiguous';
  const isNegative = /[−-]/.test(sign + laterSign) && /[1-9]/.test(digits);
  return { digits: isNegative ? `-${digits}` : digits, unit: suffix === '%' ? '%' : '' };
}

/** Moves the point in the text, because a double would round long numbers. */
function readDigits(body: string, decimal: DecimalMark): string | null {
  const { whole = '', by, fraction = '', exponent } = FORMS[decimal].exec(body)?.groups ?? {};
  const before = whole.replaceAll(/\D/g, '');
  // Nobody groups the digits before an exponent.
  if (before + fraction === '' || (by !== undefined && exponent !== undefined)) return null;
  const point = before.length + Number(exponent ?? 0);
  const all = ('0'.repeat(Math.max(0, -point)) + before + fraction).padEnd(point, '0');
  const left = all.slice(0, Math.max(0, point)).replace(/^0+/, '') || '0';
  const right = all.slice(Math.max(0, point)).slice(0, MAX_DIGITS);
  if (left.length > MAX_DIGITS) return null;
  return right === '' ? left : `${left}.${right}`;
}
