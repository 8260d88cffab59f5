/** What a person sees of a page. For Playwright, a transparent or clipped element is visible. */
import type { Locator, Page } from 'playwright-core';

interface Drawn {
  readonly localName: string;
  readonly assignedSlot: Drawn | null;
  readonly parentElement: Drawn | null;
  readonly parentNode: { readonly host?: Drawn } | null;
  readonly innerText?: string;
  readonly scrollTop: number;
  readonly scrollLeft: number;
  getBoundingClientRect(): Record<'width' | 'height' | 'top' | 'right' | 'bottom' | 'left', number>;
  scrollIntoView(options: object): void;
}
type Style = 'opacity' | 'overflow' | 'position' | 'display' | 'backgroundColor' | 'zIndex';
declare function getComputedStyle(element: Drawn): Record<Style, string>;
declare const document: { elementsFromPoint(x: number, y: number): Drawn[] };
declare const innerWidth: number;
declare const innerHeight: number;

interface Looking {
  /** To the first that is not seen, because pages fade parts in as a person gets there. */
  readonly scrolls: boolean;
  /** What lies off the page, or under a blank cover, is not seen either. */
  readonly hiddenContent: boolean;
}

/** Where an element keeps its shadow root, also a closed one. */
export const SHADOW_ROOT = `Symbol.for('trustmonitor.shadowRoot')`;

/** Runs in the page, so it can call no other function of this file. */
function countInPage(elements: Drawn[], { scrolls, hiddenContent }: Looking): number {
  const cover = document.elementsFromPoint(innerWidth / 2, innerHeight / 2).find((one) => {
    const { position, backgroundColor, opacity, zIndex } = getComputedStyle(one);
    const { width, height } = one.getBoundingClientRect();
    const isOpaque = backgroundColor.startsWith('rgb(') && opacity === '1';
    const fills = position === 'fixed' && width >= innerWidth && height >= innerHeight;
    return fills && isOpaque && !zIndex.startsWith('-') && one.innerText?.trim() === '';
  });
  const isHidden = (element: Drawn, chain: Drawn[]): boolean => {
    const { top, right, bottom, left, width, height } = element.getBoundingClientRect();
    if (width + height === 0) return false;
    const mayBeCovered = cover !== undefined && !chain.includes(cover);
    if (bottom > 0 && right > 0 && top < innerHeight && left < innerWidth) {
      if (!mayBeCovered) return false;
      const x = (Math.max(0, left) + Math.min(innerWidth, right)) / 2;
      const y = (Math.max(0, top) + Math.min(innerHeight, bottom)) / 2;
      const stack = document.elementsFromPoint(x, y);
      return stack.indexOf(element) > stack.indexOf(cover);
    }
    const scrolled = (side: 'scrollTop' | 'scrollLeft') =>
      chain.reduce((sum, one) => sum + one[side], 0);
    const fixed = chain
      .find((one) => getComputedStyle(one).position === 'fixed')
      ?.getBoundingClientRect();
    if (
      fixed &&
      Math.min(fixed.bottom, fixed.right, innerHeight - fixed.top, innerWidth - fixed.left) <= 0
    )
      return true;
    return (
      mayBeCovered || Math.min(bottom + scrolled('scrollTop'), right + scrolled('scrollLeft')) <= 0
    );
  };
  const unseen = elements.filter((element) => {
    const chain: Drawn[] = [];
    for (let at: Drawn | undefined = element; at;) {
      chain.push(at);
      at = at.assignedSlot ?? at.parentElement ?? at.parentNode?.host;
    }
    if (hiddenContent && isHidden(element, chain)) return true;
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
const HAS_CONTENT = `((looking) => {
  const rootOf = (one) => one.shadowRoot ?? one[${SHADOW_ROOT}];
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
    (!rootOf(one) && !one.firstChild && customElements.get(one.localName) &&
      performance.getEntriesByName('first-contentful-paint').length > 0);
  const draws = (one) =>
    [...one.childNodes, ...(rootOf(one)?.childNodes ?? [])].some(isText) || (hasSize(one) && isPicture(one));
  const search = (root) => [...root.querySelectorAll('*')].some((one) =>
    (draws(one) && getComputedStyle(one).visibility === 'visible' && count([one], looking) > 0) ||
    (rootOf(one) && search(rootOf(one))));
  return document.contentType !== 'text/html' || search(document);
})`;

/** Null if the page has left its document meanwhile. */
export function unlessLeft<T>(answer: Promise<T>): Promise<T | null> {
  return answer.catch((error: unknown) => {
    if (/context was destroyed|navigat|detached|find context/.test(String(error))) return null;
    throw error;
  });
}

export const countSeen = (matches: Locator, looking: Looking): Promise<number | null> =>
  unlessLeft(matches.evaluateAll(countInPage, looking));

export const hasContent = async (page: Page, hiddenContent: boolean): Promise<boolean> =>
  (await unlessLeft(page.evaluate(`${HAS_CONTENT}({ hiddenContent: ${hiddenContent} })`))) === true;

const IDLE = `new Promise((done) => {
  requestIdleCallback(() => done(true));
  setTimeout(() => done(true), 200);
})`;

/** Lets the page's queued work run. False if that has led to another document. */
export const awaitIdle = async (page: Page): Promise<boolean> =>
  (await unlessLeft(page.evaluate(IDLE))) !== null;
