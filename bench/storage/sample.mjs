// Some monitors of a network of a thousand, checked every 30 s by one of three regions in turn, and written by the
// coordinator's code. Batches and checkpoints have as many results each as in the whole network.
import {
  addSignatureLines,
  cosign,
  digestOf,
  encodeHex,
  headOf,
  jwkOf,
  openBatch,
  sealBatch,
  signCheckpoint,
  signerFromSeed,
} from '../../packages/evidence/src/index.ts';
import { nodeVerifier } from '../../packages/evidence/src/node/index.ts';
import { appendToLog } from '../../packages/coordinator/src/core/signing/log.ts';
import { QUIET_HEAD_EVERY_MS } from '../../packages/coordinator/src/history/evidence/log/pace.ts';
import {
  insertCheckpoint,
  updateCosigned,
} from '../../packages/coordinator/src/platform/store/checkpoints.ts';
import { selectLogTree } from '../../packages/coordinator/src/platform/store/log.ts';
import { insertBatches } from '../../packages/coordinator/src/platform/store/batches.ts';
import { appendToJournal } from '../../packages/coordinator/src/platform/store/rounds/index.ts';
import { REGIONS, check, some, targetOf } from './checks.mjs';
import { DAY_MS } from './database.mjs';

export const MONITORS = 1_000;
const INTERVAL_MS = 30_000;
export const ROUNDS_A_DAY = (MONITORS * DAY_MS) / INTERVAL_MS;
/** A network of this size gathers its checks in slots of five seconds, and an agent sends one batch for each. */
const BATCH_EVERY_MS = 5_000;
export const BATCH_RESULTS = Math.floor((MONITORS * BATCH_EVERY_MS) / INTERVAL_MS / REGIONS.length);
const CHECKPOINTS_A_DAY = DAY_MS / QUIET_HEAD_EVERY_MS;
const ORIGIN = 'trustmonitor.example/bench';
const { sha256 } = nodeVerifier;

export class Sample {
  rounds = 0;
  #database;
  #targets;
  #isChanging;
  #agents = REGIONS.map(agentOf);
  #seen = null;
  #checkpoints = 0;

  constructor(database, { monitors, isChanging = false }) {
    this.#database = database;
    this.#targets = Array.from({ length: monitors }, (_, i) => targetOf(i));
    this.#isChanging = isChanging;
  }

  /** Stores all rounds of that time. Those that do not fill a batch wait for the next call. */
  async run(fromMs, toMs) {
    await this.#database.query(
      'insert into monitor (id, shard, revision, deleted_at) select unnest($1::text[]), 0, 1, now() on conflict do nothing',
      [this.#targets.map(({ id }) => id)],
    );
    for (let atMs = fromMs; atMs < toMs; atMs += INTERVAL_MS) {
      for (const [i, target] of this.#targets.entries()) {
        const agent = this.#agents[(atMs / INTERVAL_MS + i) % REGIONS.length];
        const offsetMs = Math.floor((i * INTERVAL_MS) / this.#targets.length) + some(0, 8);
        agent.waiting.push(check(target, atMs + offsetMs, agent, this.#isChanging));
        this.rounds += 1;
      }
      const isDue = this.#checkpoints < (this.rounds * CHECKPOINTS_A_DAY) / ROUNDS_A_DAY;
      if (!isDue) continue;
      await this.#commit(atMs);
      await this.#checkpoint(atMs);
    }
    await this.#commit(toMs);
  }

  async #commit(atMs) {
    const batches = [];
    for (const agent of this.#agents) {
      while (agent.waiting.length >= BATCH_RESULTS) batches.push(seal(agent, this.#seen));
    }
    await this.#database.transaction(async (tx) => {
      await insertBatches(
        tx,
        batches.map(({ row }) => row),
      );
      await tx.query('update batch set received_at = $1 where received_at = now()', [
        new Date(atMs),
      ]);
      for (const { rounds } of batches) await appendToJournal(tx, rounds);
      await appendToLog(
        tx,
        batches.map(({ head }) => head),
      );
    });
  }

  async #checkpoint(atMs) {
    const database = this.#database;
    const tree = await selectLogTree(database);
    const [size, root] = [tree.size, headOf(tree, sha256)];
    const note = signCheckpoint({ origin: ORIGIN, size, root }, this.#agents[0].signer);
    const lines = this.#agents.map(({ name, signer }) =>
      cosign(note, `${ORIGIN}/${name}`, signer, atMs / 1_000),
    );
    const cosigned = addSignatureLines(note, lines);
    const noteDigest = digestOf(Buffer.from(cosigned));
    await insertCheckpoint(database, { size, root, note });
    if (!(await updateCosigned(database, { size, cosigned, noteDigest, cosignedAtMs: atMs })))
      return;
    await database.query('update checkpoint set created_at = cosigned_at where size = $1', [size]);
    this.#seen = { size, root: encodeHex(root), note: noteDigest };
    this.#checkpoints += 1;
  }
}

function agentOf(region, i) {
  const name = `${region}-1`;
  const signer = signerFromSeed(new Uint8Array(32).fill(i + 1));
  const key = {
    ...jwkOf(signer.publicKey),
    publicKey: signer.publicKey,
    role: 'agent-vote',
    agent: name,
    region,
    group: region,
    operator: null,
    validFor: { start: '2020-01-01T00:00:00.000Z', end: null },
    revokedAtLogSize: null,
  };
  const keys = { network: 'bench', key: () => key };
  return { name, region, signer, keys, seq: 0, prev: null, waiting: [] };
}

function seal(agent, seen) {
  const checks = agent.waiting.splice(0, BATCH_RESULTS);
  const results = checks.map(({ result }) => result);
  agent.seq += 1;
  const { name, seq, prev, signer } = agent;
  const header = {
    network: 'bench',
    agent: name,
    seq,
    prev,
    sealedAt: results.at(-1).startedAt,
    seen,
  };
  const { message, digest } = sealBatch(header, results, signer, sha256);
  agent.prev = digest;
  const { envelope, leaves } = openBatch(message, agent.keys, nodeVerifier);
  const leafHashes = leaves.map(({ hash }) => hash);
  return {
    row: { digest, agent: name, seq, envelope: JSON.stringify(envelope), leafHashes },
    head: { kind: 'batch', digest, envelope, publicKeys: [signer.publicKey] },
    rounds: leaves.map(({ text: leaf, index }) => {
      const { round } = checks[index];
      const arrival = { batch: digest, index, counted: true, receivedAtMs: round.closedAtMs };
      return { round, results: [{ round: round.id, leaf, ...arrival }] };
    }),
  };
}
