/** Timeouts for promises, abort signals and whole processes. */
export { stretchIfStarved } from './starvation.ts';
export { idleClock } from './idle-clock.ts';
export { WATCHDOG_LIMIT_MS, WATCHDOG_PIPE, startWatchdog, watchSigns } from './watchdog.ts';

/**
 * The result of `work`, or that of `onTimeout` (which may throw) after `limitMs`.
 * `work` is not cancelled, and its later rejection is ignored.
 */
export function within<T, L>(
  limitMs: number,
  work: Promise<T>,
  onTimeout: () => L,
): Promise<T | L> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, limitMs);
  }).then(onTimeout);
  return Promise.race([work, limit]).finally(() => clearTimeout(timer));
}

/** Waits at most `limitMs` for `work`, and returns whether it finished. Rejects if `work` does. */
export function finishesWithin(limitMs: number, work: Promise<unknown>): Promise<boolean> {
  const finished = work.then(() => true);
  return within(limitMs, finished, () => false);
}

/** A signal that aborts with `parent`, or after `limitMs` with a `TimeoutError`. */
export function timeLimit(limitMs: number, parent: AbortSignal): AbortSignal {
  const { signal, timer } = abortAfter(limitMs, parent);
  timer.unref();
  return signal;
}

/** Runs `work` with a `timeLimit` that is cancelled when the work ends. */
export async function withTimeLimit<T>(
  limitMs: number,
  parent: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { signal, timer, release } = abortAfter(limitMs, parent);
  try {
    return await work(signal);
  } finally {
    clearTimeout(timer);
    release();
  }
}

const followers = new WeakMap<AbortSignal, Set<AbortController>>();

/**
 * Aborts `child` with `parent`, until the returned function is called. `AbortSignal.any` cannot be released, and a
 * coordinator's parents live as long as it does.
 */
export function abortWith(parent: AbortSignal, child: AbortController): () => void {
  const children = followers.get(parent) ?? new Set();
  if (!followers.has(parent)) {
    followers.set(parent, children);
    parent.addEventListener('abort', abortFollowers);
  }
  if (parent.aborted) child.abort(parent.reason);
  children.add(child);
  return () => void children.delete(child);
}

function abortFollowers(this: AbortSignal): void {
  for (const child of followers.get(this) ?? []) child.abort(this.reason);
}

function abortAfter(limitMs: number, parent: AbortSignal) {
  const limit = new AbortController();
  const release = abortWith(parent, limit);
  const abort = (): void => {
    release();
    limit.abort(new DOMException(`no answer in ${limitMs} ms`, 'TimeoutError'));
  };
  // Timers run before sockets: let a stalled process first read what arrived in time.
  const timer = setTimeout(() => setImmediate(abort), limitMs);
  return { signal: limit.signal, timer, release };
}

export {
  CLOCK_TOLERANCE_MS,
  SteadyClock,
  clocksAgree,
  holdMs,
  machineClocks,
  type ClockAnchor,
  type MachineClocks,
} from './steady-clock.ts';
