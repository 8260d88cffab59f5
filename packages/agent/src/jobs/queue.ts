/** A bounded queue in front of a bounded number of workers. */

export interface WorkQueue<T> {
  /** False if the queue is full or closed. */
  offer(task: T): boolean;
  readonly waiting: number;
  readonly running: number;
  /** Refuses new tasks and drops those that have not started. */
  close(): void;
  /** Resolves when nothing runs. */
  idle(): Promise<void>;
}

/** A rejected task is passed to `onFault`; the others continue. */
export function createQueue<T>(
  limits: { readonly concurrency: number; readonly capacity: number },
  work: (task: T) => Promise<void>,
  onFault: (task: T, error: unknown) => void,
): WorkQueue<T> {
  const waiting: T[] = [];
  const idleListeners: (() => void)[] = [];
  let running = 0;
  let closed = false;

  function start(task: T): void {
    running += 1;
    work(task)
      .catch((error: unknown) => onFault(task, error))
      .finally(() => {
        running -= 1;
        const next = waiting.shift();
        if (next !== undefined) start(next);
        else if (running === 0) for (const notify of idleListeners.splice(0)) notify();
      });
  }

  return {
    offer(task) {
      if (closed) return false;
      if (running < limits.concurrency) start(task);
      else if (waiting.length < limits.capacity) waiting.push(task);
      else return false;
      return true;
    },
    get waiting() {
      return waiting.length;
    },
    get running() {
      return running;
    },
    close() {
      closed = true;
      waiting.length = 0;
    },
    idle: () =>
      running === 0 ? Promise.resolve() : new Promise((resolve) => idleListeners.push(resolve)),
  };
}
