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
  addresses: Candidates<string>,
  open: (address: string) => S,
): Promise<S> {
  const startedAt = performance.now();
  const race = new Race<string, S>(run, {
    ...addresses,
    stage: 'connect',
    delayMs: ATTEMPT_DELAY_MS,
    begin(address, done, fail) {
      run.tries(address);
      const socket = open(address);
      run.onClose(() => socket.destroy());
      socket.once('connect', () => done(socket));
      socket.on('error', (error) => fail(socketFailure(error, 'connect')));
      return () => socket.destroy();
    },
  });
  let socket: S;
  try {
    socket = await race.start();
  } catch (error) {
    throw error instanceof ProbeFailure ? whole(race, error) : error;
  }
  run.mark('connectUs', startedAt);
  warnOf(run, race);
  return socket;
}

/** With several addresses the failure says what became of each. */
function whole({ failed, silent }: Race<string, Socket>, last: ProbeFailure): ProbeFailure {
  const count = failed.length + silent.size;
  if (count < 2 || last.attribution === 'self') return last;
  // A failure of the target outranks a local one.
  const isTargets = ({ attribution }: ProbeFailure): boolean => attribution === 'target';
  const worst = isTargets(last)
    ? last
    : (failed.find(({ failure }) => isTargets(failure))?.failure ?? last);
  const reasons = [
    ...failed.map(({ candidate, failure }) => `${candidate}: ${wordsOf(failure)}`),
    ...[...silent.keys()].map((address) => `${address}: no answer`),
  ];
  return new ProbeFailure(
    worst.failureClass,
    `none of ${count} addresses could be connected to: ${reasons.join('; ')}`,
    worst.attribution,
  );
}

function warnOf(run: Run, { winner, failed, silent }: Race<string, Socket>): void {
  if (winner === null) return;
  run.tries(winner);
  for (const { candidate, failure } of failed) {
    // An agent without IPv6 says nothing of a target that has it.
    if (failure.attribution === 'network') continue;
    run.warn('address_failed', `${candidate}: ${wordsOf(failure)}; ${winner} answered`);
  }
  for (const [address, { since }] of silent) {
    const waitedMs = Math.round(performance.now() - since);
    run.warn('address_slow', `${address}: no connection in ${waitedMs} ms; ${winner} answered`);
  }
}

function wordsOf({ failureClass, attribution }: ProbeFailure): string {
  return attribution === 'network' ? 'no route from here' : FAILURE_CLASSES[failureClass].words;
}
