/**
 * Signs changes of regions, which only the root may do. An installation on one machine keeps a copy of the root
 * key for this, until its operator deletes it.
 */
import { existsSync } from 'node:fs';
import {
  continuityAfter,
  signKeyRing,
  vouchWithoutOffline,
  withTiebreaker,
  type Signer,
} from '@trustmonitor/evidence';
import { isEncrypted, loadSigner } from '@trustmonitor/evidence/node';
import {
  TrustMonitorError,
  formatTimestamp,
  parseTimestamp,
  type KeyRing,
  type RootKeyState,
} from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Enrolment } from '../enrolment/enrolment.ts';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';

export interface RootKeyDeps {
  readonly keyRings: KeyRings;
  readonly enrolment: Pick<Enrolment, 'publish'>;
  readonly roster: Pick<AgentRoster, 'isAlive'>;
  readonly settings: { readonly rootKeyFile?: string | null };
  /** Without the jumps that are not confirmed: a key ring's time cannot be taken back. */
  readonly settled: Clock;
}

export type RootCopyDeps = Pick<RootKeyDeps, 'keyRings' | 'settings'>;

/** The server's copy of the current root key; null if it has none, or one with a passphrase. */
export function findRootKey(deps: RootCopyDeps): Signer | null {
  if (rootKeyState(deps) !== 'here') return null;
  const root = loadSigner(deps.settings.rootKeyFile ?? '');
  return deps.keyRings.ring.document.root.keys.some(({ kid }) => kid === root.kid) ? root : null;
}

export function rootKeyState({ settings: { rootKeyFile }, keyRings }: RootCopyDeps): RootKeyState {
  const isEnough = keyRings.ring.document.root.threshold === 1;
  if (!rootKeyFile || !isEnough || !existsSync(rootKeyFile)) return 'offline';
  return isEncrypted(rootKeyFile) ? 'locked' : 'here';
}

/** `command` does the same with a key from elsewhere. Throws `enrolment.unavailable` or `input.invalid`. */
export function openRootKey(
  command: string,
  passphrase: string | undefined,
  deps: RootKeyDeps,
): Signer {
  const state = rootKeyState(deps);
  const offline = (why: string) =>
    new TrustMonitorError('enrolment.unavailable', `the root must sign this change, and ${why}`, {
      hint: `Run "trustmonitor regions ${command} --root-key FILE".`,
    });
  if (state === 'offline') throw offline('its key is not on this server');
  let root: Signer;
  try {
    root = loadSigner(deps.settings.rootKeyFile ?? '', state === 'locked' ? passphrase : undefined);
  } catch (cause) {
    if (state !== 'locked') throw cause;
    const message = 'the passphrase of the root key is wrong or missing';
    throw new TrustMonitorError('input.invalid', message, { where: '/passphrase', cause });
  }
  if (deps.keyRings.ring.document.root.keys.some(({ kid }) => kid === root.kid)) return root;
  throw offline('the key on this server has been replaced');
}

/** `changed`: the newest version with a change. As every version that the root signs, it vouches for the agents that have joined. */
export async function publishAsRoot(
  changed: KeyRing,
  root: Signer,
  actor: Actor,
  deps: RootKeyDeps,
): Promise<void> {
  const previous = deps.keyRings.ring;
  const issuedAt = formatTimestamp(Math.max(deps.settled(), parseTimestamp(changed.issuedAt)));
  const isOffline = (agent: string): boolean => !deps.roster.isAlive(agent);
  const vouched = previous.isWitnessed
    ? vouchWithoutOffline(changed, previous, isOffline)
    : changed;
  const next = {
    ...withTiebreaker(vouched, previous.document, [root]),
    version: changed.version + 1,
    prev: previous.digest,
    issuedAt,
    ...continuityAfter(previous, issuedAt),
  };
  await deps.enrolment.publish([signKeyRing(next, [root])], actor);
}
