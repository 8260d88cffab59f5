/** One job: starts a browser, takes the steps, reports, and ends the browser. */
import { chromium, errors, type Browser, type Page } from 'playwright-core';
import type { BrowserJob, BrowserReport, RunnerStep } from '../messages.ts';
import { MachineWatch } from './machine.ts';
import { PageWatch } from './page-watch.ts';
import { WATCH_PAGE } from './pending.ts';
import { takeScreenshot } from './screenshot.ts';
import { escapeText, explainTimeout } from './steps.ts';
import { measureVitals } from './vitals.ts';
import { Windows } from './windows.ts';
import { Overdue, Unmet, within } from './within.ts';

export interface BrowserSetup {
  readonly executable: string;
  readonly proxyPort: number;
}

type Failure = NonNullable<BrowserReport['failure']>;

const CLOSE_MS = 5_000;

/** Playwright's words for what is no fault of the page. */
const OWN_FAULT =
  /crashed|has been closed|Protocol error|not a valid (?:XPath|selector)|while parsing|Unknown key/;

/** Where the runner has no network these only save time; without isolation they keep the page behind the guard. */
const argumentsFor = (proxyPort: number): string[] => [
  `--proxy-server=socks5://127.0.0.1:${proxyPort}`,
  '--proxy-bypass-list=<-loopback>',
  '--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1',
  '--force-webrtc-ip-handling-policy=disable_non_proxied_udp',
  '--webrtc-ip-handling-policy=disable_non_proxied_udp',
  '--disable-quic',
  '--disable-gpu',
];

/**
 * Two processes fewer: none for the network, which has no sandbox on Linux anyway, and no spare renderer. Sites still get
 * a process each. The list of features replaces Playwright's, whose screenshots need the second.
 */
const THRIFT = [
  '--enable-features=NetworkServiceInProcess2,CDPScreenshotNewSurface',
  '--renderer-process-limit=1',
];

export async function visit(
  job: BrowserJob,
  { executable, proxyPort }: BrowserSetup,
  send: (report: BrowserReport) => Promise<void>,
): Promise<void> {
  const current = new Visit(job);
  const launched = chromium.launch({
    executablePath: executable,
    chromiumSandbox: true,
    args: [...argumentsFor(proxyPort), ...THRIFT],
    timeout: Math.max(1, job.withinMs),
  });
  const failure = await Promise.race([
    launched
      .then((browser) => Promise.race([current.run(browser), crashOf(browser)]))
      .catch(ownFailure),
    current.machine.exceeded.then((detail): Failure => ({ kind: 'browser', detail })),
  ]);
  current.machine.stop();
  await send(current.report(failure));
  const browser = await launched;
  if (browser.isConnected()) current.machine.killBrowser();
  await within(CLOSE_MS, browser.close());
}

/** Playwright waits without end for a new page of a browser that has died meanwhile. */
function crashOf(browser: Browser): Promise<Failure> {
  return new Promise((resolve) => {
    browser.once('disconnected', () => resolve({ kind: 'browser', detail: 'the browser crashed' }));
  });
}

class Visit {
  readonly machine: MachineWatch;
  readonly #job: BrowserJob;
  readonly #endsAt: number;
  readonly #watch: PageWatch;
  readonly #steps: BrowserReport['steps'] = [];
  readonly #lostMs = { all: 0, last: 0 };
  readonly #vitals: Record<string, number> = {};
  #screenshot: string | null = null;

  constructor(job: BrowserJob) {
    this.#job = job;
    this.#endsAt = performance.now() + job.withinMs;
    this.#watch = new PageWatch(job.maxLogged);
    this.machine = new MachineWatch(job.memoryBytes);
  }

