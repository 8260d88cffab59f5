/**
 * Keeps one process running.
 *
 *     running --exits--> waiting --back-off over--> running
 *     running --hangs--> killed --> waiting
 *     running --exits too soon, too often--> given up
 *     running, waiting --stop()--> stopped
 *
 * The backoff doubles with each exit, and resets after a stable run.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { ServerExit } from '@trustmonitor/servers';
import { setTimeout as pause } from 'node:timers/promises';
import { startChild, type Child, type ChildSpec } from './child.ts';

export interface SupervisionOptions {
  /** Called before each restart, with a message and the end of the log. */
  readonly onExit: (line: string, logTail: readonly string[]) => void;
  /** Called once, when restarts are exhausted. */
  readonly onGivenUp: (error: TrustMonitorError) => void;
  /** Called with each new pid. */
  readonly onPid: (pid: number) => void;
  /** While this holds, exits are expected and restarts never run out. */
  readonly isExcused?: () => Promise<boolean>;
  readonly policy?: RestartPolicy;
}

export interface RestartPolicy {
  readonly firstDelayMs: number;
  readonly longestDelayMs: number;
  /** A run this long resets the backoff. */
  readonly stableAfterMs: number;
  /** Give up after this many early exits in a row. */
  readonly earlyExits: number;
}

const RESTART_POLICY: RestartPolicy = {
  firstDelayMs: 500,
  longestDelayMs: 15_000,
  stableAfterMs: 20_000,
  earlyExits: 3,
};

export interface Supervised {
  /** Sends SIGTERM, then SIGKILL after `graceMs`, without a restart. */
  stop(graceMs: number): Promise<void>;
}

export async function supervise(spec: ChildSpec, options: SupervisionOptions): Promise<Supervised> {
  const stopping = new AbortController();
  let child: Child = await startChild(spec);
  options.onPid(child.pid);

  async function watch(): Promise<void> {
    const { policy = RESTART_POLICY } = options;
    for (let earlyExits = 0; ;) {
      const startedAt = performance.now();
      const exit = await child.exited;
      if (stopping.signal.aborted) return;
      earlyExits = performance.now() - startedAt < policy.stableAfterMs ? earlyExits + 1 : 1;
      const logTail = await child.logTail();
      if (earlyExits >= policy.earlyExits && (await options.isExcused?.()) !== true) {
        options.onGivenUp(givenUp(spec, exit, logTail));
        return;
      }
      const delayMs = Math.min(policy.firstDelayMs * 2 ** (earlyExits - 1), policy.longestDelayMs);
      const what = child.hasHung() ? 'hung and was killed' : describeExit(exit);
      const line = `${spec.name} ${what}; it is started again in ${delayMs / 1_000}s`;
      options.onExit(line, logTail);
      await pause(delayMs, undefined, { signal: stopping.signal }).catch(() => undefined);
      if (isStopping(stopping.signal)) return;
      try {
        child = await startChild(spec);
      } catch (error) {
        if ((await options.isExcused?.()) === true) continue;
        throw error;
      }
      if (isStopping(stopping.signal)) return;
      options.onPid(child.pid);
    }
  }

  const watching = watch().catch((cause: unknown) => {
    const message = `${spec.name} cannot be started again`;
    options.onGivenUp(new TrustMonitorError('internal', message, { where: spec.script, cause }));
  });

  return {
    async stop(graceMs) {
      stopping.abort();
      await child.stop(graceMs);
      await watching;
      // A restart may have been in progress: stop the new child too.
      await child.stop(graceMs);
    },
  };
}

/** A function, because the compiler's narrowing of the signal is stale after an await. */
function isStopping(signal: AbortSignal): boolean {
  return signal.aborted;
}

function describeExit({ code, signal }: ServerExit): string {
  return signal === null ? `ended with exit code ${code ?? '?'}` : `was ended by ${signal}`;
}

function givenUp(
  { name, logFile }: ChildSpec,
  exit: ServerExit,
  logTail: readonly string[],
): TrustMonitorError {
  const tail = logTail.map((line) => `\n    ${line}`).join('');
  return new TrustMonitorError(
    'internal',
    `${name} ${describeExit(exit)} repeatedly; the stack stops. Its last output:${tail}`,
    { where: logFile, hint: `read the whole log: ${logFile}` },
  );
}
