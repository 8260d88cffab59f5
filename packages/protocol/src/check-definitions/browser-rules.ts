/**
 * Settings for which format 5 of evidence has no field. Released verifiers call a definition with an unknown field
 * invalid, so these are signed as at-rules after the selectors of `mask`, such as `@optional 0 2`.
 *
 * The next format of evidence should give them fields.
 */
import { badField } from '../parsing/bad-field.ts';
import { MAX_MASKS, MAX_WORDS, type BrowserCheck } from './browser-schema.ts';

export interface StepRules {
  readonly optional?: boolean;
  readonly popup?: boolean;
  readonly waitMs?: number;
}

interface BrowserRules {
  readonly mask: readonly string[];
  readonly block: readonly string[];
  readonly isPhone: boolean;
  /** One for each of the definition's `steps`. */
  readonly steps: readonly StepRules[];
}

export const isRule = (entry: string): boolean => entry.startsWith('@');

export function writeBrowserRules({ mask, block, isPhone, steps }: BrowserRules): string[] {
  if (mask.some(isRule))
    throw badField(`/browser/mask/${mask.findIndex(isRule)}`, 'is not a CSS selector');
  const rules = Object.entries({
    block,
    device: isPhone ? ['phone'] : [],
    optional: steps.flatMap(({ optional }, i) => (optional ? `${i}` : [])),
    popup: steps.flatMap(({ popup }, i) => (popup ? `${i}` : [])),
    wait: steps.flatMap(({ waitMs }, i) => (waitMs ? `${i}=${waitMs}` : [])),
  }).flatMap(([name, words]) => (words.length === 0 ? [] : `@${name} ${words.join(' ')}`));
  if (rules.some(({ length }) => length > MAX_WORDS))
    throw badField('/browser/block', 'is longer than 490 characters in all: shorten it with *');
  if (mask.length + rules.length > MAX_MASKS) {
    const room = MAX_MASKS - rules.length;
    throw badField('/browser/mask', `has room for ${room} selectors: join some with commas`);
  }
  return [...mask, ...rules];
}

export function readBrowserRules({ browser: { mask, steps } }: BrowserCheck): BrowserRules {
  const read = (name: string): string[] =>
    mask.flatMap((entry) => (entry.startsWith(`@${name} `) ? entry.split(' ').slice(1) : []));
  return {
    mask: mask.filter((entry) => !isRule(entry)),
    block: read('block'),
    isPhone: read('device').includes('phone'),
    steps: steps.map((_step, i) => {
      const wait = read('wait').find((word) => word.startsWith(`${i}=`));
      return {
        ...(read('optional').includes(`${i}`) && { optional: true }),
        ...(read('popup').includes(`${i}`) && { popup: true }),
        ...(wait !== undefined && { waitMs: Number(wait.split('=')[1]) }),
      };
    }),
  };
}
