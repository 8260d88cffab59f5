/** Limits the connections to one mail server: Microsoft 365 allows a mailbox three. */

/**
 * Alerts never wait behind other mail. A connection of theirs stops counting once it is slow, because
 * it may hang for minutes.
 */
const LANES = {
  alert: { connections: 2, countsForMs: 5_000 },
  bulk: { connections: 1, countsForMs: null },
} as const;

export type Lane = keyof typeof LANES;

interface Queue {
  open: number;
  readonly waiting: Set<() => void>;
}

const queues = new Map<string, Queue>();

/** Runs `send` when the `login` has a free connection. Rejects if `signal` aborts before. */
export async function withConnection<T>(
  login: string,
  lane: Lane,
  signal: AbortSignal,
  send: () => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const { connections, countsForMs } = LANES[lane];
  const key = `${lane} ${login}`;
  const queue = queues.getOrInsertComputed(key, () => ({ open: 0, waiting: new Set() }));
  if (queue.open < connections) queue.open += 1;
  else await waitInLine(queue, signal);
  let isCounted = true;
  const release = (): void => {
    if (!isCounted) return;
    isCounted = false;
    const [next] = queue.waiting;
    if (next !== undefined) next();
    else if (--queue.open === 0) queues.delete(key);
  };
  const timer = countsForMs === null ? undefined : setTimeout(release, countsForMs);
  try {
    return await send();
  } finally {
    clearTimeout(timer);
    release();
  }
}

function waitInLine({ waiting }: Queue, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const leave = (): void => {
      waiting.delete(leave);
      signal.removeEventListener('abort', leave);
      if (signal.aborted) reject(signal.reason as Error);
      else resolve();
    };
    waiting.add(leave);
    signal.addEventListener('abort', leave);
  });
}
