/**
 * Pushover allows an address two requests at a time (https://pushover.net/api#friendly). The limit is for all channels
 * together, so it is kept for the whole process. Polls take one of the two at most, and alerts go first.
 */
const MOST = { all: 2, polls: 1 };

interface Turn {
  readonly api: string;
  readonly isPoll: boolean;
  readonly begin: () => void;
}

const running = new Set<Turn>();
const waiting = new Set<Turn>();

/** If the signal aborts first, `request` is called at once, and fails by that signal. */
export async function inTurn<T>(
  { signal, ...kind }: Omit<Turn, 'begin'> & { readonly signal: AbortSignal },
  request: () => Promise<T>,
): Promise<T> {
  if (signal.aborted) return request();
  const turn = await new Promise<Turn>((resolve) => {
    const own: Turn = { ...kind, begin: () => resolve(own) };
    signal.addEventListener('abort', own.begin);
    waiting.add(own);
    admit();
  });
  signal.removeEventListener('abort', turn.begin);
  waiting.delete(turn);
  try {
    return await request();
  } finally {
    running.delete(turn);
    admit();
  }
}

function admit(): void {
  for (const turn of [...waiting].toSorted((a, b) => Number(a.isPoll) - Number(b.isPoll))) {
    const others = [...running].filter(({ api }) => api === turn.api);
    const polls = others.filter(({ isPoll }) => isPoll);
    if (others.length >= MOST.all || (turn.isPoll && polls.length >= MOST.polls)) continue;
    waiting.delete(turn);
    running.add(turn);
    turn.begin();
  }
}
