import { setTimeout as pause } from 'node:timers/promises';

const POLL_MS = 10;

interface Limits {
  readonly withinMs: number;
  readonly giveUp?: AbortSignal | undefined;
  /** By which `withinMs` passes. */
  readonly clock?: () => Promise<number> | number;
}

/** Polls until `probe` returns a value; undefined after `withinMs`, or once `giveUp` aborts. */
export async function until<T>(
  probe: () => Promise<T | undefined>,
  { withinMs, giveUp, clock = () => performance.now() }: Limits,
): Promise<T | undefined> {
  const deadline = (await clock()) + withinMs;
  for (;;) {
    const found = await probe();
    if (found !== undefined) return found;
    if (giveUp?.aborted === true || (await clock()) >= deadline) return undefined;
    await pause(POLL_MS);
  }
}
