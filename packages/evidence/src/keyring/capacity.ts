/**
 * Keeps the key ring within what its readers take. A version cannot be withdrawn, so its writer stops early.
 *
 *     above 60 % of a limit   a warning
 *     above 80 %              no new agents or regions
 *     above 90 %              only revocations, renewals and gaps
 */
import { MAX_RING_VERSIONS, TrustMonitorError, isPush, type KeyRing } from '@trustmonitor/protocol';
import { MAX_BUNDLE_BYTES, MAX_EXPANDED_BYTES } from '../limits.ts';
import { MAX_NOTE_SIGNATURES } from '../log/note.ts';
import { isDifference, measurePayload } from './expand.ts';
import type { TrustedKeyRing } from './ring.ts';

export const RING_LIMITS = {
  versions: MAX_RING_VERSIONS,
  'bytes in all versions': MAX_EXPANDED_BYTES,
  'bytes in an evidence file': (MAX_BUNDLE_BYTES * 3) / 4,
  /** In base64, it must fit into a request to the API. */
  'bytes in one version': 3_000_000,
  keys: 10_000,
  regions: 1_000,
  witnesses: MAX_NOTE_SIGNATURES - 1,
  gaps: 1_000,
  covers: 10_000,
} as const;
type Usage = Readonly<Record<keyof typeof RING_LIMITS, number>>;
const NAMES = Object.keys(RING_LIMITS) as (keyof Usage)[];

const SHARES = { warning: 0.6, addition: 0.8, change: 0.9, upkeep: 1 };

/** A proof in a log of 2^32 entries, without cosignatures. */
const PROOF_BYTES = 1_900;
/** Each edit also counts against a file's limit of values. */
const EDIT_BYTES = 40;

const measured = new WeakMap<TrustedKeyRing, Usage>();

/** A version counts in the form in which it was read, so read differences. */
function measure(newest: TrustedKeyRing): Usage {
  let before: Usage | undefined;
  for (const ring of newest.previous?.versions ?? []) before = measureAfter(ring, before);
  return measureAfter(newest, before);
}

function measureAfter(ring: TrustedKeyRing, before: Usage | undefined): Usage {
  const known = measured.get(ring);
  if (known !== undefined) return known;
  const { signed, document } = ring;
  const bytes = measurePayload(signed);
  const witnesses = ring.policy?.witnesses ?? [];
  // A cosignature has twice the bytes of its key, and is in base64.
  const proofBytes = witnesses.reduce(
    (sum, { key }) => sum + key.name.length + 3 * key.publicKey.length + 16,
    PROOF_BYTES,
  );
  const listedBytes =
    JSON.stringify(signed).length + (isDifference(signed) ? signed.edits.length * EDIT_BYTES : 0);
  const usage = {
    versions: ring.version,
    'bytes in all versions': (before?.['bytes in all versions'] ?? 0) + bytes,
    'bytes in an evidence file':
      (before?.['bytes in an evidence file'] ?? 0) +
      listedBytes +
      (ring.isWitnessed ? proofBytes : 0),
    'bytes in one version': bytes,
    keys: document.keys.length,
    regions: document.delegation?.regions.length ?? 0,
    witnesses: witnesses.length,
    gaps: document.gaps?.length ?? 0,
    covers: document.covers?.length ?? 0,
  };
  measured.set(ring, usage);
  return usage;
}

const describe = (name: keyof Usage, usage: Usage, limits: Usage): string =>
  `${usage[name].toLocaleString('en')} of the ${limits[name].toLocaleString('en')} ${name} that its readers accept`;

/** A sentence for each limit that is near. */
export function warnOfRingLimits(ring: TrustedKeyRing, limits: Usage = RING_LIMITS): string[] {
  const usage = measure(ring);
  return NAMES.filter((name) => usage[name] > limits[name] * SHARES.warning).map(
    (name) =>
      `The key ring has ${describe(name, usage, limits)}. Additions are refused above ${SHARES.addition * 100} %`,
  );
}

/** Call before a version is published. Throws `input.invalid`. */
export function requireRingRoom(next: TrustedKeyRing, limits: Usage = RING_LIMITS): void {
  const { previous } = next;
  if (previous === null) return;
  const [before, usage] = [measure(previous), measure(next)];
  const kind = classify(previous, next);
  const full = NAMES.find(
    (name) => usage[name] > Math.max(before[name], limits[name] * SHARES[kind]),
  );
  if (full === undefined) return;
  const rest = kind === 'upkeep' ? '' : ', and the rest is kept for revocations and renewals';
  throw new TrustMonitorError(
    'input.invalid',
    `the key ring would have ${describe(full, usage, limits)}${rest}`,
    {
      hint: 'Nothing was changed. To grow further, start a second installation: see /runbooks/evidence.limit.md on this server.',
    },
  );
}

function classify(previous: TrustedKeyRing, next: TrustedKeyRing): keyof typeof SHARES {
  const [before, after] = [previous.document, next.document];
  const grows = (list: (ring: KeyRing) => readonly unknown[] | undefined): boolean =>
    (list(after)?.length ?? 0) > (list(before)?.length ?? 0);
  const addsAgent = [...next.changedKeys.values()].some(
    (key) => key.agent !== null && !isPush(key) && !before.keys.some(({ kid }) => kid === key.kid),
  );
  if (addsAgent || grows(({ delegation }) => delegation?.regions)) return 'addition';
  const isUpkeep =
    after.expires > before.expires ||
    grows(({ gaps }) => gaps) ||
    grows(({ setAside }) => setAside) ||
    grows(({ keys }) => keys.filter((key) => key.revokedAtLogSize !== null));
  return isUpkeep ? 'upkeep' : 'change';
}
