// The keys and the witnessed log of a network that began in the past.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createNkeySeed } from '../../packages/bus/src/index.ts';
import { appendToLog, loggableRing } from '../../packages/coordinator/src/core/signing/log.ts';
import { proofOf } from '../../packages/coordinator/src/history/evidence/evidence.ts';
import {
  insertCheckpoint,
  updateCosigned,
} from '../../packages/coordinator/src/platform/store/checkpoints.ts';
import { selectLogTree } from '../../packages/coordinator/src/platform/store/log.ts';
import * as evidence from '../../packages/evidence/src/index.ts';
import { loadOrCreateSigner, nodeVerifier } from '../../packages/evidence/src/node/index.ts';
import {
  DAY_MS,
  formatTimestamp,
  KEYRING_TYPE,
  logOrigin,
  witnessName,
} from '../../packages/protocol/src/index.ts';
import { REGIONS } from '../storage/checks.mjs';

const ORIGIN = `${logOrigin('bench')}/1`;

function inFolder(file) {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  return file;
}

export class PastNetwork {
  seen = null;

  constructor(database, paths, sinceMs) {
    const signerAt = (file) => loadOrCreateSigner(inFolder(file));
    const save = (file, text) => writeFileSync(inFolder(file), text, { mode: 0o600 });
    const root = signerAt(join(paths.root, 'root.pem'));
    this.database = database;
    this.reporter = signerAt(paths.reportKeyFile);
    this.log = signerAt(paths.logKeyFile);
    this.agents = REGIONS.map((region) => ({
      name: `${region}-1`,
      region,
      signer: signerAt(join(paths.root, `${region}.pem`)),
      witness: signerAt(join(paths.root, `${region}-witness.pem`)),
      seq: 0,
      prev: null,
    }));
    const ring = this.#draftRing(root, formatTimestamp(sinceMs));
    this.keyrings = [evidence.signKeyRing(ring, [root])];
    this.ring = evidence.verifyKeyRings(this.keyrings, evidence.rootFileOf(ring), nodeVerifier);
    save(paths.rootFile, JSON.stringify(evidence.rootFileOf(ring)));
    save(paths.keyringFile, JSON.stringify(this.keyrings));
    save(paths.coordinatorSeedFile, createNkeySeed());
    inFolder(paths.adminTokenFile);
  }

  logRing() {
    return appendToLog(this.database, [loggableRing(this.ring)]);
  }

  /** Logs a statement of the coordinator, and returns it with its proof. */
  async publish(kind, { envelope, digest }, atMs) {
    await appendToLog(this.database, [
      { kind, digest, envelope, publicKeys: [this.reporter.publicKey] },
    ]);
    await this.checkpoint(atMs);
    return { envelope, tlogProof: await proofOf(this.database, digest, this.ring) };
  }

  async checkpoint(atMs) {
    const { database } = this;
    const tree = await selectLogTree(database);
    const [size, root] = [tree.size, evidence.headOf(tree)];
    const note = evidence.signCheckpoint({ origin: ORIGIN, size, root }, this.log);
    const lines = this.agents.map(({ name, witness }) =>
      evidence.cosign(note, witnessName('bench', name), witness, atMs / 1_000),
    );
    const cosigned = evidence.addSignatureLines(note, lines);
    const noteDigest = evidence.digestOf(Buffer.from(cosigned));
    await insertCheckpoint(database, { size, root, note });
    await updateCosigned(database, { size, cosigned, noteDigest, cosignedAtMs: atMs });
    await database.query('update checkpoint set created_at = cosigned_at where size = $1', [size]);
    this.seen = { size, root: evidence.encodeHex(root), note: noteDigest };
  }

  #draftRing(root, start) {
    const entry = (role, { publicKey }, { name = null, region = null } = {}) => ({
      ...evidence.jwkOf(publicKey),
      role,
      agent: name,
      region,
      group: region,
      operator: null,
      validFor: { start, end: null },
      revokedAtLogSize: null,
    });
    const keys = [
      entry('coordinator-report', this.reporter),
      entry('log', this.log),
      ...this.agents.map((agent) => entry('agent-vote', agent.signer, agent)),
      ...this.agents.map((agent) => entry('agent-witness', agent.witness, agent)),
    ];
    const logKey = evidence.noteKeyOf(ORIGIN, 'ed25519', this.log.publicKey);
    return {
      _type: KEYRING_TYPE,
      network: 'bench',
      version: 1,
      prev: null,
      issuedAt: start,
      expires: formatTimestamp(Date.now() + 100 * DAY_MS),
      root: { threshold: 1, keys: [evidence.jwkOf(root.publicKey)] },
      keys,
      policy: evidence.agentPolicyOf({ network: 'bench', keys }, logKey),
    };
  }
}
