/** Probe helpers for tests. */
import {
  type CheckDefinition,
  completeMonitorWithSecrets,
  type MonitorInput,
  type Secrets,
} from '@trustmonitor/protocol';
import { onTestFinished } from 'vitest';
import { createGuard, type Guard, type ProbeContext, runCheck } from '../../src/index.ts';
import type { Attempt } from '../../src/index.ts';

const LOOPBACK_GUARD: Guard = createGuard({ allow: ['127.0.0.0/8', '::1'] });

export type Monitored = Omit<MonitorInput, 'name'>;

export interface Options extends Partial<Omit<ProbeContext, 'deadlineAt'>> {
  /** The check's timeout. */
  readonly withinMs?: number;
  /** Time until the job's deadline. */
  readonly leftMs?: number;
}

/** Completes a monitor's input, without retries by default. */
export function checkOf(monitored: Monitored): { check: CheckDefinition; secrets: Secrets } {
  const { monitor, secrets } = completeMonitorWithSecrets({
    name: 'test',
    retries: 0,
    ...monitored,
  });
  return { check: monitor.check, secrets };
}

export function contextOf({
  withinMs = 5_000,
  // Leaves room to extend the timeout after stalls on a busy machine.
  leftMs = withinMs + 60_000,
  ...rest
}: Options = {}): ProbeContext {
  return {
    deadlineAt: performance.now() + leftMs,
    signal: new AbortController().signal,
    guard: LOOPBACK_GUARD,
    ...rest,
  };
}

/** All attempts. */
export async function attemptsAt(monitored: Monitored, options: Options = {}): Promise<Attempt[]> {
  const { check, secrets } = checkOf(monitored);
  const { withinMs = 5_000 } = options;
  const timeoutMs = Math.min(check.timeoutMs, withinMs);
  // Zero jitter, so that tests do not wait for a backoff.
  return runCheck({ ...check, timeoutMs }, contextOf({ secrets, ...options }), () => 0);
}

/** The final attempt. */
export async function probeAt(monitored: Monitored, options: Options = {}): Promise<Attempt> {
  const attempts = await attemptsAt(monitored, options);
  return attempts.at(-1)!;
}

/** Starts something, and closes it when the test is over. */
export async function using<T extends { close(): Promise<void> }>(
  starting: Promise<T>,
): Promise<T> {
  const started = await starting;
  onTestFinished(() => started.close());
  return started;
}

/** The attempt's failure class, or `up`. */
export function wordFor(attempt: Attempt): string {
  return attempt.failure?.class ?? attempt.outcome;
}

/**
 * The same for a probe that may have to wait out its timeout, which is therefore short. Poll it: on a starved machine,
 * the timeout can end before the target has had its turn.
 */
export async function wordAtDeadline(monitored: Monitored): Promise<string> {
  return wordFor(await probeAt(monitored, { withinMs: 500 }));
}
