/** One version of a network's key ring, after its signatures were checked. */
import {
  parseTimestamp,
  isMarkedPrivate,
  type KeyRing,
  type KeyRole,
  type Member,
  type RingKey,
  type Envelope,
  type SignedRing,
} from '@trustmonitor/protocol';
import { publicKeyOf } from '../ed25519/public-key.ts';
import { parsePolicy, type WitnessPolicy } from '../log/policy.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import type { KeySource, TrustedKey } from './types.ts';
import { toEnvelope } from './expand.ts';
import { encodeUtf8 } from '../encoding/text.ts';

export interface Voter {
  readonly agent: string;
  readonly region: string;
  /** Ms since the epoch. */
  readonly sinceMs: number;
}

/** A root, or the enrolment key that the version before names. */
export type RingSigner = 'root' | 'enrolment';

export class TrustedKeyRing implements KeySource {
  /** The signed document itself. */
  readonly document: KeyRing;
  /** The name of `document` in 0.1.0 and 0.2.0. */
  readonly ring: KeyRing;
  /** SHA-256 of the signed payload. */
  readonly digest: string;
  readonly previous: TrustedKeyRing | null;
  readonly signedBy: RingSigner;
  /** As it was read: an envelope, or the difference from `previous`. */
  readonly signed: SignedRing;
  /** The entries that are new or changed in this version. A search through the chain reads only these. */
  readonly changedKeys: ReadonlyMap<string, RingKey>;
  /** The newest version up to this one that a root signed. */
  readonly #byRoot: TrustedKeyRing | null;
  /** If a root signed this one: the entries that the root's version before it lacks. */
  readonly #newlyVouched: ReadonlyMap<string, RingKey>;
  /** Keys are validated on first use, because a ring may have 10,000. */
  readonly #usable = new Map<string, TrustedKey>();

  #entries: ReadonlyMap<string, RingKey> | undefined;
  #regions: ReadonlyMap<string, string> | undefined;
  #privateRegions: ReadonlySet<string> | undefined;
  #voters: readonly Voter[] | undefined;
  #setAside: ReadonlySet<string> | undefined;

  /** Only `verifyKeyRings` makes one: nothing here checks a signature. */
  constructor(
    ring: KeyRing,
    digest: string,
    { previous, signedBy, signed }: Pick<TrustedKeyRing, 'previous' | 'signedBy' | 'signed'>,
  ) {
    this.document = ring;
    this.ring = ring;
    this.digest = digest;
    this.previous = previous;
    this.signedBy = signedBy;
    this.signed = signed;
    this.changedKeys = findChanged(ring, previous);
    const earlier = previous === null ? null : previous.#byRoot;
    this.#byRoot = signedBy === 'root' ? this : earlier;
    this.#newlyVouched = signedBy === 'root' ? findChanged(ring, earlier) : new Map();
  }

  get signatures(): Envelope['signatures'] {
    return this.signed.signatures;
  }

  /** The bytes that were signed. The document was parsed from them, so its fields are in their order. */
  toPayload(): Uint8Array {
    return encodeUtf8(JSON.stringify(this.document));
  }

  toEnvelope(): Envelope {
    return toEnvelope({ signed: this.signed, payload: this.toPayload() });
  }

  get network(): string {
    return this.document.network;
  }

  get version(): number {
    return this.document.version;
  }

  /** Whether the next version needs the cosignatures of this one's witnesses. */
  get isWitnessed(): boolean {
    return this.document.succession === 'witnessed';
  }

  /** Whether a root has signed a version that lists the key: this one, or an earlier one. */
  vouchesFor(kid: string): boolean {
    return findNewest(this, (one) => one.#newlyVouched.has(kid)) !== undefined;
  }

  /** Null while the network has no log. */
  get policy(): WitnessPolicy | null {
    const { witness } = this.document.policy;
    return witness === null ? null : parsePolicy(witness);
  }

  /** Throws `key.invalid` for an unusable key. */
  key(kid: string): TrustedKey | undefined {
    this.#entries ??= findChanged(this.document, null);
    return this.#validate(this.#entries.get(kid));
  }

  #validate(entry: RingKey | undefined): TrustedKey | undefined {
    if (entry === undefined) return undefined;
    const { kid } = entry;
    const known = this.#usable.get(kid);
    if (known !== undefined) return known;
    const key = { ...entry, publicKey: publicKeyOf(entry) };
    this.#usable.set(kid, key);
    return key;
  }

