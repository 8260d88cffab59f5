/** Happy Eyeballs (RFC 8305): the first of a target's addresses to connect is taken. */
import type { Socket } from 'node:net';
import { FAILURE_CLASSES } from '@trustmonitor/protocol';
import { ProbeFailure, socketFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { type Candidates, Race } from './race.ts';

/** RFC 8305 section 8. */
const ATTEMPT_DELAY_MS = 250;

/**
 * `open` starts a connection to an address. The returned socket keeps an error listener: an unhandled
 * error between two steps of a probe would crash the process.
 */
export async function connectFirst<S extends Socket>(
  run: Run,
  { known, later }: Candidates<string>,
  open: (address: string) => S,
): Promise<S> {
  const startedAt = performance.now();
  const race = new Race<string, S>(run, {
    known,
    later,
    stage: 'connect',
    delayMs: ATTEMPT_DELAY_MS,
    begin(address, done, fail) {
      run.tries(address);
      const socket = open(address);
      run.onClose(() => socket.destroy());
      socket.on('connect', () => done(socket));
      socket.on('error', (error) => fail(socketFailure(error, 'connect')));
      return () => socket.destroy();
    },
  });
  let socket: S;
  try {
    socket = await race.start();
  } catch (error) {
    throw error instanceof ProbeFailure ? combinedFailure(race, error) : error;
  }
  run.mark('connectUs', startedAt);
  warnAboutOthers(run, race);
  return socket;
}

/** With several addresses, lists the outcome for each. */
function combinedFailure(
  { failed, pending }: Race<string, Socket>,
  last: ProbeFailure,
): ProbeFailure {
  const count = failed.length + pending.size;
  if (count < 2 || last.attribution === 'self') return last;
  // A failure of the target outranks a local one.
  const blamesTarget = ({ attribution }: ProbeFailure): boolean => attribution === 'target';
  const worst = blamesTarget(last)
    ? last
    : (failed.find(({ failure }) => blamesTarget(failure))?.failure ?? last);
  const reasons = [
    ...failed.map(({ candidate, failure }) => `${candidate}: ${describe(failure)}`),
    ...[...pending.keys()].map((address) => `${address}: no answer`),
  ];
  return new ProbeFailure(
    worst.failureClass,
    `none of ${count} addresses could be connected to: ${reasons.join('; ')}`,
    worst.attribution,
  );
}

function warnAboutOthers(run: Run, { winner, failed, pending }: Race<string, Socket>): void {
  if (winner === null) return;
  run.tries(winner);
  for (const { candidate, failure } of failed) {
    // An agent's lack of IPv6 is not the target's problem.
    if (failure.attribution === 'network') continue;
    run.warn('address_failed', `${candidate}: ${describe(failure)}; ${winner} answered`);
  }
  for (const [address, { since }] of pending) {
    const waitedMs = Math.round(performance.now() - since);
    run.warn('address_slow', `${address}: no connection in ${waitedMs} ms; ${winner} answered`);
  }
}

function describe({ failureClass, attribution }: ProbeFailure): string {
  return attribution === 'network' ? 'no route from here' : FAILURE_CLASSES[failureClass].words;
}
