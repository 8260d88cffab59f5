// The arguments of the gate and the soak. Both refuse what they do not know, before they install or build anything.
import { StepFailed } from '../steps.mjs';

export const SHARD = /^[1-9]\d*\/[1-9]\d*$/;
/** An option without a value. */
export const FLAG = /^$/;

/**
 * @param known by an option's name, the values that it takes
 * @param refuse says what to write instead
 */
export function readOptions(
  args: readonly string[],
  known: Readonly<Record<string, RegExp>>,
  refuse: (option: string) => string,
): { values: Record<string, string | undefined>; paths: string[] } {
  const values: Record<string, string> = {};
  for (const option of args.filter((one) => one.startsWith('-'))) {
    const [, name = '', value = ''] = /^--([\w-]+)(?:=(.*))?$/.exec(option) ?? [];
    if (!Object.hasOwn(known, name) || !known[name]?.test(value))
      throw new StepFailed(refuse(option));
    values[name] = value;
  }
  return { values, paths: args.filter((one) => !one.startsWith('-')) };
}
