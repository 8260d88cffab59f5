/** The last checkpoint that this browser saw, by network. Later ones must extend it. */
export interface SeenCheckpoint {
  /** The signed note. */
  readonly note: string;
  /** RFC 3339. */
  readonly seenAt: string;
}

const keyOf = (network: string): string => `seen-checkpoint:${network}`;

/** Null if it is missing or unreadable. */
export function seenCheckpoint(network: string): SeenCheckpoint | null {
  try {
    const seen = JSON.parse(window.localStorage.getItem(keyOf(network)) ?? 'null') as unknown;
    if (typeof seen !== 'object' || seen === null) return null;
    const { note, seenAt } = seen as Partial<SeenCheckpoint>;
    return typeof note === 'string' && typeof seenAt === 'string' ? { note, seenAt } : null;
  } catch {
    return null;
  }
}

export function rememberCheckpoint(network: string, note: string): void {
  const seen: SeenCheckpoint = { note, seenAt: new Date().toISOString() };
  window.localStorage.setItem(keyOf(network), JSON.stringify(seen));
}
