/** Yes and no, as databases, spreadsheets and people write them. */

const YES =
  /^(?:true|t|yes|y|on|1|x|✓|✔|☑|✅|ja|j|wahr|waar|oui|vrai|s[iíì]|sim|verdader[oa]|verdadeiro|vero|tak|ano|да|はい|是|نعم)$/iu;
const NO =
  /^(?:false|f|no|n|off|0|✗|✘|☐|❌|nein|falsch|nee|onwaar|non|faux|n[aã]o|falso|nej|nei|nie|ne|нет|いいえ|否|لا)$/iu;
const NOTHING = /^(?:|-|null|\\N|nil|none|n\/a|#n\/a|nan)$/i;

export const isYes = (cell: string): boolean => YES.test(cell);

export const isBlank = (cell: string): boolean => NOTHING.test(cell);

/** No, or nothing. */
export const isUnset = (cell: string): boolean => NOTHING.test(cell) || NO.test(cell);

/** Whether a column's cells are mostly yes and no, and not all yes. Ones and zeros count only where no other number stands. */
export function isYesOrNo(cells: readonly string[]): boolean {
  const filled = cells.filter((cell) => !NOTHING.test(cell));
  const truths = filled.filter((cell) => isYes(cell) || NO.test(cell));
  const isCount = filled.some((cell) => /^\d+$/.test(cell) && !/^[01]$/.test(cell));
  return truths.length > 0 && truths.length * 2 >= filled.length && !isCount && !cells.every(isYes);
}
