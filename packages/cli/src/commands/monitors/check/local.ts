/** Runs a check in this process, as an agent would, and reports it as the only region of a one-off check. */
import { randomBytes } from 'node:crypto';
import { checkDigest, isSlow } from '@trustmonitor/evidence';
import { trustMachineAuthorities } from '@trustmonitor/outbound';
import {
  Browsers,
  findBrowser,
  listFindings,
  runCheck,
  withValuesInVote,
  type Attempt,
} from '@trustmonitor/probes';
import {
  formatTimestamp,
  isPartlyUp,
  makeUuid7,
  ONE_OFF,
  readJobValues,
  targetOf,
  TrustMonitorError,
  writeJobValues,
  type CheckEvent,
  type CheckInput,
  type Monitor,
  type ResultV2,
  type Secrets,
} from '@trustmonitor/protocol';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { completeCheck, type Checker } from './suite/plan.ts';

const HERE = 'local';
const BROWSER_LIMITS = { concurrency: 1, memoryBytes: 2 ** 30 };
/** Lets a check time out by itself, which a deadline would turn into an abstention. */
const SLACK_MS = 60_000;
const VERDICT_OF_VOTE = { up: 'up', down: 'down', abstain: 'unknown' } as const;

/** Its browser starts with the first check that needs one, and serves the others too. */
export function openLocal(settings: Settings): Checker {
  let browsers: Promise<Browsers> | undefined;
  const findBrowsers = () => (browsers ??= openBrowsers(settings));
  return {
    check: (body) => checkLocally(body, settings, findBrowsers),
    close: async () => (await browsers?.catch(() => undefined))?.close(),
  };
}

async function* checkLocally(
  body: CheckInput,
  settings: Settings,
  findBrowsers: () => Promise<Browsers>,
): AsyncGenerator<CheckEvent> {
  const { monitor, secrets } = completeCheck(body);
  const [{ check }, id] = [monitor, makeUuid7(Date.now(), randomBytes(10))];
  const stamp = () => ({ id, at: formatTimestamp(Date.now()), required: 1 });
  const members = [{ region: HERE, group: HERE }];
  yield {
    type: 'check.started',
    ...stamp(),
    target: targetOf(check),
    members,
    timeoutMs: check.timeoutMs,
  };
  const browsers = check.type === 'browser' ? await findBrowsers() : undefined;
  const attempts = await probe(monitor, secrets, settings, browsers);
  for (const [i, attempt] of attempts.entries()) {
    const final = i === attempts.length - 1;
    const result = toResult(withValuesInVote(attempt), {
      check: checkDigest(check),
      round: id,
      attempt: i + 1,
      final,
    });
    const { outcome } = result;
    const screenshot = final && outcome === 'down' ? attempt.capture?.screenshot : null;
    yield {
      type: 'check.result',
      id,
      region: HERE,
      agent: HERE,
      vote: final ? outcome : null,
      result,
      ...(screenshot && { screenshot }),
    };
    if (!final) continue;
    const ofWhole =
      outcome === 'up' && isSlow(result, check) ? 'degraded' : VERDICT_OF_VOTE[outcome];
    const verdict = isPartlyUp(result, check) ? 'partial' : ofWhole;
    const voted = (vote: string): string[] => (vote === outcome ? [HERE] : []);
    yield {
      type: 'check.verdict',
      ...stamp(),
      verdict,
      up: voted('up'),
      down: voted('down'),
      abstained: voted('abstain'),
    };
  }
}

function probe(
  monitor: Monitor,
  secrets: Secrets,
  settings: Settings,
  browsers: Browsers | undefined,
): Promise<Attempt[]> {
  const { check, warn = [], lenient } = monitor;
  // Now, so that reading them is no part of the response time.
  trustMachineAuthorities();
  return runCheck(check, {
    deadlineAt: performance.now() + check.timeoutMs + SLACK_MS,
    signal: new AbortController().signal,
    // Like curl, it reaches whatever its user can.
    guard: { refusal: () => null },
    userAgent: `TrustMonitor/${settings.version.replace(/\+.*/, '')} (region ${HERE})`,
    containerSockets: settings.environment['TM_CONTAINER_SOCKETS']?.split(',') ?? [],
    secrets,
    warn,
    values: readJobValues(writeJobValues(monitor)),
    lenient,
    ...(browsers && { browsers }),
  });
}

async function openBrowsers({ environment, dataDirectory }: Settings): Promise<Browsers> {
  const found = await findBrowser({
    browser: environment['TM_BROWSER'] ?? 'auto',
    isIsolated: environment['TM_BROWSER_ISOLATION'] !== 'off',
    hidden: dataDirectory,
    searchPath: environment['PATH'] ?? '',
  });
  if ('launch' in found) return new Browsers(found.launch, BROWSER_LIMITS);
  throw new TrustMonitorError('config.invalid', 'this machine cannot run browser checks', {
    hint: found.missing,
  });
}

function toResult(
  attempt: Attempt,
  place: Pick<ResultV2, 'check' | 'round' | 'attempt' | 'final'>,
): ResultV2 {
  const {
    startedAtMs,
    warnings,
    steps,
    findings: _findings,
    bounds: _bounds,
    stepBounds: _stepBounds,
    measurements,
    clues: _clues,
    capture: _capture,
    ...seen
  } = attempt;
  const findings = listFindings(attempt);
  return {
    v: 2,
    network: HERE,
    agent: HERE,
    region: HERE,
    monitor: ONE_OFF,
    ...place,
    ...seen,
    startedAt: formatTimestamp(startedAtMs),
    selfCheck: { canaries: null, loopDelayUs: 0, queued: 0 },
    warnings: [...warnings],
    ...(steps && { steps: [...steps] }),
    ...(findings && { findings: [...findings] }),
    ...(measurements && { measurements: [...measurements] }),
  };
}