  async run(browser: Browser): Promise<Failure | null> {
    const job = this.#job;
    const page = await this.#openPage(browser);
    await this.machine.look();
    this.#watch.follow(
      page,
      job.steps.some(({ popup }) => popup),
    );
    const failure = await this.#takeSteps(page);
    this.#watch.freeze();
    // The agent judges the assertions, and may need the picture although all steps passed.
    if (
      job.screenshotMs > 0 &&
      (failure === null ? job.hasAssertions : failure.kind !== 'browser')
    ) {
      const leftMs = this.#endsAt + job.screenshotMs - performance.now();
      this.#screenshot = await within(
        Math.min(leftMs, 2 * job.screenshotMs),
        takeScreenshot(page, job),
      ).catch(() => null);
    }
    return failure;
  }

  report(failure: Failure | null): BrowserReport {
    const { document, log, counts } = this.#watch;
    return {
      steps: this.#steps,
      failure,
      lostMs: this.#lostMs,
      document,
      metrics: this.#steps.length === 0 ? {} : { ...this.#vitals, ...counts },
      log,
      screenshot: this.#screenshot,
      isLast: failure?.kind === 'browser',
    };
  }

  async #openPage(browser: Browser): Promise<Page> {
    const { viewport, auth, verifyTls, userAgent, isPhone, block } = this.#job;
    const [system, safari] = isPhone
      ? ['Linux; Android 10; K', 'Mobile Safari']
      : ['X11; Linux x86_64', 'Safari'];
    const engine = `AppleWebKit/537.36 (KHTML, like Gecko) Chrome/${browser.version()} ${safari}/537.36`;
    const context = await browser.newContext({
      viewport,
      userAgent: `Mozilla/5.0 (${system}) ${engine} ${userAgent}`,
      isMobile: isPhone,
      hasTouch: isPhone,
      ignoreHTTPSErrors: !verifyTls,
      acceptDownloads: false,
      // The same in all regions, so that they find the same texts.
      locale: 'en-US',
      timezoneId: 'UTC',
      ...(auth && { httpCredentials: auth }),
    });
    await context.addInitScript(WATCH_PAGE);
    const page = await context.newPage();
    const ignore = (): void => undefined;
    if (block.length > 0)
      await context.route(matchBlocked(block), (route) => route.abort('aborted').catch(ignore));
    context.on('dialog', (dialog) => void dialog.accept().catch(ignore));
    return page;
  }

  async #takeSteps(page: Page): Promise<Failure | null> {
    const { steps } = this.#job;
    const windows = new Windows(page, this.#job);
    const lostBefore = this.machine.lostMs();
    for (const step of steps) {
      const [startedAt, lostAtStart, before] = [
        performance.now(),
        this.machine.lostMs(),
        this.#watch.document,
      ];
      const timeoutMs = Math.max(1, Math.min(step.timeoutMs, this.#endsAt - startedAt));
      const leftMs = (): number => Math.max(1, startedAt + timeoutMs - performance.now());
      let error: unknown = null;
      try {
        await windows.take(step, leftMs);
        const isMeasured = step.open !== undefined || step === steps.at(-1);
        if (isMeasured) await within(leftMs(), measureVitals(page, this.#vitals));
      } catch (thrown) {
        error = thrown;
      }
      const durationMs = Math.round(performance.now() - startedAt);
      const { document } = this.#watch;
      const isNew = document !== before || error !== null;
      const ofPopup = step.popup && error !== null ? await windows.readPopupError() : null;
      this.#steps.push({
        durationMs,
        status: isNew ? (ofPopup ?? document?.status ?? null) : null,
      });
      if (error !== null) await this.machine.look();
      this.#lostMs.all = this.machine.lostMs() - lostBefore;
      this.#lostMs.last = this.machine.lostMs() - lostAtStart;
      if (error === null) continue;
      if (this.#watch.hasCrashed || page.isClosed())
        return { kind: 'browser', detail: 'the page crashed' };
      const what = explainLateness(step, error);
      if (what === null) return stepFailure(error);
      const kind = timeoutMs < step.timeoutMs ? 'checkTime' : 'stepTime';
      const limit = kind === 'checkTime' ? ', the rest of the check’s timeout' : '';
      return { kind, detail: `${what} within ${(timeoutMs / 1_000).toFixed(1)} s${limit}` };
    }
    return null;
  }
}

/** A host stands for its subdomains too, and a path for all that begin with it. */
function matchBlocked(patterns: readonly string[]): RegExp {
  const sources = patterns.map((pattern) => {
    const [host = '', ...path] = pattern.split('/');
    const widen = (text: string, any: string) => text.split(/\*+/).map(escapeText).join(any);
    return `${widen(host, '[^/]*')}(?::\\d+)?/${widen(path.join('/'), '.*')}`;
  });
  return new RegExp(`^https?://(?:[^/]*\\.)?(?:${sources.join('|')})`);
}

/** Null unless time ran out. */
function explainLateness(step: RunnerStep, error: unknown): string | null {
  if (error instanceof Overdue) return 'the page did not respond';
  if (error instanceof Unmet) return error.message || explainTimeout(step, '');
  return error instanceof errors.TimeoutError ? explainTimeout(step, error.message) : null;
}

/** Without the name of Playwright's method, its call log, and queries. */
function firstLine(error: unknown): string {
  const [line = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
  return line
    .replace(/^\w+\.\w+: (?:Error: )?/, '')
    .replace(/(https?:[^\s?#]*)[?#]\S*/g, '$1')
    .slice(0, 2_000);
}

function stepFailure(error: unknown): Failure {
  const detail = firstLine(error);
  return { kind: OWN_FAULT.test(detail) ? 'browser' : 'step', detail };
}

/** A browser that does not start says why on its standard error, which Playwright quotes. */
function ownFailure(error: unknown): Failure {
  if (error instanceof errors.TimeoutError)
    return { kind: 'browser', detail: 'the browser did not start within the check’s timeout' };
  const [, said] = /\[err\] (.*(?:FATAL|bwrap|sandbox|error while).*)/.exec(String(error)) ?? [];
  return { kind: 'browser', detail: said?.slice(0, 2_000) ?? firstLine(error) };
}
