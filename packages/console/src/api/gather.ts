/** Turns any number of requests into few runs. */
interface Pace {
  /** How long a run waits for further requests. */
  readonly settleMs: number;
  /** The least time between two runs. */
  readonly gapMs?: number;
}

/** Every `add` is followed by a run, unless `stop` comes first. */
export function gather(run: () => void, { settleMs, gapMs = 0 }: Pace) {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let ranAtMs = -Infinity;
  return {
    add: (): void => {
      timer ??= setTimeout(
        () => {
          timer = undefined;
          ranAtMs = performance.now();
          run();
        },
        Math.max(settleMs, ranAtMs + gapMs - performance.now()),
      );
    },
    stop: (): void => {
      clearTimeout(timer);
      timer = undefined;
    },
  };
}
