// The arguments of the gate and the soak. Both refuse what they do not know, before they install or build anything.
import { StepFailed } from '../steps.mjs';

export const SHARD = /^[1-9]\d*\/[1-9]\d*$/;

/**
 * @param {readonly string[]} args
 * @param {Record<string, RegExp>} known by an option's name, the values that it takes
 * @param {(option: string) => string} refuse says what to write instead
 * @returns {{ values: Record<string, string | undefined>, paths: string[] }} a flag has the empty value
 */
export function readOptions(args, known, refuse) {
  const values = {};
  for (const option of args.filter((one) => one.startsWith('-'))) {
    const [, name = '', value = ''] = /^--([\w-]+)(?:=(.*))?$/.exec(option) ?? [];
    if (!Object.hasOwn(known, name) || !known[name].test(value))
      throw new StepFailed(refuse(option));
    values[name] = value;
  }
  return { values, paths: args.filter((one) => !one.startsWith('-')) };
}

/** Deals the files out in turn, so that each shard gets its share of the slow ones. */
export function takeShard(files, shard = '1/1') {
  const [index, count] = shard.split('/').map(Number);
  const own = files.filter((_, i) => i % count === index - 1);
  if (own.length > 0) return own;
  const last = Math.min(count, files.length);
  throw new StepFailed(
    `The shard ${shard} has no test file. Write one from 1/${count} to ${last}/${count}.`,
  );
}
