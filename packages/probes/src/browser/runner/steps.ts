/** Each action as a call of Playwright, which waits until its element is there and can take it. */
import type { Locator, Page } from 'playwright-core';
import type { BrowserJob, RunnerStep } from '../messages.ts';
import type { Loading } from './loading.ts';
import { countSeen } from './sight.ts';
import { pollUntil, within } from './within.ts';

type Element = NonNullable<RunnerStep['element']>;

export async function takeStep(
  shown: Loading,
  step: RunnerStep,
  judges: BrowserJob['judges'],
  leftMs: () => number,
): Promise<void> {
  const { page } = shown;
  if (step.open !== undefined) return shown.open(step.open, leftMs);
  if (step.element === undefined) return takeOnPage(page, step, leftMs);
  if (step.expect && judges.visibleContent) return expectSeen(page, step.expect, judges, leftMs);
  if (!step.expect) {
    await awaitElement(page, step.element, leftMs());
    await shown.awaitHandlers(find(page, step.element), leftMs);
  }
  return act(find(page, step.element), step, leftMs);
}

export const awaitElement = (page: Page, element: Element, timeout: number): Promise<void> =>
  find(page, element).waitFor({ timeout });

async function act(element: Locator, step: RunnerStep, leftMs: () => number): Promise<void> {
  const limit = { timeout: leftMs() };
  if (step.click) await element.click(limit);
  else if (step.doubleClick) await element.dblclick(limit);
  else if (step.hover) await element.hover(limit);
  else if (step.check) await element.check(limit);
  else if (step.uncheck) await element.uncheck(limit);
  else if (step.select) await element.selectOption(step.select.option, limit);
  else if (step.press) await element.press(step.press.key, limit);
  else if (step.fill !== undefined) await fill(element, step.fill, leftMs);
  else
    await element.waitFor({
      ...limit,
      state: step.expect?.visible === false ? 'hidden' : 'visible',
    });
}

async function expectSeen(
  page: Page,
  expected: NonNullable<RunnerStep['expect']>,
  { hiddenContent }: BrowserJob['judges'],
  leftMs: () => number,
): Promise<void> {
  const { visible = true, nth = 1 } = expected;
  const looking = { scrolls: visible, hiddenContent };
  if (visible) await awaitElement(page, expected, leftMs());
  await pollUntil(leftMs, async () => {
    for (const frame of hiddenContent ? findFrames(page, expected) : [])
      if ((await countSeen(frame, looking)) === 0) return !visible;
    const count = await countSeen(findAll(page, expected), looking);
    return count !== null && (visible ? count >= nth : count < nth);
  });
}

/** Recorders write the choice in a `<select>` as a change of its value. */
async function fill(element: Locator, value: string, leftMs: () => number): Promise<void> {
  try {
    await element.fill(value, { timeout: leftMs() });
  } catch (error) {
    if (!/Element is not an <input>/.test(String(error))) throw error;
    await element.selectOption(value, { timeout: leftMs() });
  }
}

async function takeOnPage(page: Page, { press, expect }: RunnerStep, leftMs: () => number) {
  if (press) return within(leftMs(), page.keyboard.press(press.key));
  const { url = '', title = '', exact = false } = expect ?? {};
  const isTitle = (text: string): boolean => (exact ? text === title : text.includes(title));
  // Reading the title fails while the page navigates.
  const hasTitle = async () => title === '' || isTitle(await page.title().catch(() => ''));
  const hasUrl = () => url === '' || (exact ? isExactlyAt : isAt)(page.url(), url);
  await pollUntil(leftMs, async () => hasUrl() && (await hasTitle()));
}

/** A path is not looked for in the query: `/login?next=/account` is where a failed sign-in stays. */
function isAt(url: string, expected: string): boolean {
  const isPath = /^(?:\/|https?:)[^?]*$/.test(expected);
  const pattern = expected.split('/*').map(escapeText).join('/[^/?#]+');
  return new RegExp(pattern).test(isPath ? url.replace(/\?[^#]*/, '') : url);
}

/** Only a query or an anchor may follow. `*` is an id, and no word such as `error`. */
export function isExactlyAt(url: string, expected: string): boolean {
  const parts = expected.replace(/\/$/, '').split('/*').map(escapeText);
  const pattern = parts.join('/(?![a-z_-]+(?:[/?#]|$))[^/?#]+');
  const shown = expected.includes('?') ? url : url.replace(/\?[^#]*/g, '');
  return new RegExp(`^(?:https?://[^/]+/?)?${pattern}/?(?:#(?!!?/.).*)?$`).test(shown);
}

/** Of several matches, the first that is visible: one more link of the same name is no outage. */
const find = (page: Page, element: Element): Locator =>
  findAll(page, element).nth((element.nth ?? 1) - 1);

/** The iframes around an element, from the outside in. */
function findFrames(page: Page, { frame }: Element): Locator[] {
  const frames: Locator[] = [];
  for (const css of frame?.split(' >> ') ?? [])
    frames.push((frames.at(-1)?.contentFrame() ?? page).locator(`css=${css}`).first());
  return frames;
}

function findAll(page: Page, element: Element): Locator {
  const { text, exact = false } = element;
  const root = findFrames(page, element).at(-1)?.contentFrame() ?? page;
  const found = findBy(root, element);
  const matches =
    found === null
      ? root.getByText(text ?? '', { exact })
      : found.filter(text === undefined ? {} : { hasText: exact ? whole(text) : text });
  return matches.filter({ visible: true });
}

function findBy(
  root: Pick<Page, 'getByRole' | 'getByLabel' | 'getByPlaceholder' | 'getByTestId' | 'locator'>,
  { role, name, label, placeholder, testId, css, xpath, exact = false }: Element,
): Locator | null {
  if (role !== undefined) {
    const named = name === undefined ? {} : { name, exact };
    return root.getByRole(role as Parameters<Page['getByRole']>[0], named);
  }
  if (label !== undefined) return root.getByLabel(label, { exact });
  if (placeholder !== undefined) return root.getByPlaceholder(placeholder, { exact });
  if (testId !== undefined) return root.getByTestId(testId);
  if (css !== undefined) return root.locator(`css=${css}`);
  return xpath === undefined ? null : root.locator(`xpath=${xpath}`);
}

export const escapeText = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');

const whole = (text: string): RegExp =>
  new RegExp(`^\\s*${escapeText(text).replace(/ +/g, '\\s+')}\\s*$`);

/** What Playwright's call log says last, as the start of a sentence that ends with "within 10 s". */
const OBSTACLES = [
  ['scheduled navigations', 'the next page did not load'],
  ['intercepts pointer events', 'the element did not come out from under another'],
  ['not enabled', 'the element was not enabled'],
  ['not editable', 'the element was not editable'],
  ['not stable', 'the element did not stop moving'],
  ['did not find some options', 'the option did not appear'],
  ['locator resolved to', 'the element did not take the action'],
] as const;

export function explainTimeout({ open: url, element, expect }: RunnerStep, log: string): string {
  if (url !== undefined) return 'the page did not load';
  if (element === undefined) return 'the page did not get there';
  if (expect?.visible === false) return 'the element did not disappear';
  const obstacle = expect ? undefined : OBSTACLES.find(([words]) => log.includes(words));
  return obstacle?.[1] ?? 'the element did not appear';
}
