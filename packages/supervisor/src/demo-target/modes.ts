/** The demo target's modes, and the regions that they apply to. */

export const DEMO_MODES = ['ok', 'broken', 'closed', 'slow', 'wrong', 'limited', 'script'] as const;

export type DemoMode = (typeof DEMO_MODES)[number];

export interface DemoState {
  readonly mode: DemoMode;
  /** The regions that see the mode; empty for all. */
  readonly regions: readonly string[];
}

export const WELL: DemoState = { mode: 'ok', regions: [] };

/** Ends the sentence "The demo target ...". */
const BEHAVIOUR: Readonly<Record<DemoMode, string>> = {
  ok: 'answers as it should',
  broken: 'answers 503 Service Unavailable',
  closed: 'refuses connections',
  slow: 'answers later than its monitor waits',
  wrong: 'takes orders and loses them: 200 OK with wrong data',
  limited: 'answers 429 Too Many Requests',
  script: 'answers 200 OK, but the script of its page /shop crashes',
};

export function describeState({ mode, regions }: DemoState): string {
  const scope = regions.length === 0 ? '' : ` to agents in ${regions.join(', ')} only`;
  return BEHAVIOUR[mode] + scope;
}

/** Agents include their region in the user agent. */
export function modeFor({ mode, regions }: DemoState, userAgent: string | undefined): DemoMode {
  if (regions.length === 0) return mode;
  const region = /\(region ([a-z0-9-]+)\)/.exec(userAgent ?? '')?.[1];
  return region !== undefined && regions.includes(region) ? mode : 'ok';
}

/** Null for an invalid state, including a port closed to only some regions. */
export function parseState(text: string): DemoState | null {
  try {
    const { mode, regions } = JSON.parse(text) as { mode?: unknown; regions?: unknown };
    const known = DEMO_MODES.find((one) => one === mode);
    if (known === undefined || !Array.isArray(regions)) return null;
    if (known === 'closed' && regions.length > 0) return null;
    return regions.every((region) => typeof region === 'string') ? { mode: known, regions } : null;
  } catch {
    return null;
  }
}
