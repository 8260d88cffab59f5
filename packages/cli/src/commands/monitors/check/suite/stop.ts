/** Ctrl-C, or a CI job's timeout: the run ends at once, and still reports what it has found. */
import { constants } from 'node:os';
import { listenForStop } from '@trustmonitor/supervisor/stack/stop-request';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Checker } from './plan.ts';

/** After a signal its checks throw `check.stopped`, and disposing of it ends the process. */
export function stopOnSignal(checker: Checker): Checker & Disposable {
  // A check in flight would keep the process alive until its timeout.
  const exit = (): never => {
    const name = (stop.signal.reason as Error).message as NodeJS.Signals;
    return process.exit(128 + constants.signals[name]);
  };
  const stop = listenForStop(exit);
  const stopped = stop.wait();
  return {
    ...checker,
    async *check(body) {
      const events = checker.check(body)[Symbol.asyncIterator]();
      try {
        while (!stop.signal.aborted) {
          const next = await Promise.race([events.next(), stopped]);
          if (next === undefined) break;
          if (next.done === true) return;
          yield next.value;
        }
      } finally {
        if (!stop.signal.aborted) await events.return?.();
      }
      throw new TrustMonitorError('check.stopped', 'the run was stopped before its end');
    },
    [Symbol.dispose]() {
      stop.dispose();
      if (stop.signal.aborted) exit();
    },
  };
}
