/** What a person sees of a page. For Playwright, a transparent or clipped element is visible. */
import type { Locator, Page } from 'playwright-core';

interface Drawn {
  readonly localName: string;
  readonly assignedSlot: Drawn | null;
  readonly parentElement: Drawn | null;
  readonly parentNode: { readonly host?: Drawn } | null;
  getBoundingClientRect(): { width: number; height: number };
  scrollIntoView(options: object): void;
}
declare function getComputedStyle(
  element: Drawn,
): Record<'opacity' | 'overflow' | 'position' | 'display', string>;

/** Runs in the page. `scrolls`: to the first that is not seen, because pages fade parts in as a person gets there. */
function countInPage(elements: Drawn[], scrolls: boolean): number {
  const unseen = elements.filter((element) => {
    const chain: Drawn[] = [];
    for (let at: Drawn | undefined = element; at;) {
      chain.push(at);
      at = at.assignedSlot ?? at.parentElement ?? at.parentNode?.host;
    }
    let isInFlow = true;
    // A styled checkbox is a transparent one over a picture.
    return chain.slice(element.localName === 'input' ? 1 : 0).some((one) => {
      const { opacity, overflow, position, display } = getComputedStyle(one);
      const { width, height } = one.getBoundingClientRect();
      const hasBox = display !== 'contents' && !['html', 'body'].includes(one.localName);
      const clips = isInFlow && hasBox && !overflow.includes('visible');
      isInFlow &&= !['absolute', 'fixed'].includes(position);
      return opacity === '0' || (clips && Math.min(width, height) <= 1);
    });
  });
  if (scrolls && unseen.length === elements.length) unseen[0]?.scrollIntoView({ block: 'center' });
  return elements.length - unseen.length;
}

/** Paint timings cannot tell: they stay when a crashed application empties the page. They do reveal a closed shadow root. */
const HAS_CONTENT = `(() => {
  const count = ${countInPage.toString()};
  const hasSize = (one) => { const box = one.getBoundingClientRect(); return box.width > 1 && box.height > 1; };
  const isText = (node) => {
    if (node.nodeType !== 3 || node.data.trim() === '') return false;
    const range = document.createRange();
    range.selectNode(node);
    return hasSize(range);
  };
  const isPicture = (one) =>
    /^(img|svg|canvas|video|audio|i?frame|embed|object|input|select|textarea|button)$/.test(one.localName) ||
    getComputedStyle(one).backgroundImage.includes('url(') ||
    ['::before', '::after'].some((part) => /^"[^" ]|^url/.test(getComputedStyle(one, part).content)) ||
    (!one.shadowRoot && !one.firstChild && customElements.get(one.localName) &&
      performance.getEntriesByName('first-contentful-paint').length > 0);
  const draws = (one) =>
    [...one.childNodes, ...(one.shadowRoot?.childNodes ?? [])].some(isText) || (hasSize(one) && isPicture(one));
  const search = (root) => [...root.querySelectorAll('*')].some((one) =>
    (draws(one) && getComputedStyle(one).visibility === 'visible' && count([one], false) > 0) ||
    (one.shadowRoot && search(one.shadowRoot)));
  return document.contentType !== 'text/html' || search(document);
})()`;

/** Null if the page has left its document meanwhile. */
export function unlessLeft<T>(answer: Promise<T>): Promise<T | null> {
  return answer.catch((error: unknown) => {
    if (/context was destroyed|navigat|detached|find context/.test(String(error))) return null;
    throw error;
  });
}

export const countSeen = (matches: Locator, scrolls: boolean): Promise<number | null> =>
  unlessLeft(matches.evaluateAll(countInPage, scrolls));

export const hasContent = async (page: Page): Promise<boolean> =>
  (await unlessLeft(page.evaluate(HAS_CONTENT))) === true;

const IDLE = `new Promise((done) => {
  requestIdleCallback(() => done(true));
  setTimeout(() => done(true), 200);
})`;

/** Lets the page's queued work run. False if that has led to another document. */
export const awaitIdle = async (page: Page): Promise<boolean> =>
  (await unlessLeft(page.evaluate(IDLE))) !== null;
