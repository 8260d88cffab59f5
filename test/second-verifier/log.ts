/** The forger's log and witnesses. It signs what is appended, and makes the one change of a seed. */
import {
  addSignatureLines,
  canonicalBytes,
  checkpointText,
  cosign,
  digestOf,
  encodeHex,
  formatTlogProof,
  leafHash,
  logLeafOf,
  MerkleTree,
  signCheckpoint,
  signEnvelope,
  type Signer,
} from '@trustmonitor/evidence';
import { logOrigin, witnessName, type Envelope } from '@trustmonitor/protocol';
import { AGENTS, NETWORK, signerOf, T0 } from '../../packages/evidence/test/fixture/network.ts';
import { witnessOf } from '../../packages/evidence/test/fixture/world.ts';
import { mutate, type Pick } from './mutate.ts';

/** Most messages are the same from seed to seed, and signing is what takes time. */
const signatures = new Map<string, Uint8Array>();
function remembering(signer: Signer): Signer {
  const sign = (message: Uint8Array): Uint8Array => {
    const name = signer.kid + digestOf(message);
    if (!signatures.has(name)) signatures.set(name, signer.sign(message));
    return signatures.get(name)!;
  };
  return { kid: signer.kid, publicKey: signer.publicKey, sign };
}

const LOG = remembering(signerOf('log'));
const WITNESSES = AGENTS.map(
  (one) => [witnessName(NETWORK, one.agent), remembering(witnessOf(one))] as const,
);

const BUNDLE_STAGES = [
  'ring',
  'ring',
  'rule',
  'rounds',
  'result',
  'batch',
  'record',
  'record',
  'record',
  'witnesses',
  'file',
  'file',
  'bytes',
] as const;
const REPORT_STAGES = [
  'ring',
  'record',
  'plan',
  'plan',
  'notice',
  'report',
  'report',
  'report',
  'witnesses',
  'file',
  'file',
] as const;
export const STAGES = { bundle: BUNDLE_STAGES, report: REPORT_STAGES };
export type Kind = keyof typeof STAGES;
export type Stage = (typeof STAGES)[Kind][number];

export interface Logged {
  readonly envelope: Envelope;
  readonly digest: string;
  readonly index: number;
}

export class ForgedLog {
  readonly #pick: Pick;
  readonly #leaves: Uint8Array[] = [];
  stage: Stage | null;
  change = '';
  nowMs = T0 - 3_500_000;

  constructor(pick: Pick, stage: Stage | null) {
    this.#pick = pick;
    this.stage = stage;
  }

  stamp(logged: Logged) {
    return {
      document: logged.digest,
      ...this.placeOf(logged),
      checkpoint: checkpointText(this.head()),
      token: 'AAAA',
    };
  }

  append(stage: Stage, type: string, value: object, signer: Signer): Logged {
    const payload = canonicalBytes(this.maybe(stage, value));
    const envelope = signEnvelope(type, payload, remembering(signer));
    const index = this.#leaves.push(leafHash(logLeafOf(envelope, [signer.publicKey]))) - 1;
    return { envelope, digest: digestOf(payload), index };
  }

  head() {
    return {
      origin: logOrigin(NETWORK),
      size: this.#leaves.length,
      root: new MerkleTree(this.#leaves).head(),
    };
  }

  checkpoint(): string {
    const note = signCheckpoint(this.head(), LOG);
    const late = () => this.#pick([-200, -121, -119, 1, 129, 131, 259_199, 259_201, 300_000]);
    const delaysS = this.maybe('witnesses', [1, 1, 1], () =>
      Array.from({ length: this.#pick([1, 2, 3, 3]) }, late),
    );
    return addSignatureLines(
      note,
      delaysS.map((delayS, i) => cosign(note, ...WITNESSES[i]!, this.nowMs / 1_000 + delayS)),
    );
  }

  prove({ index }: Logged): string {
    const path = new MerkleTree(this.#leaves).inclusionProof(index);
    return formatTlogProof({ index, path, checkpoint: this.checkpoint() });
  }

  placeOf({ index }: Logged) {
    return {
      index,
      path: new MerkleTree(this.#leaves).inclusionProof(index).map((hash) => encodeHex(hash)),
    };
  }

  /** Changes one value of the chosen stage: to what `other` gives, or at any place. */
  maybe<T>(stage: Stage, value: T, other?: () => T): T {
    if (stage !== this.stage || this.change !== '') return value;
    if (stage !== 'file' && stage !== 'bytes' && this.#pick([true, false])) return value;
    const [changed, words] = other ? [other(), null] : mutate(value, this.#pick);
    if (JSON.stringify(changed) === JSON.stringify(value)) return value;
    this.change = `${stage} at leaf ${this.#leaves.length}, ${words ?? JSON.stringify(changed)}`;
    return changed;
  }
}
