/** The steps of a browser check: completed from their input, listed, and named. */
import { parseDuration } from '../values/duration.ts';
import { nearest } from '../values/nearest.ts';
import {
  ARIA_ROLES,
  BROWSER_ACTIONS,
  LOCATOR_WAYS,
  type BrowserAction,
  type BrowserCheck,
  type BrowserStep,
  type BrowserStepInput,
  type Locator,
} from './browser-schema.ts';
import type { DecodedBrowser, StepRules } from './codec/index.ts';
import type { SecretCollector } from './input.ts';
import { concealQuery, type SecretQuery, type SecretQueryInput } from './query.ts';
import { badField, missing } from '../parsing/bad-field.ts';

/** All that a browser does, in order: `url` is the first step. */
export function browserStepsOf({
  browser: { url, query, steps },
}: BrowserCheck | DecodedBrowser): (BrowserStep & StepRules)[] {
  return url === null ? steps : [{ open: url, query }, ...steps];
}

export function actionOf(step: Partial<Record<BrowserAction, unknown>>): BrowserAction | undefined {
  return BROWSER_ACTIONS.find((action) => step[action] !== undefined);
}

/** The step's element; undefined for a step that is about the whole page. */
export function locatorOf(step: BrowserStep): Locator | undefined {
  const action = actionOf(step);
  const locator = action === undefined || action === 'open' ? undefined : step[action];
  return locator !== undefined && waysOf(locator).length > 0 ? locator : undefined;
}

const waysOf = (locator: Locator) => LOCATOR_WAYS.filter((way) => locator[way] !== undefined);

/** Its number, and its own name or what it does: `3. click button "Sign in"`. */
export function browserStepName(step: BrowserStep, index: number): string {
  const { name, open, press, expect } = step;
  const words = [
    actionOf(step),
    open?.replace(/[?#].*/s, ''),
    press?.key,
    expect?.visible === false ? 'no' : undefined,
    describeLocator(locatorOf(step) ?? {}),
    expect?.url && `URL "${expect.url}"`,
    expect?.title && `title "${expect.title}"`,
  ];
  const whole = `${index + 1}. ${name ?? words.filter(Boolean).join(' ')}`;
  return whole.length <= 100 ? whole : `${whole.slice(0, 97)}...`;
}

function describeLocator({ role, name, label, placeholder, text, testId, css, xpath }: Locator) {
  const quoted = [name, label, placeholder, testId, text].flatMap((one) => (one ? `"${one}"` : []));
  return [role, css, xpath, ...quoted].filter(Boolean).join(' ');
}

export function completeBrowserStep(
  { timeout, query, fill, wait, optional, popup, ...rest }: BrowserStepInput,
  index: number,
  secrets: SecretCollector,
): BrowserStep & StepRules {
  const at = `/steps/${index}`;
  const own = secrets.within(`steps.${index}.`);
  if (query !== undefined && rest.open === undefined) {
    throw badField(`${at}/query`, 'is used only with `open`');
  }
  const page = rest.open === undefined ? null : completePage(rest.open, query, `${at}/open`, own);
  const step: BrowserStep = {
    ...rest,
    ...(timeout !== undefined && { timeoutMs: stepMillis(timeout, `${at}/timeout`) }),
    ...(page && { open: page.url }),
    ...(page && Object.keys(page.query).length > 0 && { query: page.query }),
    ...(fill && { fill: { ...fill, with: own.publishField(fieldOf(fill), fill.with, 'fill') } }),
  };
  if (wait !== undefined && actionOf(step) === undefined)
    throw badField(
      `${at}/wait`,
      'is not a step by itself: write it beside the action that must wait',
    );
  requireOneAction(step, at);
  if (optional === true && locatorOf(step) === undefined)
    throw badField(`${at}/optional`, 'is used only in a step that names an element');
  return {
    ...step,
    ...(optional === true && { optional }),
    ...(popup === true && { popup }),
    ...(wait !== undefined && { waitMs: stepMillis(wait, `${at}/wait`) }),
  };
}

/** What a filled field is called, which tells whether its value is a secret. */
function fieldOf({ name, label, placeholder, testId, css, xpath, text }: Locator): string {
  return name ?? label ?? placeholder ?? testId ?? css ?? xpath ?? text ?? '';
}

export function completePage(
  url: string,
  query: SecretQueryInput | undefined,
  at: string,
  secrets: SecretCollector,
): { url: string; query: SecretQuery } {
  if (!/^https?:\/\//.test(url)) throw badField(at, 'must start with http:// or https://');
  if (/^https?:\/\/[^/?#]*@/.test(url)) {
    throw badField(at, 'must not hold a user or a password: write them under `browser.auth`');
  }
  return concealQuery(url, query ?? {}, secrets);
}

export function stepMillis(written: string | number, at: string): number {
  const ms = parseDuration(written, at);
  if (ms < 500 || ms > 300_000) throw badField(at, 'must be from 500ms to 5m');
  return ms;
}

function requireOneAction(step: BrowserStep, at: string): void {
  const [action, second] = BROWSER_ACTIONS.filter((one) => step[one] !== undefined);
  if (action === undefined) throw badField(at, `needs one of ${BROWSER_ACTIONS.join(', ')}`);
  if (second !== undefined) {
    throw badField(`${at}/${second}`, `cannot share a step with ${action}: begin a new step`);
  }
  if (action === 'open') return;
  const { url, title, ...others } = step.expect ?? {};
  if (url !== undefined || title !== undefined) {
    const extra = Object.keys(others).find((name) => name !== 'exact');
    if (extra === undefined) return;
    throw badField(`${at}/expect/${extra}`, 'cannot share a step with url or title');
  }
  if (step.press !== undefined) {
    requireKey(step.press.key, `${at}/press/key`);
    if (Object.keys(step.press).length === 1) return;
  }
  requireLocator(step[action] ?? {}, `${at}/${action}`);
}

function requireLocator(locator: Locator, at: string): void {
  const [way, second] = waysOf(locator);
  if (locator.name !== undefined && locator.role === undefined) {
    throw missing(`${at}/role`, 'is required with `name`, as in { role: button, name: Sign in }');
  }
  if (way === undefined) throw badField(at, `needs one of ${LOCATOR_WAYS.join(', ')}`);
  if (second !== undefined && second !== 'text') {
    throw badField(`${at}/${second}`, `cannot be combined with ${way}: keep one of them`);
  }
  if (locator.role !== undefined && !ARIA_ROLES.includes(locator.role)) {
    const meant = nearest(locator.role, ARIA_ROLES) ?? 'button';
    throw badField(`${at}/role`, `is not an ARIA role such as ${meant}`);
  }
}

const KEY =
  /^(?:(?:Alt|Control|Meta|Shift)\+)*(?:[ -~]|F[1-9]|F1[0-2]|Arrow(?:Up|Down|Left|Right)|Backspace|Delete|End|Enter|Escape|Home|Insert|Page(?:Up|Down)|Space|Tab)$/;

export const isKey = (key: string): boolean => KEY.test(key);

function requireKey(key: string, at: string): void {
  if (!isKey(key)) throw badField(at, 'is not a key such as Enter, Tab, ArrowDown or Control+a');
}
