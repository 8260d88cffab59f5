/** `browser`: steps in a real browser, which runs the page's scripts. */
import { formatDuration } from '../values/duration.ts';
import { given } from './written-fields.ts';
import {
  BrowserCheck,
  BrowserInput,
  BrowserStepsInput,
  type BrowserStepInput,
} from './browser-schema.ts';
import {
  actionOf,
  browserStepName,
  browserStepsOf,
  completeBrowserStep,
  completePage,
  locatorOf,
  stepMillis,
} from './browser-steps.ts';
import { decodeCheck, encodeCheck } from './codec/index.ts';
import type { TargetInput } from './input.ts';
import type { Embedded } from './embedded.ts';
import { checkKind, PROBE_SUBJECTS, type Completion } from './kind.ts';
import { badField, missing, refuseFields } from '../parsing/bad-field.ts';

/** Starting the browser and taking a screenshot are part of the timeout. */
const MIN_TIMEOUT_MS = 5_000;

const VIEWPORTS = { desktop: { width: 1_280, height: 720 }, phone: { width: 390, height: 844 } };

interface Input extends TargetInput {
  readonly browser?: BrowserInput | undefined;
  readonly steps?: readonly BrowserStepInput[] | undefined;
}

function complete(input: Input, { common, secrets, ipFamily }: Completion): BrowserCheck {
  refuseFields(input, ['host', 'port'], 'is not used by browser: give `url`');
  const { url, steps = [], browser = {} } = input;
  if (url === undefined && steps[0]?.open === undefined) {
    throw missing('/url', 'is required, unless the first step is `open`');
  }
  if (url === undefined && browser.query !== undefined) {
    throw badField('/browser/query', 'is used only with `url`: write it beside `open`');
  }
  if (common.timeoutMs < MIN_TIMEOUT_MS) {
    throw badField('/timeout', 'must be at least 5s for a browser, and so must the interval');
  }
  const page = url === undefined ? null : completePage(url, browser.query, '/url', secrets);
  const { auth, mask = [], block = [], device = 'desktop' } = browser;
  const completed = steps.map((step, i) => completeBrowserStep(step, i, secrets));
  if (completed.reduce((sum, { waitMs = 0 }) => sum + waitMs, 0) > common.timeoutMs / 2)
    throw badField('/timeout', 'must be at least twice as long as the steps `wait` in all');
  return encodeCheck({
    type: 'browser',
    ...common,
    browser: {
      url: page?.url ?? null,
      query: page?.query ?? {},
      steps: completed,
      stepTimeoutMs: stepMillis(browser.stepTimeout ?? '10s', '/browser/stepTimeout'),
      viewport: browser.viewport ?? { ...VIEWPORTS[device] },
      auth: auth ? { ...auth, password: secrets.conceal(auth.password, 'browser.auth') } : null,
      verifyTls: browser.verifyTls ?? true,
      screenshot: browser.screenshot ?? 'private',
      mask,
      ipFamily,
      block,
      ...(device === 'phone' && { device }),
    },
  });
}

function written(definition: BrowserCheck) {
  const { url, query, steps, stepTimeoutMs, ipFamily, ...settings } =
    decodeCheck(definition).browser;
  const writtenSteps = steps.map(({ timeoutMs, waitMs, ...step }) => ({
    ...step,
    ...(waitMs !== undefined && { wait: formatDuration(waitMs) }),
    ...(timeoutMs !== undefined && { timeout: formatDuration(timeoutMs) }),
  }));
  return {
    url,
    ipFamily,
    steps: steps.length === 0 ? null : writtenSteps,
    browser: given({
      ...settings,
      query: Object.keys(query).length === 0 ? null : query,
      stepTimeout: formatDuration(stepTimeoutMs),
    }),
  };
}

/** The URL of the first page. */
export const firstPageOf = (check: BrowserCheck): string => browserStepsOf(check)[0]?.open ?? '';

function embeddedIn(definition: BrowserCheck): Embedded[] {
  const { url, steps, mask } = decodeCheck(definition).browser;
  const inSteps = steps.flatMap((step, i): Embedded[] => {
    const at = `/browser/steps/${i}/${actionOf(step)}`;
    const { css, frame } = locatorOf(step) ?? {};
    return [
      ...(step.open === undefined ? [] : [{ pointer: at, url: step.open }]),
      ...(css === undefined ? [] : [{ pointer: `${at}/css`, selector: css }]),
      ...(frame?.split(' >> ') ?? []).map((selector) => ({ pointer: `${at}/frame`, selector })),
    ];
  });
  return [
    ...(url === null ? [] : [{ pointer: '/browser/url', url }]),
    ...inSteps,
    ...mask.map((selector, i) => ({ pointer: `/browser/mask/${i}`, selector })),
  ];
}

export const BROWSER = checkKind('browser', {
  label: 'Browser',
  hint: 'a page with its scripts, and clicks',
  since: '0.3.0',
  target: { field: 'url', isOptional: true },
  editor: { steps: 'actions', fields: { '/browser/verifyTls': 'Verify certificates' } },
  schemes: [],
  input: { browser: BrowserInput, steps: BrowserStepsInput },
  definition: BrowserCheck,
  subjects: [...PROBE_SUBJECTS, 'page', 'status'],
  uninherited: ['status'],
  uses: ['ipFamily'],
  defaultTimeout: '30s',
  agreesByStep: true,
  // A browser that lacks the time to start, or to take its steps, blames itself and not the job.
  whenHurried: ['agent_overloaded', 'browser_failed'],
  program: {
    isAmong: ({ noBrowser }) => noBrowser === null,
    describeLack: (_check, reasons) => `No region has a browser. ${reasons.slice(0, 3).join(' ')}`,
  },
  publishesScreenshots: ({ browser }) => browser.screenshot === 'public',
  hasMeasurements: true,
  complete,
  written,
  writtenAt: { '/browser/steps/': '/steps/', '/browser/url': '/url' },
  mayHaveSideEffects: () => true,
  describeTarget: (check) => {
    const count = browserStepsOf(check).length;
    return `${firstPageOf(check)} (browser${count === 1 ? '' : `, ${count} steps`})`;
  },
  urlsOf: (check) => browserStepsOf(check).flatMap(({ open }) => open ?? []),
  stepsOf: (check) =>
    browserStepsOf(check).map((step, i) => ({ name: browserStepName(step, i), assertions: [] })),
  embeddedIn,
});
