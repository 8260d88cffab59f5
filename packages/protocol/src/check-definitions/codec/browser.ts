/** The browser's later settings are signed as at-rules after the selectors of `mask`, such as `@optional 0 2`. */
import { badField } from '../../parsing/bad-field.ts';
import { MAX_MASKS, MAX_WORDS, type BrowserCheck, type BrowserStep } from '../browser-schema.ts';
import { decodeAssertions, encodeAssertions, type WithAssertions } from './assertions.ts';
import { REST, type LayoutRow, type SpellingRow } from './spelling.ts';

export interface StepRules {
  readonly optional?: boolean;
  readonly popup?: boolean;
  readonly waitMs?: number;
}

export type DecodedBrowser = Omit<WithAssertions<BrowserCheck>, 'browser'> & {
  browser: Omit<BrowserCheck['browser'], 'steps'> & {
    steps: (BrowserStep & StepRules)[];
    /** Absent if nothing is blocked. */
    block?: string[];
    /** Absent for a desktop. */
    device?: 'phone';
  };
};

/** In the order in which they are signed. */
const RULES = ['block', 'device', 'optional', 'popup', 'wait'] as const;
type Rule = (typeof RULES)[number];

const isRule = (entry: string): boolean => entry.startsWith('@');

export function decodeBrowser(definition: BrowserCheck): DecodedBrowser {
  const { mask, steps } = definition.browser;
  const read = (name: Rule): string[] =>
    mask.flatMap((entry) => (entry.startsWith(`@${name} `) ? entry.split(' ').slice(1) : []));
  const block = read('block');
  return {
    ...decodeAssertions(definition),
    browser: {
      ...definition.browser,
      steps: steps.map((step, i) => {
        const wait = read('wait').find((word) => word.startsWith(`${i}=`));
        return {
          ...step,
          ...(read('optional').includes(`${i}`) && { optional: true }),
          ...(read('popup').includes(`${i}`) && { popup: true }),
          ...(wait !== undefined && { waitMs: Number(wait.split('=')[1]) }),
        };
      }),
      mask: mask.filter((entry) => !isRule(entry)),
      ...(block.length > 0 && { block }),
      ...(read('device').includes('phone') && { device: 'phone' }),
    },
  };
}

/** Throws `input.invalid` if the settings do not fit into `mask`. */
export function encodeBrowser(check: DecodedBrowser): BrowserCheck {
  const { block = [], device, ...browser } = check.browser;
  const { steps } = browser;
  const mask = appendRules(browser.mask, {
    block,
    device: device === undefined ? [] : [device],
    optional: steps.flatMap(({ optional }, i) => (optional ? `${i}` : [])),
    popup: steps.flatMap(({ popup }, i) => (popup ? `${i}` : [])),
    wait: steps.flatMap(({ waitMs }, i) => (waitMs ? `${i}=${waitMs}` : [])),
  });
  const bare = steps.map(({ optional: _optional, popup: _popup, waitMs: _wait, ...step }) => step);
  return { ...encodeAssertions(check), browser: { ...browser, steps: bare, mask } };
}

function appendRules(mask: readonly string[], words: Readonly<Record<Rule, string[]>>): string[] {
  if (mask.some(isRule))
    throw badField(`/browser/mask/${mask.findIndex(isRule)}`, 'is not a CSS selector');
  const rules = RULES.filter((name) => words[name].length > 0).map(
    (name) => `@${name} ${words[name].join(' ')}`,
  );
  if (rules.some(({ length }) => length > MAX_WORDS))
    throw badField('/browser/block', 'is longer than 490 characters in all: shorten it with *');
  if (mask.length + rules.length > MAX_MASKS) {
    const room = MAX_MASKS - rules.length;
    throw badField('/browser/mask', `has room for ${room} selectors: join some with commas`);
  }
  return [...mask, ...rules];
}

export const BROWSER_SPELLINGS: readonly SpellingRow[] = RULES.map((name) => ({
  field: 'browser.mask',
  value: `@${name} ${REST}`,
  means: [name, REST],
}));

export const BROWSER_LAYOUTS: readonly LayoutRow[] = [
  {
    of: 'type: browser',
    field: 'browser.mask',
    holds:
      'The selectors, and then the at-rules. `@optional` and `@popup` list steps, counted from 0, and `@wait` lists `STEP=MILLISECONDS`.',
  },
];
