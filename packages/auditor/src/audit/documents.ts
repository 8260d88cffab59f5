/**
 * Fetches each leaf's document by digest, verifies it and adds it to its chain. Old batches may
 * have expired: the leaf still identifies the signing agent, whose chain may then skip one number.
 * Records and key rings never expire.
 */
import {
  decodeBase64,
  decodeHex,
  digestOf,
  keyIdOf,
  parseCanonical,
  parseGateStatement,
  parseMaintenance,
  parseRule,
  parseStatement,
  parseUptimeStatement,
  predicateTypeOf,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import {
  Batch,
  GATE_PREDICATE_TYPE,
  isTrustMonitorError,
  MAINTENANCE_PREDICATE_TYPE,
  parserOf,
  PAYLOAD_TYPES,
  isEphemeral,
  isFunction,
  RULE_PREDICATE_TYPE,
  UPTIME_PREDICATE_TYPE,
  type Envelope,
  type LogGap,
} from '@trustmonitor/protocol';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { BatchChains } from './batch-chains.ts';
import { IncidentChains, LoggedRings } from './chains.ts';
import { GateDecisions } from './decisions.ts';
import type { LoggedLeaf } from './leaf.ts';
import { MaintenanceChains } from './maintenance.ts';
import { reasonOf, type Findings } from './report.ts';
import { LoggedRules } from './rules.ts';
import { openSigned, refused } from './signed.ts';

const CONCURRENT_REQUESTS = 16;

const batchParser = parserOf(Batch, 'message.malformed');

export class Documents {
  readonly #client: LogClient;
  readonly #ring: TrustedKeyRing;
  readonly #findings: Findings;
  readonly #rings: LoggedRings;
  readonly #batches: BatchChains;
  readonly #incidents: IncidentChains;
  readonly #maintenance: MaintenanceChains;
  readonly #decisions: GateDecisions;
  readonly #rules: LoggedRules;
  /** From after the checkpoint, by digest. */
  readonly #later = new Map<string, LoggedLeaf>();
  #count = 0;
  #gone = 0;
  #newestGone = -1;

  constructor(client: LogClient, ring: TrustedKeyRing, findings: Findings) {
    this.#client = client;
    this.#ring = ring;
    this.#findings = findings;
    this.#rings = new LoggedRings(
      findings,
      ring.versions.map(({ digest }) => digest),
    );
    this.#batches = new BatchChains(findings);
    this.#incidents = new IncidentChains(findings);
    this.#maintenance = new MaintenanceChains(findings);
    this.#decisions = new GateDecisions(findings);
    this.#rules = new LoggedRules(findings);
  }

  /** Call in log order. */
  async take(leaves: readonly LoggedLeaf[]): Promise<void> {
    for (let at = 0; at < leaves.length; at += CONCURRENT_REQUESTS) {
      const some = leaves.slice(at, at + CONCURRENT_REQUESTS);
      const envelopes = await Promise.all(some.map((leaf) => this.#fetch(leaf)));
      for (const [i, leaf] of some.entries()) {
        const envelope = envelopes[i] ?? null;
        if (envelope !== null) this.#check(leaf, envelope);
      }
    }
    this.#count += leaves.length;
  }

  /** Whether the audit can still pass with batches that were logged just after the checkpoint. */
  get awaitsBatches(): boolean {
    return this.#findings.list().every(({ ok }) => ok) && this.#batches.listInFlight().length > 0;
  }

  /** Takes those leaves of a later checkpoint that complete a chain. Their successors name their digests. */
  async takeLater(leaves: readonly LoggedLeaf[]): Promise<void> {
    for (const leaf of leaves) this.#later.set(leaf.digest, leaf);
    for (;;) {
      const found = this.#batches.listInFlight().flatMap((digest) => this.#later.get(digest) ?? []);
      if (found.length === 0) return;
      for (const { digest } of found) this.#later.delete(digest);
      await this.take(found);
    }
  }

  finish(): void {
    this.#findings.done('log.documents', this.#summary());
    this.#findings.done('log.signers', `each by a key of ${this.#ring.network}, in its role`);
    this.#rings.finish();
    this.#batches.finish();
    this.#incidents.finish();
    this.#maintenance.finish();
    this.#decisions.finish();
    this.#rules.finish();
  }

  #summary(): string {
    const served = `${this.#count - this.#gone} documents, each with its digest`;
    if (this.#gone === 0) return served;
    const batches = this.#gone === 1 ? '1 batch is' : `${this.#gone} batches are`;
    return `${served}; ${batches} not kept any more, the newest at leaf ${this.#newestGone}`;
  }

  /** Records a fault and returns null if the document is missing or does not match. */
  async #fetch(leaf: LoggedLeaf): Promise<Envelope | null> {
    const fault = (why: string): null => {
      this.#findings.fault('log.documents', `leaf ${leaf.index}: ${why}`);
      return null;
    };
    try {
      const envelope = await this.#client.payload(leaf.digest);
      if (envelope === null) return fault(`its document ${leaf.digest} is not served`);
      const found = digestOf(decodeBase64(envelope.payload, 'the payload'));
      if (found !== leaf.digest) return fault(`its document has the digest ${found}`);
      const logged = leaf.signatures.map(({ content }) => content);
      const isSame =
        envelope.signatures.length === logged.length &&
        envelope.signatures.every(({ sig }, i) => sig === logged[i]);
      return isSame ? envelope : fault('its document does not have the logged signatures');
    } catch (error) {
      if (isTrustMonitorError(error, 'message.malformed')) return fault(reasonOf(error));
      if (isTrustMonitorError(error, 'gone')) return this.#noteGone(leaf);
      throw error;
    }
  }

  #noteGone({ index, signatures }: LoggedLeaf): null {
    const publicKey = signatures[0]?.publicKey;
    const key = publicKey === undefined ? null : this.#ring.find(keyIdOf(decodeHex(publicKey)));
    if (key?.role !== 'agent-vote' || key.agent === null) {
      this.#findings.fault(
        'log.documents',
        `leaf ${index}: its document is gone, but only batches expire`,
      );
      return null;
    }
    this.#batches.addGone(key.kid, key.agent);
    this.#gone += 1;
    this.#newestGone = Math.max(this.#newestGone, index);
    return null;
  }

  #check(leaf: LoggedLeaf, envelope: Envelope): void {
    const { index, digest } = leaf;
    this.#findings.attempt(
      'log.signers',
      () => {
        switch (envelope.payloadType) {
          case PAYLOAD_TYPES.keyring:
            // Published versions were verified with the chain; any other is a fault.
            this.#rings.add(index, digest);
            for (const gap of gapsDeclaredBy(this.#ring, digest)) this.#batches.noteGap(index, gap);
            return;
          case PAYLOAD_TYPES.batch: {
            const { payload, kid } = openSigned(leaf, envelope, 'agent-vote', this.#ring);
            const batch = batchOf(payload);
            const key = this.#ring.find(kid);
            // A function has no memory, and so no chain. An ephemeral agent may vanish with a part of its chain.
            if (key === undefined || !(isFunction(key) || isEphemeral(key)))
              this.#batches.add(index, digest, kid, batch);
            this.#maintenance.noteBatch(batch.sealedAt);
            return;
          }
          case PAYLOAD_TYPES.record:
            this.#add(leaf, openSigned(leaf, envelope, 'coordinator-report', this.#ring).payload);
            return;
          case PAYLOAD_TYPES.marker:
            openSigned(leaf, envelope, 'coordinator-report', this.#ring);
            return;
          default:
            throw refused(`unexpected document type ${envelope.payloadType}`);
        }
      },
      `leaf ${index}: `,
    );
  }

  /** Adds a coordinator's statement to the chain for its type. */
  #add({ index, digest }: LoggedLeaf, payload: Uint8Array): void {
    switch (predicateTypeOf(payload)) {
      case UPTIME_PREDICATE_TYPE: {
        const { predicate } = parseUptimeStatement(payload);
        this.#incidents.addReport(index, predicate);
        this.#maintenance.addReport(index, predicate);
        this.#rules.addReport(index, predicate);
        return;
      }
      case MAINTENANCE_PREDICATE_TYPE:
        this.#maintenance.add(index, digest, parseMaintenance(payload).predicate);
        return;
      case GATE_PREDICATE_TYPE:
        this.#decisions.add(index, parseGateStatement(payload).predicate);
        return;
      case RULE_PREDICATE_TYPE:
        this.#rules.add(index, parseRule(payload));
        return;
      default: {
        const record = parseStatement(payload);
        const { predicate } = record;
        this.#rules.noteRecord(index, record);
        this.#incidents.add(index, digest, predicate);
        this.#decisions.noteRecord(index, predicate);
      }
    }
  }
}

const batchOf = (payload: Uint8Array): Batch =>
  batchParser.parse(parseCanonical(payload, undefined, 'the batch'), 'the batch');

function gapsDeclaredBy({ versions }: TrustedKeyRing, wanted: string): LogGap[] {
  const ring = versions.find(({ digest }) => digest === wanted);
  return (ring?.document.gaps ?? []).slice(ring?.previous?.document.gaps?.length ?? 0);
}
