/** Turns signals and failures into a request to stop. */
import { once } from 'node:events';

/** A requested stop, not a failure. */
export class StopRequested extends Error {}

export interface StopRequest {
  readonly signal: AbortSignal;
  /** Stops with an error. The first reason wins. */
  fail(error: Error): void;
  /** Resolves on a requested stop; rejects on a failure. */
  wait(): Promise<void>;
  /** Removes the signal handlers. */
  dispose(): void;
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** Under `npm start`, one Ctrl-C comes twice: from the terminal, and from npm. */
const ECHO_MS = 1_000;

/** The first signal requests a graceful stop; a later one calls `onSecond`. */
export function listenForStop(onSecond: () => void): StopRequest {
  const controller = new AbortController();
  const { signal } = controller;
  let signalledAt = -Infinity;
  const onSignal = (name: NodeJS.Signals) => {
    if (!signal.aborted) {
      signalledAt = performance.now();
      controller.abort(new StopRequested(name));
    } else if (performance.now() - signalledAt > ECHO_MS) onSecond();
  };
  for (const name of SIGNALS) process.on(name, onSignal);

  return {
    signal,
    fail: (error) => controller.abort(error),
    async wait() {
      if (!signal.aborted) await once(signal, 'abort');
      if (!(signal.reason instanceof StopRequested)) throw signal.reason as Error;
    },
    dispose() {
      for (const name of SIGNALS) process.off(name, onSignal);
    },
  };
}
