/**
 * Audits one monitor without access to the others. The server returns its records and reports, and
 * the markers among the public leaves prove how many there must be.
 */
import {
  decodeBase64,
  digestOf,
  encodeHex,
  publicKeyOf,
  markerPayload,
  openRule,
  parseStatement,
  parseUptimeStatement,
  predicateTypeOf,
  saltDigestOf,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  UPTIME_PREDICATE_TYPE,
  type Envelope,
  type MonitorLogResource,
} from '@trustmonitor/protocol';
import { IncidentChains } from './chains.ts';
import type { LoggedLeaf } from './leaf.ts';
import type { AuditedIncident, Findings } from './report.ts';
import { openSigned } from './signed.ts';

export class OneMonitor {
  readonly #monitor: string;
  readonly #shown: MonitorLogResource;
  readonly #ring: TrustedKeyRing;
  readonly #findings: Findings;
  readonly #chains: IncidentChains;
  /** Served documents not yet found in the log, by digest. */
  readonly #waiting: Map<string, Envelope>;
  readonly #incidents = new Map<string, AuditedIncident>();
  readonly #ruleDigest: string;
  #hasRule = false;
  /** The root keys in hex, and the digests, of all published key rings. */
  readonly #roots = new Set<string>();
  readonly #published = new Set<string>();
  #documents = 0;
  #markers = 0;
  #nextMarker: string;

  constructor(
    monitor: string,
    shown: MonitorLogResource,
    ring: TrustedKeyRing,
    findings: Findings,
  ) {
    this.#monitor = monitor;
    this.#shown = shown;
    this.#ring = ring;
    this.#findings = findings;
    this.#chains = new IncidentChains(findings);
    this.#waiting = new Map(shown.documents.map((envelope) => [digestIn(envelope), envelope]));
    this.#ruleDigest = digestIn(shown.rule.envelope);
    this.#nextMarker = this.#markerAfter(0);
    for (let one: TrustedKeyRing | null = ring; one !== null; one = one.previous) {
      this.#published.add(one.digest);
      for (const key of one.ring.root.keys) this.#roots.add(encodeHex(publicKeyOf(key)));
    }
  }

  get incidents(): AuditedIncident[] {
    return [...this.#incidents.values()];
  }

  /** Call in log order. */
  take(leaves: readonly LoggedLeaf[]): void {
    for (const leaf of leaves) {
      if (leaf.signatures.some(({ publicKey }) => this.#roots.has(publicKey))) this.#noteRing(leaf);
      if (leaf.digest === this.#ruleDigest) this.#hasRule = true;
      if (leaf.digest === this.#nextMarker) this.#countMarker(leaf);
      const envelope = this.#waiting.get(leaf.digest);
      if (envelope === undefined) continue;
      this.#waiting.delete(leaf.digest);
      this.#findings.attempt(
        'log.signers',
        () => this.#add(leaf, envelope),
        `leaf ${leaf.index}: `,
      );
    }
  }

  finish(): void {
    this.#findings.done('log.signers', `each by a key of ${this.#ring.network}, in its role`);
    this.#chains.finish();
    const { rule, salt } = this.#shown;
    const opened = this.#findings.attempt('monitor.complete', () =>
      openRule(rule, this.#ring, nodeVerifier),
    );
    if (opened === null) return;
    const { statement, existedByMs } = opened;
    const { monitor, saltDigest } = statement.predicate;
    if (monitor !== this.#monitor || saltDigest !== saltDigestOf(salt)) {
      this.#fault(`the salt is not the one that the log has for ${this.#monitor}`);
    } else if (!this.#hasRule || existedByMs === null) {
      this.#fault(`the rule of ${monitor} is not under this checkpoint, or no witness dates it`);
    } else {
      const since = new Date(existedByMs).toISOString();
      this.#findings.done(
        'monitor.complete',
        `nothing of ${monitor} is left out since ${since}${this.#ring.document.gaps === undefined ? '' : ', except in the missing entries below'}; records and reports: ${this.#markers}`,
      );
    }
  }

  /** A withheld version could hide a gap. */
  #noteRing({ index, digest }: LoggedLeaf): void {
    if (this.#published.has(digest)) return;
    this.#fault(`leaf ${index} is a key ring that the network does not publish`);
  }

  /** The n-th marker follows the n-th document, so a later forgery cannot replace it. */
  #countMarker({ index }: LoggedLeaf): void {
    this.#markers += 1;
    this.#nextMarker = this.#markerAfter(this.#markers);
    if (this.#documents >= this.#markers) return;
    this.#fault(
      `leaf ${index} counts ${this.#markers} records and reports of ${this.#monitor}; the server shows ${this.#documents}`,
    );
  }

  #add(leaf: LoggedLeaf, envelope: Envelope): void {
    const { payload } = openSigned(leaf, envelope, 'coordinator-report', this.#ring);
    const isReport = predicateTypeOf(payload) === UPTIME_PREDICATE_TYPE;
    const { predicate } = isReport ? parseUptimeStatement(payload) : parseStatement(payload);
    if (predicate.monitor !== this.#monitor) {
      this.#fault(`leaf ${leaf.index} is about another monitor`);
      return;
    }
    this.#documents += 1;
    if ('figure' in predicate) {
      this.#chains.addReport(leaf.index, predicate);
      return;
    }
    this.#chains.add(leaf.index, leaf.digest, predicate);
    const { incident, openedAt } = predicate;
    const resolvedAt = this.#chains.findEnd(incident);
    this.#incidents.set(incident, { incident, openedAt, resolvedAt });
  }

  #markerAfter(number: number): string {
    return digestOf(markerPayload(this.#monitor, this.#shown.salt, number + 1));
  }

  #fault(detail: string): void {
    this.#findings.fault('monitor.complete', detail);
  }
}

const digestIn = ({ payload }: Envelope): string => digestOf(decodeBase64(payload, 'the payload'));
