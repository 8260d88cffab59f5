/** What is wrong with a value, in the words that its warning, `check` and the console share. */
import { readValueFlaws, readValueNumber, type ValueFlaw } from './value-result.ts';
import type { Result } from './result.ts';
import type { RuledValue } from '../monitors/value-fields.ts';

export interface ValueProblem {
  readonly reason: string;
  readonly advice?: string;
}

export function describeValueFlaw({ why, seen }: ValueFlaw, value: RuledValue): ValueProblem {
  const { from, decimal, changes } = value;
  switch (why) {
    case 'missing':
      return {
        reason: `${from} finds nothing${seen === '' ? '' : ` in "${seen}"`}`,
        advice: 'Correct from. If the value may be absent, write optional: true.',
      };
    case 'ambiguous':
      return {
        reason: `"${seen}" is one number with a decimal point, and another with a decimal comma`,
        advice: 'Write decimal: "." or decimal: ",".',
      };
    case 'not_number':
      return {
        reason: `"${seen}" is not a number${decimal ? ` with the decimal mark "${decimal}"` : ''}`,
        advice: `Read only the number, with matches.${changes ? '' : ' To watch a text, write changes: warn.'}`,
      };
    case 'cut_off':
      return { reason: 'the body is longer than what is read', advice: 'Raise http.maxBodyBytes.' };
    default:
      return { reason: `${from} cannot be evaluated: ${seen}`, advice: 'Simplify from.' };
  }
}

/** `below 200`, for each limit that the value has. */
export const listLimits = ({ above, below, unit }: RuledValue) =>
  [
    ...(above === undefined
      ? []
      : [{ side: 'above', limit: above, holds: (n: number) => n > above }]),
    ...(below === undefined
      ? []
      : [{ side: 'below', limit: below, holds: (n: number) => n < below }]),
  ].map(({ side, limit, holds }) => ({ side, words: withUnit(`${side} ${limit}`, unit), holds }));

const withUnit = (words: string, unit?: string): string => (unit ? `${words} ${unit}` : words);

export const describeBreach = ({ name, unit }: RuledValue, limit: string, digits: string): string =>
  `expected ${name} ${limit}, but it was ${withUnit(digits, unit)}`;

/** All that one result shows of a value, a sentence or two for each. */
export function listValueProblems(result: Result, value: RuledValue): string[] {
  const flaw = readValueFlaws(result).find(({ name }) => name === value.name);
  if (flaw !== undefined) {
    if (flaw.why === 'missing' && value.optional) return [];
    const { reason, advice } = describeValueFlaw(flaw, value);
    return [`${reason}. ${advice}`];
  }
  const digits = readValueNumber(result, value.name);
  if (digits === undefined) return [];
  return listLimits(value)
    .filter(({ holds }) => !holds(Number(digits)))
    .map(({ words }) => describeBreach(value, words, digits));
}
