/**
 * A bundle or a report for each seed, by a forger who holds every key: one thing is changed, and all that depends on it is
 * signed again. So changes reach the checks behind the signatures.
 */
import {
  canonicalBytes,
  checkDigest,
  decodeUtf8,
  digestOf,
  encodeHex,
  encodeUtf8,
  leafHash,
  MerkleTree,
  rootFileOf,
} from '@trustmonitor/evidence';
import {
  BATCH_TYPE,
  INCIDENT_PREDICATE_TYPE,
  PAYLOAD_TYPES,
  RULE_PREDICATE_TYPE,
  STATEMENT_TYPE,
  targetOf,
  type BundledVote,
  type RootFile,
  type Vote,
} from '@trustmonitor/protocol';
import { POLICY, resultOf, roundId } from '../../packages/evidence/test/fixture/incident.ts';
import {
  AGENTS,
  at,
  DEFINITION,
  NETWORK,
  REPORT,
  ROOT,
  T0,
  type FixtureAgent,
} from '../../packages/evidence/test/fixture/network.ts';
import { ForgedLog, STAGES, type Kind, type Logged, type Stage } from './log.ts';
import { picker, type Pick } from './mutate.ts';
import { ROUNDS, SCENES, STORIES, type Round, type Scene } from './scenes.ts';
import {
  figuresOf,
  historyOf,
  OCCURRENCE,
  PERIOD_MS,
  slaOf,
  WINDOW_SUBJECT,
  type Timeline,
} from './uptime.ts';

const SUBJECT = [{ name: targetOf(DEFINITION), digest: { sha256: checkDigest(DEFINITION) } }];

const PREDICATES = 'https://trustmonitor.dev/predicates';

export interface Forged {
  readonly root: RootFile;
  readonly bytes: Uint8Array;
  /** Empty where nothing was changed. */
  readonly change: string;
}

export const honest = (seed: number, kind: Kind = 'bundle'): Forged =>
  new Forger(picker(seed), null)[kind]();

/** Retries until a mutation applies and changes something. */
export function forge(seed: number, kind: Kind = 'bundle'): Forged {
  const pick = picker(seed);
  for (;;) {
    const forged = new Forger(pick, pick<Stage>(STAGES[kind]))[kind]();
    if (forged.change !== '') return forged;
  }
}

class Forger {
  readonly #pick: Pick;
  readonly #scene: Scene;
  readonly #format: object;
  readonly #log: ForgedLog;
  readonly #votes: BundledVote[] = [];
  readonly #ofRevoked: Logged[] = [];
  readonly #timeline: Timeline = [];
  #seen: object | null = null;

  constructor(pick: Pick, stage: Stage | null) {
    this.#pick = pick;
    this.#log = new ForgedLog(pick, stage);
    this.#scene = pick(SCENES);
    this.#format = pick([{}, { v: 2, warnings: [], timeoutMs: 5_000 }]);
  }

  bundle(): Forged {
    const { version, rings, incident } = this.#evidence();
    return this.#file(`evidence.v${version}`, { ...rings, ...incident });
  }

