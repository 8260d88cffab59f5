/** When a window can be used, and whether the document that it shows is an error. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errors, type Locator, type Page, type Request } from 'playwright-core';
import type { BrowserJob } from '../messages.ts';
import { mayForward, timeHandlers } from './pending.ts';
import { awaitIdle, hasContent } from './sight.ts';
import { POLL_MS, pollUntil, within } from './within.ts';

/** A page is usable before its last image or tracker has come, so they are waited for only this long. */
const LOAD_MS = 3_000;

/** The longest wait of one step for timers and data, and how many of them may lead to one another. */
const PENDING_MS = 5_000;
const MAX_CHAINED = 3;

const LOOK_MS = 500;
const STATUS = `performance.getEntriesByType('navigation')[0]?.responseStatus`;

/** Errs towards one site, as under `co.uk`, whose scripts are then waited for. */
const nameSite = (url: string): string =>
  URL.canParse(url) ? new URL(url).hostname.split('.').slice(-2).join('.') : '';

export function isNavigating(page: Page, request: Request): boolean {
  try {
    return request.isNavigationRequest() && request.frame() === page.mainFrame();
  } catch {
    // The first request of a pop-up has no frame yet.
    return false;
  }
}

export class Loading {
  readonly page: Page;
  readonly #judges: BrowserJob['judges'];
  /** Those on their way, with the time at which they were asked for. */
  readonly #scripts = new Map<Request, number>();
  readonly #fetches = new Map<Request, number>();
  /** What is left for all waits for handlers. They may be in vain, and must not use up the check's time. */
  #patienceMs: number;
  #navigation: Request | null = null;
  #error = '';

