/** The witnesses of the network's log, as the key ring's policy names them. */
import {
  addSignatureLines,
  cosignatureTime,
  keyIdOf,
  meetsQuorum,
  parseNote,
  parsePolicy,
  MAX_NOTE_SIGNATURES,
  type NoteKey,
  type PolicyWitness,
  type TrustedKeyRing,
  type WitnessPolicy,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError, isTiebreaker } from '@trustmonitor/protocol';

export interface Witness {
  readonly agent: string;
  /** Its name in the policy. */
  readonly name: string;
  readonly key: NoteKey;
}

export interface LogIdentity {
  /** The log's name in checkpoints. */
  readonly origin: string;
  readonly logKey: NoteKey;
  readonly policy: WitnessPolicy;
  /** The witnesses that are agents of this network: asked over the bus. */
  readonly witnesses: readonly Witness[];
  /** Public witnesses, contacted over HTTP if their URL is known. */
  readonly others: readonly PolicyWitness[];
  /** The root's tiebreaker, which nobody can ask. */
  readonly tiebreaker: NoteKey | null;
}

/** Throws `keyring.invalid` if the key ring's policy does not name a log with this key. */
export function logIdentityOf(ring: TrustedKeyRing, logKid: string): LogIdentity {
  const policy = ring.policy ?? parsePolicy('quorum none');
  const log = policy.logs.find(({ publicKey }) => keyIdOf(publicKey) === logKid);
  if (log === undefined) {
    throw new TrustMonitorError('keyring.invalid', 'the key ring names a log with another key', {
      where: 'TM_LOG_KEY_FILE',
      hint: 'Give the coordinator the private key of the log that the policy names.',
    });
  }
  const tiebreaker = policy.witnesses.find(({ key }) => {
    const entry = ring.key(keyIdOf(key.publicKey));
    return entry !== undefined && isTiebreaker(entry);
  });
  const asked = policy.witnesses.filter((one) => one !== tiebreaker);
  const witnesses = asked.flatMap(({ name, key }): Witness[] => {
    const agent = ring.key(keyIdOf(key.publicKey))?.agent ?? null;
    return agent === null ? [] : [{ agent, name, key }];
  });
  const agents = new Set(witnesses.map(({ name }) => name));
  const others = asked.filter(({ name }) => !agents.has(name));
  return {
    origin: log.name,
    logKey: log,
    policy,
    witnesses,
    others,
    tiebreaker: tiebreaker?.key ?? null,
  };
}

/** The witnesses to ask about a head, and the policies to meet. */
export interface WitnessSet extends Pick<LogIdentity, 'origin' | 'witnesses' | 'others'> {
  /** The latest ring's policy, and those whose witnesses have not yet seen the next ring. */
  readonly policies: readonly WitnessPolicy[];
  /** The tiebreakers of those policies, by `nameOfKey`. */
  readonly tiebreakers: readonly string[];
}

export function witnessSetOf(newest: LogIdentity, before: readonly LogIdentity[]): WitnessSet {
  const all = [newest, ...before];
  const witnesses = new Map(all.flatMap((one) => one.witnesses.map((each) => [each.agent, each])));
  const others = new Map(all.flatMap((one) => one.others.map((each) => [each.name, each])));
  return {
    origin: newest.origin,
    policies: all.map(({ policy }) => policy),
    tiebreakers: all.flatMap(({ tiebreaker }) =>
      tiebreaker === null ? [] : nameOfKey(tiebreaker),
    ),
    witnesses: [...witnesses.values()],
    others: [...others.values()],
  };
}

/** The key that signed this line; undefined if the signature is unknown or invalid. */
export function signerOf(
  note: string,
  line: string,
  { policies }: Pick<WitnessSet, 'policies'>,
): NoteKey | undefined {
  const keys = policies.flatMap(({ witnesses }) => witnesses.map(({ key }) => key));
  return keys.find((key) => isCosignature(note, line, key));
}

function isCosignature(checkpoint: string, line: string, key: NoteKey): boolean {
  try {
    const note = parseNote(addSignatureLines(checkpoint, [line]));
    return cosignatureTime(note, key, nodeVerifier) !== null;
  } catch {
    return false;
  }
}

/** Whether these keys, by `nameOfKey`, are enough for every policy. */
export function isEnough({ policies }: Pick<WitnessSet, 'policies'>, signed: ReadonlySet<string>) {
  return policies.every((policy) => {
    const names = policy.witnesses.filter(({ key }) => signed.has(nameOfKey(key)));
    return meetsQuorum(policy, new Set(names.map(({ name }) => name)));
  });
}

/** An agent that was replaced has its name in two policies, with two keys. */
export const nameOfKey = ({ name, keyId }: NoteKey): string => `${name} ${keyId}`;

/** Of the lines by `nameOfKey`, as many as a note holds beside the log's own. Only those that no policy needs are left out. */
export function fitLines(
  set: Pick<WitnessSet, 'policies'>,
  lines: ReadonlyMap<string, string>,
): string[] {
  const kept = new Set(lines.keys());
  for (const name of [...kept].toReversed()) {
    if (kept.size < MAX_NOTE_SIGNATURES) break;
    kept.delete(name);
    if (!isEnough(set, kept)) kept.add(name);
  }
  return [...lines].flatMap(([name, line]) => (kept.has(name) ? line : []));
}
