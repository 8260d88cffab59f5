/** Logs and counts a page's errors and requests, within limits: a page can make any number of them. */
import type { Page, Request } from 'playwright-core';
import type { BrowserJob, BrowserReport } from '../messages.ts';
import { isNavigating } from './loading.ts';

type Log = BrowserReport['log'];
type Logged = Log['requests'][number];

const MAX_TEXT = 2_000;
const MAX_HEADERS = 100;

/** A query may hold a token, and a `data:` URL a whole file. */
const shown = (url: string): string =>
  /^(?:http|ws)/.test(url)
    ? url
        .replace(/[?#].*/s, '')
        .replace(/\/\/[^/]*@/, '//')
        .slice(0, MAX_TEXT)
    : url.slice(0, 30);

export class PageWatch {
  readonly log: Log = { url: '', errors: [], requests: [], omitted: { errors: 0, requests: 0 } };
  readonly counts = { errors: 0, consoleErrors: 0, failedRequests: 0 };
  document: BrowserReport['document'] = null;
  hasCrashed = false;
  readonly #limits: BrowserJob['maxLogged'];
  readonly #requests = new WeakMap<Request, Logged>();
  #page: Page | null = null;
  #startedAt = 0;

  constructor(limits: BrowserJob['maxLogged']) {
    this.#limits = limits;
  }

  follow(page: Page, withPopups: boolean): void {
    [this.#page, this.#startedAt] = [page, performance.now()];
    page.on('crash', () => (this.hasCrashed = true));
    page.on('pageerror', ({ name, message, stack = '' }) => {
      this.counts.errors += 1;
      const [, url = '', place = ''] =
        /(https?:\S+?)(:\d+:\d+)/.exec(stack.slice(0, MAX_TEXT)) ?? [];
      this.#addError('script', name === '' ? message : `${name}: ${message}`, shown(url) + place);
    });
    page.on('console', (message) => {
      // Chromium repeats each failed request there.
      if (message.type() !== 'error' || message.text().startsWith('Failed to load resource'))
        return;
      this.counts.consoleErrors += 1;
      this.#addError('console', message.text(), shown(message.location().url));
    });
    page.on('websocket', (socket) => {
      const logged = this.#addRequest('GET', socket.url(), 'websocket');
      socket.once('socketerror', (error) => this.#end(logged, error));
    });
    this.#followRequests(page);
    if (!withPopups) return;
    // A pop-up that the guard refuses is no fault of the page.
    page.context().on('requestfailed', (request) => {
      if (this.#requests.has(request) || request.failure()?.errorText === 'net::ERR_ABORTED')
        return;
      const logged = this.#addRequest(request.method(), request.url(), request.resourceType());
      this.#end(logged, request.failure()?.errorText ?? 'failed');
    });
  }

  /** What happens after the steps is no part of the check. */
  freeze(): void {
    this.log.url = shown(this.#page?.url() ?? '');
    this.#page?.removeAllListeners();
  }

  #followRequests(page: Page): void {
    page.on('request', (request) => {
      const logged = this.#addRequest(request.method(), request.url(), request.resourceType());
      this.#requests.set(request, logged);
    });
    page.on('response', (response) => {
      const [request, status] = [response.request(), Math.min(999, response.status())];
      const logged = this.#requests.get(request);
      if (logged !== undefined) logged.status = status;
      if (logged !== undefined && status >= 400) this.#noteFailed(logged);
      if (!isNavigating(page, request)) return;
      const headers = Object.entries(response.headers())
        .slice(0, MAX_HEADERS)
        .map(([name, value]) => [name.slice(0, 100), value.slice(0, 200)] as const);
      this.document = { status, headers: Object.fromEntries(headers) };
    });
    page.on('requestfinished', (request) => this.#end(this.#requests.get(request), null));
    page.on('requestfailed', (request) => {
      const error = request.failure()?.errorText ?? 'failed';
      const isUnanswered =
        error !== 'net::ERR_ABORTED' && this.#requests.get(request)?.status === null;
      if (isUnanswered && isNavigating(page, request)) this.document = null;
      // Leaving a page cancels its requests.
      this.#end(this.#requests.get(request), error === 'net::ERR_ABORTED' ? null : error);
    });
  }

  #nowMs(): number {
    return Math.round(performance.now() - this.#startedAt);
  }

  #addError(kind: 'script' | 'console', text: string, source: string): void {
    const { errors, omitted } = this.log;
    errors.push({ kind, atMs: this.#nowMs(), text: text.slice(0, MAX_TEXT), source });
    if (errors.length <= this.#limits.errors) return;
    errors.splice(
      errors.findLastIndex((one) => one.kind === 'console'),
      1,
    );
    omitted.errors += 1;
  }

  #addRequest(method: string, url: string, type: string): Logged {
    const names = { method: method.slice(0, 16), url: shown(url), type: type.slice(0, 16) };
    const logged = {
      ...names,
      startMs: this.#nowMs(),
      durationMs: null,
      status: null,
      failure: null,
    };
    if (this.log.requests.length < this.#limits.requests) this.log.requests.push(logged);
    else this.log.omitted.requests += 1;
    return logged;
  }

  #end(logged: Logged | undefined, failure: string | null): void {
    if (logged === undefined || this.log.url !== '') return;
    logged.durationMs = this.#nowMs() - logged.startMs;
    logged.failure = failure?.slice(0, MAX_TEXT) ?? null;
    if (failure !== null && (logged.status ?? 0) < 400) this.#noteFailed(logged);
  }

  /** In a full log, a failed request takes the place of one that went well. */
  #noteFailed(logged: Logged): void {
    // Browsers ask for it unbidden.
    if (logged.url.endsWith('/favicon.ico')) return;
    this.counts.failedRequests += 1;
    const { requests } = this.log;
    if (requests.includes(logged)) return;
    const well = requests.findLastIndex(
      ({ status, failure }) => failure === null && (status ?? 0) < 400,
    );
    if (well < 0) return;
    requests.splice(well, 1);
    requests.push(logged);
  }
}