  /** The key of this id in this version or an earlier one. */
  find(kid: string): TrustedKey | undefined {
    return (
      this.key(kid) ??
      this.#validate(findNewest(this, (one) => one.changedKeys.has(kid))?.changedKeys.get(kid))
    );
  }

  /** All keys of a role, in the ring's order. */
  keysOf(role: KeyRole): KeyRing['keys'] {
    return this.document.keys.filter((key) => key.role === role);
  }

  /** Excludes keys that are revoked or set aside. */
  trustedKeysOf(role: KeyRole): KeyRing['keys'] {
    return this.keysOf(role).filter((key) => this.isTrusted(key));
  }

  /** Whether the key is neither revoked nor set aside. */
  isTrusted({ kid, revokedAtLogSize }: Pick<RingKey, 'kid' | 'revokedAtLogSize'>): boolean {
    this.#setAside ??= new Set((this.document.setAside ?? []).map((entry) => entry.kid));
    return revokedAtLogSize === null && !this.#setAside.has(kid);
  }

  /** Whether an agent of this name has a vote key that was not revoked. */
  hasAgent(name: string): boolean {
    return this.regionOf(name) !== null;
  }

  /** The region of an active agent, or null. */
  regionOf(name: string): string | null {
    this.#regions ??= new Map(this.voters().map(({ agent, region }) => [agent, region]));
    return this.#regions.get(name) ?? null;
  }

  /** Those that check only the monitors that name them, with or without agents. */
  get privateRegions(): ReadonlySet<string> {
    this.#privateRegions ??= new Set(
      [...(this.document.delegation?.regions ?? []), ...this.trustedKeysOf('agent-vote')]
        .filter(isMarkedPrivate)
        .flatMap(({ region }) => region ?? []),
    );
    return this.#privateRegions;
  }

  isPrivate(region: string): boolean {
    return this.privateRegions.has(region);
  }

  /** Agents that may vote. */
  voters(): readonly Voter[] {
    this.#voters ??= this.trustedKeysOf('agent-vote').flatMap(({ agent, region, validFor }) =>
      agent === null || region === null
        ? []
        : [{ agent, region, sinceMs: this.#votingSince(parseTimestamp(validFor.start)) }],
    );
    return this.#voters;
  }

  /** Undoes the backdating of a joined agent's key. */
  #votingSince(startMs: number): number {
    const issuedMs = parseTimestamp(this.document.issuedAt);
    return Math.min(startMs + MAX_CLOCK_SKEW_MS, Math.max(startMs, issuedMs));
  }

  /** Regions that have a vote key, each with its voting group, by region name. */
  members(): Member[] {
    const groups = new Map<string, string>();
    for (const { region, group } of this.trustedKeysOf('agent-vote')) {
      if (region !== null && group !== null) groups.set(region, group);
    }
    return [...groups]
      .map(([region, group]) => ({ region, group }))
      .toSorted((a, b) => (a.region < b.region ? -1 : 1));
  }

  /** Whether the ring was in force at a time: issued, and not yet expired. */
  inForceAt(epochMs: number): boolean {
    return (
      epochMs >= parseTimestamp(this.document.issuedAt) &&
      epochMs < parseTimestamp(this.document.expires)
    );
  }

  /** Its chain, oldest first. */
  get versions(): TrustedKeyRing[] {
    const earlier: TrustedKeyRing[] = [];
    for (let one = this.previous; one !== null; one = one.previous) earlier.push(one);
    return [...earlier.toReversed(), this];
  }

  /** Its chain as it was read, oldest first. */
  get signedVersions(): SignedRing[] {
    return this.versions.map(({ signed }) => signed);
  }

  /** This version or an earlier one of its chain. */
  at(version: number): TrustedKeyRing | undefined {
    return findNewest(this, (one) => one.version === version);
  }
}

/** A loop, because a chain can be longer than the stack is deep. */
function findNewest(
  newest: TrustedKeyRing,
  holds: (ring: TrustedKeyRing) => boolean,
): TrustedKeyRing | undefined {
  let one: TrustedKeyRing | null = newest;
  while (one !== null && !holds(one)) one = one.previous;
  return one ?? undefined;
}

/** Versions share the objects of equal entries: see `RingReader`. */
function findChanged({ keys }: KeyRing, before: TrustedKeyRing | null): Map<string, RingKey> {
  const old = before?.document.keys ?? [];
  const moved = new Set(old.filter((key, at) => key !== keys[at]));
  return new Map(
    keys.filter((key, at) => key !== old[at] && !moved.has(key)).map((key) => [key.kid, key]),
  );
}
