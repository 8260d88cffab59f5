/** The policy of a network whose agents are its witnesses, as a key ring states it. */
import { formatVkey, type NoteKey } from './vkey.ts';
import type { PolicyWitness } from './policy.ts';

export interface StatedPolicy {
  /** C2SP tlog-policy text. */
  readonly witness: string;
  /** How many witnesses may lie without moving a time bracket. */
  readonly f: number;
}

/**
 * A strict majority of the witnesses must cosign, so a fork needs a witness that cosigns both sides. One less than
 * that majority may lie about the time. One external witness, if there are any, must cosign too, so that the agents'
 * operator cannot fork alone.
 */
export function majorityPolicy(
  log: NoteKey,
  witnesses: readonly PolicyWitness[],
  others: readonly PolicyWitness[] = [],
): StatedPolicy {
  const logLine = `log ${formatVkey(log)}`;
  // No agent has joined yet.
  if (witnesses.length === 0) return { witness: `${logLine}\nquorum none\n`, f: 0 };
  const threshold = Math.floor(witnesses.length / 2) + 1;
  const namesOf = (all: readonly PolicyWitness[]): string => all.map(({ name }) => name).join(' ');
  const quorum =
    others.length === 0
      ? ['quorum agents']
      : [`group others any ${namesOf(others)}`, 'group both all agents others', 'quorum both'];
  return {
    witness: [
      logLine,
      ...[...witnesses, ...others].map(
        ({ name, key, url }) =>
          `witness ${name} ${formatVkey(key)}${url === undefined ? '' : ` ${url}`}`,
      ),
      `group agents ${threshold} ${namesOf(witnesses)}`,
      ...quorum,
      '',
    ].join('\n'),
    f: threshold - 1,
  };
}
