import { asFields } from '../model/fields.ts';

/** Without a name, `/routes/1/routes/0` is `Rule 2.1`, and the root is the default rule. */
export function ruleName(pointer: string, rule: unknown): string {
  const { name } = asFields(rule);
  if (typeof name === 'string') return name;
  const numbers = pointer.match(/\d+/g)?.map((i) => Number(i) + 1);
  return numbers === undefined ? 'Default rule' : `Rule ${numbers.join('.')}`;
}
