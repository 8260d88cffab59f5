// Signed checks in the packed forms of old history, and the report of one of their monitors.
import { appendToLog } from '../../packages/coordinator/src/core/signing/log.ts';
import { packNextTile } from '../../packages/coordinator/src/history/rollups/pack-log.ts';
import { insertBatches } from '../../packages/coordinator/src/platform/store/batches.ts';
import { selectLogTree } from '../../packages/coordinator/src/platform/store/log.ts';
import { ensurePartitionsBetween } from '../../packages/coordinator/src/platform/store/partitions.ts';
import { packHour } from '../../packages/coordinator/src/platform/store/rounds/block.ts';
import { upsertBlocks } from '../../packages/coordinator/src/platform/store/rounds/blocks-table.ts';
import * as evidence from '../../packages/evidence/src/index.ts';
import { nodeVerifier } from '../../packages/evidence/src/node/index.ts';
import {
  DAY_MS,
  formatTimestamp,
  HOUR_MS,
  STATEMENT_TYPE,
  subjectNameOf,
  UPTIME_PREDICATE_TYPE,
} from '../../packages/protocol/src/index.ts';
import { check, targetOf } from '../storage/checks.mjs';

const INTERVAL_MS = 30_000;
/** A small network gathers its checks in slots, and each agent sends a batch for each. */
const SLOT_MS = 5_000;
const SLOTS = INTERVAL_MS / SLOT_MS;
const CHECK = { type: 'http', url: 'https://shop.example/' };
const RULE = {
  revision: 1,
  enabled: true,
  intervalMs: INTERVAL_MS,
  regions: ['*'],
  policy: {
    quorum: 'majority',
    confirmRounds: 2,
    confirmAfterMs: 5_000,
    recoverRounds: 2,
    partialOpens: false,
  },
};
const { sha256 } = nodeVerifier;

/** Checks begin two hours before the period, so that the audit starts in the middle of the log. Returns the report's file. */
export async function writeHistory(network, monitors, period) {
  const { database, ring, reporter, keyrings } = network;
  const startMs = period.fromMs - 2 * HOUR_MS;
  const targets = Array.from({ length: monitors }, (_, i) => targetOf(i));
  const digest = (targets[0].check = evidence.checkDigest(CHECK));
  const about = {
    network: 'bench',
    monitor: targets[0].id,
    keyring: { version: 1, digest: ring.digest },
  };
  const [since, from, to] = [startMs, period.fromMs, period.toMs].map((ms) => formatTimestamp(ms));
  const rule = evidence.signRule(
    { ...about, ...RULE, saltDigest: digest, recordedAt: since },
    CHECK,
    reporter,
  );
  await ensurePartitionsBetween(
    database,
    Math.floor(startMs / DAY_MS),
    Math.floor(Date.now() / DAY_MS),
  );
  await network.logRing();
  const revisionRules = [await network.publish('rule', rule, startMs)];
  for (let atMs = startMs; atMs < period.toMs; atMs += HOUR_MS)
    await writeHour(network, targets, atMs);

  const time = evidence.accountTime(period, [], [{ ...period, verdict: 'up' }]);
  const revision = {
    ...RULE,
    check: digest,
    since,
    deletedAt: null,
    changes: [],
    rule: rule.digest,
  };
  const statement = {
    _type: STATEMENT_TYPE,
    subject: [{ name: subjectNameOf(CHECK), digest: { sha256: digest } }],
    predicateType: UPTIME_PREDICATE_TYPE,
    predicate: {
      ...about,
      from,
      to,
      recordedAt: to,
      policy: evidence.UPTIME_POLICY,
      rounds: time.upMs / INTERVAL_MS,
      time,
      figure: evidence.figureOf(time),
      incidents: [],
      maintenance: [],
      history: { revisions: [revision], drains: [] },
    },
  };
  const signed = evidence.signUptime(statement, reporter);
  const { envelope: report, tlogProof } = await network.publish('report', signed, period.toMs);
  return evidence.buildReportFile({ report, incidents: [], revisionRules, keyrings, tlogProof });
}

async function writeHour(network, targets, hourMs) {
  const { database, agents } = network;
  const { size } = await selectLogTree(database);
  const stored = new Map(targets.map(({ id }) => [id, { rounds: [], results: [] }]));
  const batches = [];
  for (let atMs = hourMs; atMs < hourMs + HOUR_MS; atMs += SLOT_MS) {
    const due = targets.filter((_, i) => i % SLOTS === (atMs / SLOT_MS) % SLOTS);
    for (const [turn, agent] of agents.entries()) {
      const checks = due
        .filter((_, i) => (i + Math.floor(atMs / INTERVAL_MS)) % agents.length === turn)
        .map((target) => check(target, atMs, agent, false));
      if (checks.length === 0) continue;
      const { leaves, ...batch } = seal(agent, checks, network.seen, atMs + 1_000);
      for (const [index, { round }] of checks.entries()) {
        const { rounds, results } = stored.get(round.monitor);
        const arrival = {
          batch: size + batches.length,
          index,
          counted: true,
          receivedAtMs: round.closedAtMs,
        };
        rounds.push(round);
        results.push({ round: round.id, leaf: leaves[index], ...arrival });
      }
      batches.push(batch);
    }
  }
  const blocks = [];
  for (const [monitor, { rounds, results }] of stored) {
    const ids = rounds.map(({ id }) => id);
    blocks.push({
      monitor,
      hour: new Date(hourMs),
      ids,
      warned: false,
      ...(await packHour(rounds, results)),
    });
  }
  await upsertBlocks(database, blocks);
  await insertBatches(
    database,
    batches.map(({ row }) => row),
  );
  await appendToLog(
    database,
    batches.map(({ head }) => head),
  );
  await network.checkpoint(hourMs + HOUR_MS);
  while (await packNextTile(database, Date.now() + DAY_MS));
}

function seal(agent, checks, seen, atMs) {
  const { name, prev, signer } = agent;
  const seq = (agent.seq += 1);
  const header = {
    network: 'bench',
    agent: name,
    seq,
    prev,
    sealedAt: formatTimestamp(atMs),
    seen,
  };
  const { message, digest } = evidence.sealBatch(
    header,
    checks.map(({ result }) => result),
    signer,
    sha256,
  );
  agent.prev = digest;
  const [envelope, ...leaves] = Buffer.from(message).toString().trimEnd().split('\n');
  const leafHashes = leaves.map((leaf) =>
    evidence.encodeHex(evidence.leafHash(Buffer.from(leaf), sha256)),
  );
  return {
    leaves,
    row: { digest, agent: name, seq, envelope, leafHashes },
    head: { kind: 'batch', digest, envelope: JSON.parse(envelope), publicKeys: [signer.publicKey] },
  };
}
