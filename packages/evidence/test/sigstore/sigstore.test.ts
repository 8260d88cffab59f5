/** Sigstore's own verifier accepts our bundles, and rejects altered ones. */
import { bundleFromJSON } from '@sigstore/bundle';
import { crypto } from '@sigstore/core';
import { TrustedRoot } from '@sigstore/protobuf-specs';
import { Verifier, toSignedEntity, toTrustMaterial, type TrustMaterial } from '@sigstore/verify';
import { describe, expect, it } from 'vitest';
import {
  buildSigstoreBundle,
  canonicalBytes,
  digestOf,
  sigstoreLogId,
  spkiOf,
} from '@trustmonitor/evidence';
import { SigstoreInstance } from '@trustmonitor/evidence/sigstore';
import { signSteps, story } from '../fixture/incident.ts';
import { LOG, LOG_KEY, ORIGIN, logRecord, loggedNetwork } from '../fixture/log.ts';
import { REPORT, T0 } from '../fixture/network.ts';

/** The parts of a bundle that the tests change. */
interface SigstoreBundle {
  readonly verificationMaterial: {
    readonly tlogEntries: { readonly inclusionProof: { readonly hashes: string[] } }[];
  };
  readonly dsseEnvelope: {
    readonly payload: string;
    readonly signatures: { readonly sig: string }[];
  };
}

const record = signSteps(story(loggedNetwork())).at(-1)!;
const { proof } = logRecord(record, [T0 / 1_000 + 71]);
const bundle = JSON.stringify(buildSigstoreBundle(record, REPORT.publicKey, proof, LOG_KEY));
const keyOf = (raw: Uint8Array) => crypto.createPublicKey(Buffer.from(spkiOf(raw)));

const trust: TrustMaterial = {
  certificateAuthorities: [],
  timestampAuthorities: [],
  ctlogs: [],
  tlogs: [
    {
      logID: Buffer.from(sigstoreLogId(LOG_KEY)),
      publicKey: keyOf(LOG.publicKey),
      baseURL: `https://${ORIGIN}`,
      validFor: { start: new Date(0), end: new Date(8.64e15) },
    },
  ],
  publicKey: (hint) => {
    expect(hint).toBe(REPORT.kid);
    return { publicKey: keyOf(REPORT.publicKey), validFor: () => true };
  },
};
// In key mode time comes from the witnesses, not from a time-stamping authority.
const verifier = new Verifier(trust, {
  tlogThreshold: 1,
  timestampThreshold: 0,
  ctlogThreshold: 0,
});
const verify = (json: string) => verifier.verify(toSignedEntity(bundleFromJSON(JSON.parse(json))));

describe('@sigstore/verify', () => {
  it('accepts a record as a Sigstore bundle', () => {
    expect(() => verify(bundle)).not.toThrow();
  });

  const parsed = JSON.parse(bundle) as SigstoreBundle;
  const entry = parsed.verificationMaterial.tlogEntries[0]!;
  it.each([
    ['payload', parsed.dsseEnvelope.payload, /payload hash mismatch/],
    ['audit path', entry.inclusionProof.hashes[0]!, /root hash does not match/],
    ['signature', parsed.dsseEnvelope.signatures[0]!.sig, /./],
  ])('refuses a changed %s', (_, part: string, message) => {
    const other = `${part[0] === 'A' ? 'B' : 'A'}${part.slice(1)}`;
    expect(() => verify(bundle.replace(part, other))).toThrow(message);
  });

  it('refuses a changed checkpoint', () => {
    expect(() => verify(bundle.replace(`${ORIGIN}\\n10\\n`, `${ORIGIN}\\n11\\n`))).toThrow(
      /signature/,
    );
  });
});

describe('the bundle for cosign', () => {
  const instance = new SigstoreInstance('acme', LOG);
  const identity = 'urn:trustmonitor:acme';
  const verifyUnder = ({ trustedRoot }: SigstoreInstance, made: object) =>
    new Verifier(toTrustMaterial(TrustedRoot.fromJSON(trustedRoot))).verify(
      toSignedEntity(bundleFromJSON(made)),
    );

  it('passes the default policy at each place in its log', () => {
    const leaves: Uint8Array[] = [];
    for (const atMs of [T0, T0 + 999, Date.UTC(2051, 0)]) {
      const made = instance.append(record, leaves, atMs);
      leaves.push(made.leafHash);
      expect(verifyUnder(instance, made.bundle).identity).toMatchObject({
        subjectAlternativeName: identity,
        extensions: { issuer: identity },
      });
    }
  });

  it("is refused under another log's root, and its own never changes", () => {
    const made = instance.append(record, [], T0).bundle;
    expect(() => verifyUnder(new SigstoreInstance('acme', REPORT), made)).toThrow(
      /certificate|promise/,
    );
    expect(digestOf(canonicalBytes(instance.trustedRoot))).toMatchInlineSnapshot(
      `"c96554721da502b18bd6cd8cb055e72896665a041baf5ce115f0d004c09686af"`,
    );
  });
});
