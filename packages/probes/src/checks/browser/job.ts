/** Turns a check's definition into a runner's job. */
import {
  decodeCheck,
  JUDGEMENT_NAMES,
  MAX_LOGGED_ERRORS,
  MAX_LOGGED_REQUESTS,
  MAX_SCREENSHOT_BYTES,
  browserStepsOf,
  firstPageOf,
  isStrictAbout,
  locatorOf,
  type BrowserCheck,
  type BrowserStep,
  type JudgementName,
  type Secrets,
  type StepRules,
} from '@trustmonitor/protocol';
import type { Run } from '../../run.ts';
import type { BrowserJob, RunnerStep } from '../../browser/messages.ts';
import { reveal } from '../../reveal.ts';

/** How long an optional step waits for its element, unless it has a timeout. */
const OPTIONAL_MS = 3_000;

/** The end of the timeout is kept for the screenshot and the report. */
export const reserveMs = ({ timeoutMs }: BrowserCheck): number => Math.min(4_000, timeoutMs / 4);

export function jobOf(check: BrowserCheck, run: Run, memoryBytes: number): BrowserJob {
  const decoded = decodeCheck(check);
  const {
    stepTimeoutMs,
    viewport,
    auth,
    verifyTls,
    screenshot,
    mask,
    block = [],
    device,
  } = decoded.browser;
  const { secrets } = run;
  const { origin } = new URL(firstPageOf(check));
  return {
    steps: browserStepsOf(decoded).map((step) => revealStep(step, stepTimeoutMs, secrets)),
    block,
    isPhone: device === 'phone',
    judges: {
      status: !check.assertions.some(({ subject }) => subject === 'status'),
      ...(Object.fromEntries(
        JUDGEMENT_NAMES.map((name) => [name, isStrictAbout(run.context, name)]),
      ) as Record<JudgementName, boolean>),
    },
    withinMs: run.remainingMs() - reserveMs(check),
    screenshotMs: screenshot === 'off' ? 0 : reserveMs(check) * 0.8,
    hasAssertions: check.assertions.length > 0,
    maxScreenshotBytes: MAX_SCREENSHOT_BYTES,
    maxLogged: { errors: MAX_LOGGED_ERRORS, requests: MAX_LOGGED_REQUESTS },
    memoryBytes,
    viewport,
    auth: auth && { username: auth.username, password: reveal(auth.password, secrets), origin },
    verifyTls,
    userAgent: run.context.userAgent ?? 'TrustMonitor',
    secrets: run.sensitive,
    mask,
  };
}

function revealStep(step: BrowserStep & StepRules, usualMs: number, secrets: Secrets): RunnerStep {
  const { fill, query = {}, timeoutMs = usualMs, ...rest } = step;
  const url = step.open === undefined ? null : new URL(step.open);
  for (const [name, value] of Object.entries(query)) {
    const pair = `${encodeURIComponent(name)}=${encodeURIComponent(reveal(value, secrets))}`;
    if (url !== null) url.search += url.search === '' ? pair : `&${pair}`;
  }
  const skipAfterMs = step.timeoutMs ?? OPTIONAL_MS;
  return {
    ...rest,
    timeoutMs: (step.waitMs ?? 0) + (step.optional ? skipAfterMs + usualMs : timeoutMs),
    ...(step.optional && { skipAfterMs }),
    element: locatorOf(step),
    ...(url && { open: url.href }),
    ...(fill && { fill: reveal(fill.with, secrets) }),
  };
}
