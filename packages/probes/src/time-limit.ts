/** The time limit on evaluating untrusted expressions. */
import { createContext, Script } from 'node:vm';
import { ProbeFailure } from './failure.ts';

/** A regular expression or path over content of a usual size takes a hundredth of this. */
const MAX_EVALUATION_MS = 100;
const MAX_EVALUATIONS = 3;

/** Runs `evaluate` with a time limit. Exceeding it is an abstention, not the target's fault. */
export function withinTime<T>(what: string, evaluate: () => T, maxMs = MAX_EVALUATION_MS): T {
  sandbox['evaluate'] = evaluate;
  try {
    for (let attempt = 1; ; attempt += 1) {
      const before = process.cpuUsage();
      try {
        return CALL.runInContext(sandbox, { timeout: maxMs }) as T;
      } catch (error) {
        if (!isTimeout(error)) throw error;
        // A timeout caused by CPU starvation says nothing about the expression.
        const { user, system } = process.cpuUsage(before);
        const wasStarved = user + system < (maxMs * 1_000) / 2;
        if (wasStarved && attempt < MAX_EVALUATIONS) continue;
        throw new ProbeFailure('internal_error', `${what} took over ${maxMs} ms`);
      }
    }
  } finally {
    sandbox['evaluate'] = undefined;
  }
}

/** `vm` errors come from another realm, so `instanceof` does not work. */
const isTimeout = (error: unknown): boolean =>
  (error as { readonly code?: unknown } | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';

/** `vm` is used only for its timeout, the one way to interrupt a synchronous function. */
const CALL = new Script('evaluate()');
const sandbox = createContext({}) as Record<string, unknown>;