  constructor(page: Page, { judges, withinMs }: BrowserJob) {
    this.page = page;
    this.#judges = judges;
    this.#patienceMs = withinMs / 4;
    const end = (request: Request): void => {
      this.#scripts.delete(request);
      this.#fetches.delete(request);
      if (request !== this.#navigation) return;
      this.#navigation = null;
      this.#error = request.failure()?.errorText ?? '';
    };
    page.on('requestfinished', end).on('requestfailed', end);
    page.on('framenavigated', (frame) => {
      if (frame === page.mainFrame() && frame.url().split('#')[0] === this.#navigation?.url())
        this.#navigation = null;
    });
    page.on('request', (request) => {
      if (request.resourceType() === 'script') this.#scripts.set(request, performance.now());
      if (['fetch', 'xhr'].includes(request.resourceType()) && this.#isOwn(request))
        this.#fetches.set(request, performance.now());
      if (!isNavigating(page, request)) return;
      [this.#navigation, this.#error] = [request, ''];
      this.#scripts.clear();
      this.#fetches.clear();
    });
  }

  async open(url: string, leftMs: () => number): Promise<void> {
    const { page } = this;
    const response = await page
      .goto(url, { waitUntil: 'commit', timeout: leftMs() })
      .catch((error: unknown) => {
        // The page's script has led on to another, as to a login.
        if (/interrupted by another navigation to "http/.test(String(error))) return null;
        throw error;
      });
    const reaches = (state: 'load' | 'domcontentloaded'): Promise<boolean> =>
      page.waitForLoadState(state, { timeout: Math.min(LOAD_MS, Math.ceil(leftMs() / 2)) }).then(
        () => true,
        (error: unknown) => {
          if (error instanceof errors.TimeoutError) return false;
          throw error;
        },
      );
    const reached = await pollUntil(leftMs, async () => {
      if (await reaches('domcontentloaded')) return 'parsed';
      return this.#awaitsOnlyOthers() && (await hasContent(page, false)) && 'usable';
    });
    this.#requireStatus(response?.status());
    if (reached === 'parsed') await reaches('load');
  }

  /** A click before its handler has come is lost, and a second click might order twice. */
  async awaitHandlers(element: Locator, leftMs: () => number): Promise<void> {
    const keptMs = leftMs() / 2;
    await this.#awaitScripts(leftMs, keptMs);
    const endsAt = performance.now() + Math.min(PENDING_MS, this.#patienceMs, leftMs() - keptMs);
    const look = async (): Promise<number | null> =>
      performance.now() < endsAt ? timeHandlers(element, endsAt - performance.now()) : null;
    for (let chained = 0; chained < MAX_CHAINED; chained += 1) {
      const dueMs = await within(leftMs(), look());
      if (dueMs === null || (dueMs === 0 && !this.#isFetching())) return;
      const fromAt = performance.now();
      const isOver = (): boolean => performance.now() > fromAt + dueMs && !this.#isFetching();
      await pollUntil(leftMs, async () => isOver() || (await look()) === null);
      await this.#awaitScripts(leftMs, keptMs);
      this.#patienceMs -= performance.now() - fromAt;
    }
  }

  #isFetching(): boolean {
    return [...this.#fetches.values()].some((askedAt) => performance.now() - askedAt < LOAD_MS);
  }

  async #awaitScripts(leftMs: () => number, keptMs: number): Promise<void> {
    const isAwaited = ([request, askedAt]: [Request, number]): boolean =>
      performance.now() - askedAt < LOAD_MS * (this.#isOwn(request) ? 3 : 1);
    const isQuiet = (): boolean => ![...this.#scripts].some(isAwaited);
    await pollUntil(
      leftMs,
      async () => leftMs() < keptMs || (isQuiet() && (await awaitIdle(this.page)) && isQuiet()),
    );
  }

  /** Follows a page that only leads on to another, and throws if that is an error. */
  async awaitForwarding(leftMs: () => number): Promise<void> {
    const endsAt = performance.now() + Math.min(PENDING_MS, leftMs() / 2);
    for (let wasPending = false; ;) {
      const withinMs = endsAt - performance.now();
      const isPending =
        withinMs > 0 &&
        (await within(leftMs(), mayForward(this.page, withinMs, this.#isFetching())));
      // One more look after the wait, which may have ended in the next fetch or timer.
      if (!isPending && !wasPending) return;
      wasPending = isPending;
      await sleep(POLL_MS);
      await this.judge(false, leftMs);
    }
  }

  /** Throws if the window shows an error, or nothing after the last step. */
  async judge(isLast: boolean, leftMs: () => number): Promise<void> {
    const { page } = this;
    const { shownPage, visibleContent, hiddenContent } = this.#judges;
    const judgeDocument = async (): Promise<void> => {
      const hasArrived = (): boolean => this.#navigation === null;
      const isAtRest = async () => hasArrived() && (await awaitIdle(page)) && hasArrived();
      if (shownPage) await pollUntil(leftMs, isAtRest, 'the next page did not load');
      if (page.url().startsWith('chrome-error:') || !/^$|ERR_ABORTED/.test(this.#error))
        throw new Error(`the browser shows its error page ${this.#error}`.trim());
      if (!shownPage) return;
      this.#requireStatus(
        await within(
          leftMs(),
          page.evaluate(STATUS).catch(() => null),
        ),
      );
    };
    await judgeDocument();
    if (!isLast || !visibleContent) return;
    await pollUntil(leftMs, () => hasContent(page, hiddenContent), 'the page showed nothing');
    // A white page may have led on to an error.
    await judgeDocument();
  }

  /** Undefined for a window that does not answer. */
  readStatus(): Promise<unknown> {
    return within(LOOK_MS, this.page.evaluate(STATUS)).catch(() => undefined);
  }

  #requireStatus(status: unknown): void {
    if (!this.#judges.status || !(Number(status) >= 400)) return;
    const hint = status === 403 ? ' (if it only forwards visitors, assert `status == 200`)' : '';
    throw new Error(`the page is an error${hint}`);
  }

  #isOwn(request: Request): boolean {
    return nameSite(request.url()) === nameSite(this.page.url());
  }

  #awaitsOnlyOthers(): boolean {
    return this.#scripts.size > 0 && ![...this.#scripts.keys()].some((one) => this.#isOwn(one));
  }
}
