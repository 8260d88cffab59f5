/**
 * What a page still has to do: give an element its handlers, or forward to another page. An action waits and is never
 * repeated, because nothing outside a page can tell that a click had no effect.
 */
import type { Locator, Page } from 'playwright-core';
import { SHADOW_ROOT, unlessLeft } from './sight.ts';

const KEY = 'trustmonitor.pending';

/** Runs in each document before its scripts. Proxies leave the functions looking native. */
export const WATCH_PAGE = `(() => {
  const EVENTS = ['click', 'dblclick', 'mousedown', 'pointerdown', 'keydown', 'input', 'change', 'submit'];
  const CONTROLS = 'a, button, input, select, textarea, summary, label';
  const NATIVE = 'a[href]:not([href=""], [href="#"], [href^="javascript:"]), summary';
  const now = performance.now.bind(performance);
  const later = setTimeout.bind(window);
  const [handled, timers] = [new WeakSet(), new Map()];
  let wasUsed = false;
  addEventListener('pointerdown', () => { wasUsed = true; }, true);

  const watch = (owner, name, note) => {
    owner[name] = new Proxy(owner[name], {
      apply(original, self, given) {
        const result = Reflect.apply(original, self, given);
        note(given, result, self);
        return result;
      },
    });
  };
  watch(EventTarget.prototype, 'addEventListener', ([type], _, self) => {
    if (self && EVENTS.includes(type)) handled.add(self);
  });
  watch(Element.prototype, 'attachShadow', (_, root, self) => { self[${SHADOW_ROOT}] = root; });
  for (const kind of ['Timeout', 'Interval']) {
    watch(window, 'clear' + kind, ([id]) => timers.delete(id));
    watch(window, 'set' + kind, ([, delay], id) => {
      const ms = Number(delay) || 0;
      // After a click, a long timer rather takes something away, such as a toast with its button.
      if (ms > (wasUsed ? 1000 : 10000)) return;
      const timer = { dueAt: now() + ms, pollMs: kind === 'Interval' && ms <= 500 ? ms : 0 };
      timers.set(id, timer);
      // A busy page runs its timers late, but in order.
      later(() => { timer.hasRun = true; }, ms);
    });
  }

  // Frameworks that listen at the root keep an element's handlers in its properties.
  const isHandled = (one) =>
    handled.has(one) ||
    EVENTS.some((type) => one['on' + type]) ||
    Object.keys(one).some((key) => /^(__reactProps|(__|[$]{2})(click|input|change)$)/.test(key));
  const isReady = (element) => {
    const control = element.closest(CONTROLS) ?? element;
    const form = control.type === 'button' ? null : control.form;
    return control.matches(NATIVE) || form?.hasAttribute('action') ||
      [element, control, form].some((one) => one && isHandled(one));
  };
  Object.defineProperty(window, Symbol.for('${KEY}'), {
    value(element, withinMs) {
      if (element && isReady(element)) return null;
      return [...timers.values()]
        .map(({ dueAt, pollMs, hasRun }) => (element && pollMs) || (hasRun ? 0 : Math.max(1, dueAt - now())))
        .reduce((last, ms) => (ms < withinMs ? Math.max(last, ms) : last), 0);
    },
  });
})()`;

type Watched = Partial<Record<symbol, (element: unknown, withinMs: number) => unknown>>;

/**
 * The time until the last timer that could give the element a handler within `withinMs`, or 0 if there is no such
 * timer. Null if the element has a handler, needs none, or is gone.
 */
export async function timeHandlers(element: Locator, withinMs: number): Promise<number | null> {
  const answer = await unlessLeft(
    element.evaluateAll(
      ([one]: unknown[], [key, ms]) =>
        one && (globalThis as unknown as Watched)[Symbol.for(key)]?.(one, ms),
      [KEY, withinMs] as const,
    ),
  );
  return typeof answer === 'number' ? answer : null;
}

/** A page with more words than "Loading" or "One moment", or with a field, is taken as it is. */
const MAX_INTERIM_CHARS = 100;

/** Whether the page announces another within `withinMs`, or shows next to nothing and waits for data or a timer. */
export async function mayForward(
  page: Page,
  withinMs: number,
  isFetching: boolean,
): Promise<boolean> {
  const script = `(() => {
    const refresh = document.querySelector('meta[http-equiv=refresh i]')?.content ?? '';
    const sinceLoadMs = performance.now() - performance.getEntriesByType('navigation')[0]?.loadEventEnd;
    if (/[;,] *[^ ]/.test(refresh) && parseFloat(refresh) * 1000 - sinceLoadMs < ${withinMs}) return true;
    if (document.body?.innerText.length > ${MAX_INTERIM_CHARS} || document.querySelector('input:not([type=hidden]), canvas'))
      return false;
    return ${isFetching} || window[Symbol.for('${KEY}')]?.(null, ${withinMs}) > 0;
  })()`;
  return (await unlessLeft(page.evaluate(script))) !== false;
}