  report(): Forged {
    // Otherwise the incident's many checkpoints would take nearly all changes of this stage.
    const stage = this.#log.stage;
    if (stage === 'witnesses') this.#log.stage = null;
    const { version, rings, incident, records, keyring } = this.#evidence();
    this.#log.stage = stage;
    const { occurrence, proofs } = this.#maintenance(keyring);
    const downtime = this.#pick(['proven-down', 'proven-down', 'measured-down', 'incident-down']);
    const excludedUntil = occurrence.excludedFrom ? occurrence.endsAt : occurrence.startsAt;
    const hasGap = downtime === 'proven-down' && this.#pick([false, true]);
    const figures = figuresOf(this.#timeline, excludedUntil, downtime, hasGap);
    const [isMeasured, isProven] = [downtime === 'measured-down', downtime === 'proven-down'];
    this.#log.nowMs = T0 + PERIOD_MS + 1_000;
    const report = this.#state('report', `${PREDICATES}/uptime/v1`, {
      ...figures,
      network: NETWORK,
      monitor: 'checkout',
      keyring,
      recordedAt: at(this.#log.nowMs),
      incidents: [
        {
          incident: roundId(T0),
          openedAt: this.#timeline[0]!.from,
          resolvedAt: this.#timeline.find(({ verdict }) => verdict === 'up')?.from ?? null,
          downMs: figures.time.downMs,
          partialMs: figures.time.partialMs,
          records: records.map(({ digest }) => digest),
        },
      ],
      maintenance: [occurrence],
      ...(version === 4 && isMeasured && { sla: slaOf(figures.figure.availabilityPpm) }),
      ...(isProven && historyOf(incident.rules?.[0]?.envelope, figures)),
    });
    const format = isProven ? 5 : Math.max(version, isMeasured ? 2 : 1);
    return this.#file(`report.v${hasGap ? 7 : format}`, {
      ...(isProven && incident.rules && { revisionRules: incident.rules }),
      ...rings,
      report: report.envelope,
      incidents: [incident],
      maintenance: [proofs],
      tlogProof: this.#withProof(report).tlogProof,
      ...(version === 4 && { timestamps: [this.#log.stamp(report)] }),
    });
  }

  #maintenance(keyring: object) {
    const uptime = this.#pick(['excluded', 'excluded', 'counted']);
    const late = () => T0 + this.#pick([9_000, 10_000, 11_000, 30_000, 31_000]);
    this.#log.nowMs = this.#log.maybe('notice', T0 - 90_000, late);
    const ends = this.#pick([[90_000], [90_000, 50_000]]).map((ms) => at(T0 + ms));
    const statements: string[] = [];
    const [plan, end = null] = ends.map((endsAt, i) => {
      const predicate = {
        ...OCCURRENCE,
        network: NETWORK,
        step: i === 0 ? 'plan' : 'end',
        previous: statements[0] ?? null,
        endsAt,
        selector: { monitors: ['checkout'] },
        monitors: ['checkout'],
        reason: 'database upgrade',
        uptime,
        recordedAt: at(this.#log.nowMs + i * 500),
        keyring,
      };
      const logged = this.#state('plan', `${PREDICATES}/maintenance/v1`, predicate, WINDOW_SUBJECT);
      statements.push(logged.digest);
      return this.#withProof(logged);
    });
    const excludedFrom = uptime === 'excluded' ? OCCURRENCE.startsAt : null;
    return {
      occurrence: { ...OCCURRENCE, endsAt: ends.at(-1)!, uptime, excludedFrom, statements },
      proofs: { plan, end },
    };
  }

  #evidence() {
    const { first, second, signer } = this.#scene;
    const hasLog = first.policy.witness !== null;
    const one = this.#log.append('ring', PAYLOAD_TYPES.keyring, first, ROOT);
    const two = this.#log.append(
      'ring',
      PAYLOAD_TYPES.keyring,
      { ...second, prev: one.digest },
      signer,
    );
    const isWitnessed = first.succession !== undefined;
    const keyringProofs = [null, isWitnessed ? this.#log.prove(two) : null];
    const terms = {
      network: NETWORK,
      monitor: 'checkout',
      revision: 1,
      policy: { ...POLICY, partialOpens: true },
      keyring: { version: 2, digest: two.digest },
    };
    const rules = isWitnessed && this.#pick([true, true, false]) ? [this.#rule(terms)] : null;
    const seenNotes = hasLog ? [this.#showAgents()] : [];
    const { records, openProof } = this.#incident(terms, isWitnessed);
    const [chain, last] = [records.slice(0, -1), records.at(-1)!];
    const incident = {
      incident: last.envelope,
      chain: chain.map(({ envelope }) => envelope),
      votes: this.#votes,
      tlogProof: hasLog ? this.#log.prove(last) : null,
      places: hasLog ? [...chain, ...this.#ofRevoked].map((each) => this.#log.placeOf(each)) : [],
      seenNotes,
      definitions: [DEFINITION],
      ...(openProof !== null && { openProof }),
      ...(rules && { rules, timestamps: [this.#log.stamp(last)] }),
    };
    const rings = { keyrings: [one.envelope, two.envelope], ...(isWitnessed && { keyringProofs }) };
    const version = rules ? 4 : isWitnessed ? 2 : 1;
    return { version, rings, incident, records, keyring: terms.keyring };
  }

  #withProof(logged: Logged) {
    const hasLog = this.#scene.first.policy.witness !== null;
    return { envelope: logged.envelope, tlogProof: hasLog ? this.#log.prove(logged) : null };
  }

  #file(type: string, fields: object): Forged {
    const file = { mediaType: `application/vnd.trustmonitor.${type}+json`, ...fields };
    const text = decodeUtf8(canonicalBytes(this.#log.maybe('file', file)));
    const bytes = encodeUtf8(this.#log.maybe('bytes', { text }).text);
    return { root: rootFileOf(this.#scene.first), bytes, change: this.#log.change };
  }

  #rule(terms: object) {
    const predicate = {
      ...terms,
      enabled: true,
      intervalMs: 10_000,
      regions: ['*'],
      saltDigest: '00'.repeat(32),
      recordedAt: at(this.#log.nowMs),
    };
    return this.#withProof(this.#state('rule', RULE_PREDICATE_TYPE, predicate));
  }

  #showAgents(): string {
    this.#log.nowMs = T0;
    const [note, { size, root }] = [this.#log.checkpoint(), this.#log.head()];
    this.#seen = { size, root: encodeHex(root), note: digestOf(encodeUtf8(note)) };
    return note;
  }

  #incident(terms: object, isWitnessed: boolean) {
    const records: Logged[] = [];
    const state: Record<string, unknown> = { resolvedAt: null };
    let openProof: string | null = null;
    this.#log.nowMs = T0;
    for (const [step, round] of Object.entries(this.#pick(STORIES))) {
      if (isWitnessed && records.length === 1) openProof = this.#log.prove(records[0]!);
      const rounds = (round === null ? [] : this.#roundsOf(round)).map((one) => this.#round(one));
      const recordedAt = at(this.#log.nowMs + 500);
      const closedAt = rounds.at(-1)?.recorded.closedAt ?? recordedAt;
      state['openedAt'] ??= closedAt;
      state['verdict'] = round?.[0] ?? state['verdict'];
      if (step === 'resolve' || step === 'amend') state['resolvedAt'] ??= closedAt;
      this.#timeline.push({ from: closedAt, verdict: round?.[0] ?? 'up' });
      records.push(
        this.#state('record', INCIDENT_PREDICATE_TYPE, {
          ...terms,
          ...state,
          step,
          recordedAt,
          incident: roundId(T0),
          previous: records.at(-1)?.digest ?? null,
          members: AGENTS.map(({ region, group }) => ({ region, group })),
          rounds: rounds.map(({ recorded }) => recorded),
          votes: rounds.flatMap(({ votes }) => votes),
          ...(round === null && { amendment: { reason: 'false alarm' } }),
        }),
      );
    }
    return { records, openProof };
  }

  #roundsOf(round: Round): Round[] {
    const other = () => this.#pick(ROUNDS);
    return this.#log.maybe('rounds', [round, round], () =>
      this.#pick([
        [round],
        [other(), round],
        [other(), other(), round],
        [other(), round, round],
        [round, other(), round, round],
      ]),
    );
  }

  #round([verdict, ...outcomes]: Round) {
    this.#log.nowMs += 10_000;
    const round = roundId(this.#log.nowMs);
    return {
      recorded: {
        round,
        verdict,
        openedAt: at(this.#log.nowMs),
        closedAt: at(this.#log.nowMs + 400),
      },
      votes: outcomes.map((outcome, i) => this.#vote(this.#scene.voters[i]!, round, outcome)),
    };
  }

  #vote(voter: FixtureAgent, round: string, outcome: Vote) {
    const { agent, region, signer } = voter;
    const result = {
      ...resultOf(voter, { round, outcome, startedAt: at(this.#log.nowMs + 20) }),
      ...this.#format,
    };
    const leaf = canonicalBytes(this.#log.maybe('result', result));
    const [hash, other] = [leafHash(leaf), leafHash(Uint8Array.of(0))];
    const root = encodeHex(new MerkleTree([other, hash]).head());
    const header = {
      _type: BATCH_TYPE,
      network: NETWORK,
      agent,
      seq: 1,
      prev: null,
      size: 2,
      root,
      sealedAt: at(this.#log.nowMs + 150),
      seen: this.#seen,
    };
    const batch = this.#log.append('batch', PAYLOAD_TYPES.batch, header, signer);
    if (this.#scene.signer === ROOT && voter === AGENTS[0]) this.#ofRevoked.push(batch);
    this.#votes.push({
      batch: batch.envelope,
      leaf: decodeUtf8(leaf),
      index: 1,
      proof: [encodeHex(other)],
    });
    return {
      agent,
      region,
      round,
      vote: outcome,
      batch: batch.digest,
      index: 1,
      leaf: encodeHex(hash),
    };
  }

  #state(stage: Stage, predicateType: string, predicate: object, subject = SUBJECT): Logged {
    const statement = { _type: STATEMENT_TYPE, subject, predicateType, predicate };
    return this.#log.append(stage, PAYLOAD_TYPES.record, statement, REPORT);
  }
}
