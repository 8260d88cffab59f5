/**
 * Adds a region, which only the root may do. An installation on one machine keeps a copy of the root
 * key for this, until its operator deletes it.
 */
import { existsSync } from 'node:fs';
import {
  continuityAfter,
  signKeyRing,
  vouchedRing,
  type Signer,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { isEncrypted, loadSigner } from '@trustmonitor/evidence/node';
import {
  PUSH,
  TrustMonitorError,
  formatTimestamp,
  parseTimestamp,
  type KeyRing,
  type RegionInput,
  type RootKeyState,
} from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import type { Enrolment } from '../enrolment/enrolment.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';

interface Deps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  readonly enrolment: Pick<Enrolment, 'publish'>;
  readonly settings: { readonly rootKeyFile?: string | null };
  /** Without the jumps that are not confirmed: a key ring's time cannot be taken back. */
  readonly settled: Clock;
}

export function rootKeyState({ settings: { rootKeyFile }, keyRings }: Deps): RootKeyState {
  const isEnough = keyRings.ring.document.root.threshold === 1;
  if (!rootKeyFile || !isEnough || !existsSync(rootKeyFile)) return 'offline';
  return isEncrypted(rootKeyFile) ? 'locked' : 'here';
}

/** Returns the key ring's version. Throws `enrolment.unavailable` or `input.invalid`. */
export async function addRegion(input: RegionInput, actor: Actor, deps: Deps): Promise<number> {
  const { database, keyRings, enrolment, settled } = deps;
  await keyRings.refresh(database);
  const root = openRootKey(input, deps);
  const next = withRegion(keyRings.ring, input, settled());
  return enrolment.publish([signKeyRing(next, [root])], actor);
}

function openRootKey({ region, passphrase }: RegionInput, deps: Deps): Signer {
  const state = rootKeyState(deps);
  const offline = (why: string) =>
    new TrustMonitorError('enrolment.unavailable', `the root must sign a new region, and ${why}`, {
      hint: `Run "trustmonitor regions add ${region} --root-key FILE".`,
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

/** As every version that the root signs, it vouches for the agents that have joined. */
function withRegion(previous: TrustedKeyRing, input: RegionInput, nowMs: number): KeyRing {
  const { ring } = previous;
  const { region, group = region } = input;
  const { delegation } = ring;
  if (delegation === undefined) {
    throw new TrustMonitorError('enrolment.unavailable', 'no agents can join this network yet', {
      hint: `Run "trustmonitor regions add ${region}".`,
    });
  }
  if (region === PUSH.region || delegation.regions.some((known) => known.region === region)) {
    throw new TrustMonitorError('input.invalid', `the region ${region} exists already`, {
      where: '/region',
      hint: 'Choose another name, or add an agent to that region.',
    });
  }
  const regions = [...delegation.regions, { region, group, operator: null }];
  const changed = { ...ring, delegation: { ...delegation, regions } };
  const issuedAt = formatTimestamp(Math.max(nowMs, parseTimestamp(ring.issuedAt)));
  return {
    ...(previous.isWitnessed ? vouchedRing(changed) : changed),
    version: previous.version + 1,
    prev: previous.digest,
    issuedAt,
    ...continuityAfter(previous, issuedAt),
  };
}
