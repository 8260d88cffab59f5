/**
 * A network as a private Sigstore instance, in the one form that the verifiers in Go, Python and JavaScript share
 * without a time-stamping authority: ECDSA, a certificate, and a Rekor v1 `dsse` entry. The witnessed log cannot
 * serve: sigstore-go takes no origin with a path, and released auditors no other type of leaf.
 */
import type { Envelope } from '@trustmonitor/protocol';
import { canonicalBytes } from '../canonical.ts';
import { digestOf } from '../digest.ts';
import { preAuthEncoding } from '../dsse.ts';
import type { Signer } from '../ed25519/types.ts';
import { decodeBase64, encodeBase64 } from '../encoding/base64.ts';
import { encodeHex } from '../encoding/hex.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { checkpointText } from '../log/checkpoint.ts';
import { formatNote } from '../log/note.ts';
import { SIGSTORE_MEDIA_TYPE } from '../log/sigstore.ts';
import { leafHash } from '../merkle/hash.ts';
import { MerkleTree } from '../merkle/tree.ts';
import { caCertificate, signingCertificate, VALID_FROM } from './certificates.ts';
import { deriveKey, type EcdsaKey } from './keys.ts';

export class SigstoreInstance {
  readonly #keys: Readonly<Record<'ca' | 'ct' | 'tlog' | 'signer', EcdsaKey>>;
  readonly #identity: string;
  /** Verifiers want a host name, and never connect to it. */
  readonly #host: string;
  /** Pinned by verifiers; deterministic for a log key. */
  readonly trustedRoot: object;

  constructor(network: string, logKey: Signer) {
    this.#keys = {
      ca: deriveKey(logKey, 'ca'),
      ct: deriveKey(logKey, 'ct'),
      tlog: deriveKey(logKey, 'tlog'),
      signer: deriveKey(logKey, 'signer'),
    };
    this.#identity = `urn:trustmonitor:${network}`;
    this.#host = `${network}.trustmonitor.invalid`;
    this.trustedRoot = trustedRootOf(this.#keys, `https://${this.#host}`);
  }

  /** Signs the statement again, as the entry after those whose leaf hashes are `earlier`. */
  append(
    { payload, payloadType }: Envelope,
    earlier: readonly Uint8Array[],
    nowMs: number,
  ): { readonly leafHash: Uint8Array; readonly bundle: object } {
    const { tlog, signer } = this.#keys;
    const [logIndex, integratedTime] = [earlier.length, Math.floor(nowMs / 1_000)];
    const certificate = encodeBase64(
      signingCertificate(this.#keys, this.#identity, logIndex + 1, integratedTime * 1_000),
    );
    const sig = encodeBase64(signer.sign(preAuthEncoding(payloadType, decodeBase64(payload))));
    const dsseEnvelope = { payload, payloadType, signatures: [{ keyid: '', sig }] };
    const leaf = entryOf(dsseEnvelope, certificate);
    const body = encodeBase64(leaf);
    const promise = canonicalBytes({ body, integratedTime, logID: encodeHex(tlog.id), logIndex });
    const entry = {
      logIndex: String(logIndex),
      logId: { keyId: encodeBase64(tlog.id) },
      kindVersion: { kind: 'dsse', version: '0.0.1' },
      integratedTime: String(integratedTime),
      inclusionPromise: { signedEntryTimestamp: encodeBase64(tlog.sign(promise)) },
      inclusionProof: this.#proveLast([...earlier, leafHash(leaf)]),
      canonicalizedBody: body,
    };
    const verificationMaterial = { certificate: { rawBytes: certificate }, tlogEntries: [entry] };
    return {
      leafHash: leafHash(leaf),
      bundle: { mediaType: SIGSTORE_MEDIA_TYPE, verificationMaterial, dsseEnvelope },
    };
  }

  #proveLast(leaves: readonly Uint8Array[]): object {
    const { tlog } = this.#keys;
    const [tree, size] = [new MerkleTree(leaves), leaves.length];
    // Verifiers recognise Rekor v1 by the tree number after its name.
    const text = checkpointText({ origin: `${this.#host} - 1`, size, root: tree.head() });
    const signature = {
      name: this.#host,
      keyId: encodeHex(tlog.id.subarray(0, 4)),
      body: tlog.sign(encodeUtf8(text)),
    };
    return {
      logIndex: String(size - 1),
      treeSize: String(size),
      rootHash: encodeBase64(tree.head()),
      hashes: tree.inclusionProof(size - 1).map((hash) => encodeBase64(hash)),
      checkpoint: { envelope: formatNote({ text, signatures: [signature] }) },
    };
  }
}

function entryOf(envelope: Envelope, certificate: string): Uint8Array {
  const pem = `-----BEGIN CERTIFICATE-----\n${certificate.replaceAll(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
  const verifier = encodeBase64(encodeUtf8(pem));
  return canonicalBytes({
    apiVersion: '0.0.1',
    kind: 'dsse',
    spec: {
      envelopeHash: { algorithm: 'sha256', value: digestOf(canonicalBytes(envelope)) },
      payloadHash: { algorithm: 'sha256', value: digestOf(decodeBase64(envelope.payload)) },
      signatures: envelope.signatures.map(({ sig }) => ({ signature: sig, verifier })),
    },
  });
}

function trustedRootOf(
  { ca, ct, tlog }: Readonly<Record<'ca' | 'ct' | 'tlog', EcdsaKey>>,
  uri: string,
): object {
  const validFor = { start: VALID_FROM };
  const logOf = ({ spki, id }: EcdsaKey) => ({
    baseUrl: uri,
    hashAlgorithm: 'SHA2_256',
    publicKey: { rawBytes: encodeBase64(spki), keyDetails: 'PKIX_ECDSA_P256_SHA_256', validFor },
    logId: { keyId: encodeBase64(id) },
  });
  const subject = { organization: 'TrustMonitor', commonName: 'TrustMonitor' };
  const certChain = { certificates: [{ rawBytes: encodeBase64(caCertificate(ca)) }] };
  return {
    mediaType: 'application/vnd.dev.sigstore.trustedroot+json;version=0.1',
    tlogs: [logOf(tlog)],
    certificateAuthorities: [{ subject, uri, certChain, validFor }],
    ctlogs: [logOf(ct)],
    timestampAuthorities: [],
  };
}
