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
 * A strict majority of the witnesses must cosign: two histories of the log would need a witness
 * that cosigns both. One less than that majority may lie about the time. Where others watch too, one
 * of them must cosign as well: then the operator of all agents cannot do it alone.
 */
export function majorityPolicy(
  log: NoteKey,
  witnesses: readonly PolicyWitness[],
  others: readonly PolicyWitness[] = [],
): StatedPolicy {
  const logLine = `log ${formatVkey(log)}`;
  // A network before its first agent: there is nobody to ask.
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
