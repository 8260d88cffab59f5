/**
 * The mode that makes races lose: with `TM_JITTER`, statements, commits, broker messages and background jobs are
 * delayed. A seed repeats the draws, but not the machine's own timing, so it makes a failure likely and not certain.
 */
import { randomInt } from 'node:crypto';
import { Delays, Rest } from './delays.ts';
import { delaySockets } from './sockets.ts';
import { delayJobs } from './timers.ts';

export interface Jitter {
  readonly seed: number;
  /** Whether broker messages also stall for longer than a round lasts. */
  readonly isLate: boolean;
}

/**
 * The run's settings, or null if the mode is off. `random` is replaced by a number in `env`, which workers inherit.
 *
 * @throws Error if the seed is neither.
 */
export function readJitter(env: NodeJS.ProcessEnv = process.env): Jitter | null {
  if (env['TM_JITTER'] === 'random') env['TM_JITTER'] = String(randomInt(1, 1e9));
  const given = env['TM_JITTER'] ?? '';
  if (given === '') return null;
  if (!/^\d{1,15}$/.test(given)) {
    throw new Error(`TM_JITTER is "${given}". Write "random", or the seed of a run to repeat.`);
  }
  return { seed: Number(given), isLate: env['TM_JITTER_LATE'] === '1' };
}

export const describeJitter = ({ seed, isLate }: Jitter): string =>
  `Delays are on. Repeat them with TM_JITTER=${seed}${isLate ? ' TM_JITTER_LATE=1' : ''}`;

/** Starts the delays in this process, and returns a function that ends them. `scope` varies the draws. */
export function startJitter({ seed, isLate }: Jitter, scope: string): () => void {
  const rest = new Rest();
  const database = new Delays(seed, `${scope} database`, rest);
  const clients = new Map<string, Delays>();
  const undoSockets = delaySockets({
    database: (delayed) => database.next(delayed),
    broker(client) {
      const delays =
        clients.get(client) ?? new Delays(seed, `${scope} ${client}`, isLate ? new Rest() : rest);
      clients.set(client, delays);
      return delays.next(isLate ? 'lateMessage' : 'message');
    },
  });
  const undoJobs = delayJobs(new Delays(seed, `${scope} jobs`));
  return () => {
    undoSockets();
    undoJobs();
  };
}

/** The environment for a Node.js process of this name, with the delays if the mode is on. Its children inherit them. */
export function withJitter(name: string, env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const jitter = readJitter();
  if (jitter === null) return env;
  const preload = new URL('preload.ts', import.meta.url);
  preload.searchParams.set('jitter', JSON.stringify(jitter));
  preload.searchParams.set('name', name);
  return { ...env, NODE_OPTIONS: `${env['NODE_OPTIONS'] ?? ''} --import=${preload.href}`.trim() };
}
