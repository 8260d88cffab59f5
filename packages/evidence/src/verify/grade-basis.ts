/** The verified facts that a grade follows from. */
import {
  decodeType,
  findRestatement,
  readGapNote,
  isPush,
  parseTimestamp,
  MEMBERS_FINDING,
  type RingKey,
} from '@trustmonitor/protocol';
import { keyIdOf } from '../ed25519/public-key.ts';
import { continuityNotes } from '../keyring/continuity.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { parseTlogProof } from '../log/proof.ts';
import type { PolicyWitness } from '../log/policy.ts';
import { describeDoubt, type Doubt } from '../uptime/bounds.ts';
import { isLocalGroup, machineIn } from '../record/machine.ts';
import { readCheckpoint } from './log-inclusion.ts';
import type { Proven } from './proven.ts';
import { printable, type VerifyOptions } from './checklist.ts';
import { DEFAULT_DELAY_MS } from './time-authority.ts';
import { cosignedBy } from './witness-policy.ts';
import { ON_SERVER, type Basis, type Weakness } from './grade.ts';
import { payloadOf } from '../dsse.ts';
import { describePrivateVotes } from '../rule/regions.ts';
import { parseRule } from '../rule/statement.ts';

type Stamps = Pick<Basis, 'authorities' | 'hasUnreadStamps'>;

interface Logged {
  readonly ring: TrustedKeyRing;
  readonly predicate: { readonly recordedAt: string };
}

export function incidentBasis(
  proven: Proven,
  doubts: readonly Doubt[],
  stamps: Stamps,
  options: VerifyOptions,
): Basis {
  const { bundle, records, votes, newest } = proven;
  const byAgents = votes.filter(({ batch }) => !isPush(batch.key));
  const isUnnamed = byAgents.some(({ record, batch }) => !record.ring.vouchesFor(batch.key.kid));
  const [first, last] = [records[0], records.at(-1) ?? records[0]];
  const atEnd = outsideWitnesses(last, bundle.tlogProof, newest, options);
  const atStart = outsideWitnesses(first, bundle.openProof ?? bundle.tlogProof, newest, options);
  const ofVotes = isUnnamed ? 'unnamed' : doubts.length > 0 ? 'undated' : null;
  const ofCoordinator = bundle.definitions.some((one) => decodeType(one) === 'composite')
    ? 'composite'
    : 'heartbeat';
  return {
    weakness: byAgents.length === 0 ? ofCoordinator : (ringWeakness(records, options) ?? ofVotes),
    voters: mergeVoters(byAgents.map(({ batch, result }) => voterOf(batch.key, machineIn(result)))),
    witnesses: atStart.filter((name) => atEnd.includes(name)),
    ...stamps,
    continuity: [
      ...doubts.map(describeDoubt),
      ...operatorsSteps(proven),
      ...nameMemberIncidents(proven),
      ...namePrivateVotes(proven),
      ...continuityNotes(records, newest),
    ],
  };
}

/** What the operator did to the incident, which no vote can show to be right. */
function operatorsSteps({ bundle, records }: Proven): string[] {
  const isAmended = records.some(
    ({ predicate }) => predicate.step === 'amend' && readGapNote(predicate) === null,
  );
  const isNoted = records.some(({ predicate }) => readGapNote(predicate) !== null);
  return [
    ...(bundle.definitions.length > 1
      ? ['The operator changed the check during the incident: later steps are about the new one.']
      : []),
    ...(isAmended
      ? [
          'The operator closed or annotated the incident by hand or by a pause. No check confirms that step, or its reason.',
        ]
      : []),
    ...(isNoted
      ? ['The coordinator added a note about a gap. No check in this file confirms it.']
      : []),
  ];
}

/** A vote from before a gap's results may name a member's incident that turned out to have ended. */
function nameMemberIncidents({ records, votes }: Proven): string[] {
  const steps = records.map(({ predicate }) => predicate);
  const { openedAt } = records[0].predicate.rounds[0] ?? records[0].predicate;
  const mayBeStale = (findRestatement(steps)?.from ?? openedAt) < openedAt;
  return votes
    .flatMap(({ batch, result }) =>
      isPush(batch.key) && result.v !== 1 ? (result.findings ?? []) : [],
    )
    .filter(({ code }) => code === MEMBERS_FINDING)
    .map(({ values: { monitors = [], incidents = [] } }) => {
      if (mayBeStale)
        return `It rests on the incidents of these monitors at that time, whose evidence is not in this file: ${monitors.map(nameOf).join(', ')}.`;
      const names = incidents.map((id, i) => `${nameOf(id)} (${nameOf(monitors[i] ?? '')})`);
      return `It rests on these incidents, whose evidence is not in this file: ${names.join(', ')}.`;
    });
}

function namePrivateVotes({ bundle, records }: Proven): string[] {
  return (bundle.rules ?? []).flatMap(({ envelope }) => {
    const rule = parseRule(payloadOf(envelope, envelope.payloadType)).predicate;
    return records
      .filter(({ predicate }) => predicate.revision === rule.revision)
      .flatMap(({ predicate, ring }) => describePrivateVotes(rule, predicate, ring) ?? [])
      .map((what) => `The logged rule was not followed: ${what}.`);
  });
}

/** A report is worth as much as the weakest of its parts. */
export function reportBasis(
  report: Logged & { readonly tlogProof: string | null; readonly newest: TrustedKeyRing },
  incidents: readonly Basis[],
  stamps: Stamps,
  options: VerifyOptions,
): Basis {
  const witnesses = outsideWitnesses(report, report.tlogProof, report.newest, options);
  const parts = [{ witnesses, ...stamps }, ...incidents];
  const common = (kind: 'witnesses' | 'authorities'): string[] =>
    parts.every((part) => part[kind].length > 0)
      ? [...new Set(parts.flatMap((part) => part[kind]))]
      : [];
  const weakest = incidents.find(({ weakness }) => weakness !== null)?.weakness ?? null;
  return {
    weakness: ringWeakness([report], options) ?? (incidents.length === 0 ? 'unsigned' : weakest),
    voters: mergeVoters(incidents.flatMap(({ voters }) => voters)),
    witnesses: common('witnesses'),
    authorities: common('authorities'),
    hasUnreadStamps: parts.every(({ hasUnreadStamps }) => hasUnreadStamps),
    continuity: [
      ...continuityNotes([report], report.newest),
      ...incidents.flatMap(({ continuity = [] }) => continuity),
    ],
  };
}

/** What an incident would have now. `machines` names the machine of each agent, where that is known. */
export function networkBasis(
  ring: TrustedKeyRing,
  known: {
    readonly authorities: readonly string[];
    readonly machines?: ReadonlyMap<string, string>;
  },
): Basis {
  const keys = ring.trustedKeysOf('agent-vote').filter((key) => !isPush(key));
  const isUnnamed = keys.length === 0 || keys.some(({ kid }) => !ring.vouchesFor(kid));
  return {
    weakness: ringWeakness([{ ring }], {}) ?? (isUnnamed ? 'unnamed' : null),
    voters: mergeVoters(keys.map((key) => voterOf(key, known.machines?.get(key.agent ?? '')))),
    witnesses: outsiders(ring, ring).map(({ key }) => nameOf(key.name)),
    authorities: known.authorities,
    hasUnreadStamps: false,
  };
}

export function stampsFound(has: readonly unknown[] | undefined, by: readonly string[]): Stamps {
  return { authorities: by.map(nameOf), hasUnreadStamps: has !== undefined && by.length === 0 };
}

function ringWeakness(
  signed: readonly Pick<Logged, 'ring'>[],
  { insecureIgnoreWitnesses }: Pick<VerifyOptions, 'insecureIgnoreWitnesses'>,
): Weakness | null {
  if (signed.some(({ ring }) => !ring.isWitnessed)) return 'unvouched';
  return insecureIgnoreWitnesses === true ? 'unchecked' : null;
}

function voterOf({ agent, group }: Pick<RingKey, 'agent' | 'group'>, machine?: string) {
  // `server install` and `up --no-demo` start one agent.
  const isOnServer = isLocalGroup(group) || (agent === 'local-1' && group === 'local');
  const machines = [...(isOnServer ? [ON_SERVER] : []), ...(machine ? [machine] : [])];
  return { agent: agent ?? '', machines };
}

function mergeVoters(voters: Basis['voters']): Basis['voters'] {
  const merged = new Map<string, Set<string>>();
  for (const { agent, machines } of voters) {
    merged.set(agent, new Set([...(merged.get(agent) ?? []), ...machines]));
  }
  return [...merged].map(([agent, machines]) => ({ agent, machines: [...machines] }));
}

const outsiders = ({ policy }: TrustedKeyRing, newest: TrustedKeyRing): PolicyWitness[] =>
  (policy?.witnesses ?? []).filter(({ key }) => newest.find(keyIdOf(key.publicKey)) === undefined);

/** Anyone can have an old checkpoint cosigned, so a witness counts within the delay that a time-stamp may have. */
function outsideWitnesses(
  { ring, predicate }: Logged,
  tlogProof: string | null,
  newest: TrustedKeyRing,
  { verifier, maxStampDelayMs = DEFAULT_DELAY_MS, insecureIgnoreWitnesses }: VerifyOptions,
): string[] {
  const { policy } = ring;
  const witnesses = outsiders(ring, newest);
  const isChecked = ring.isWitnessed && insecureIgnoreWitnesses !== true;
  if (!isChecked || policy === null || tlogProof === null || witnesses.length === 0) return [];
  const checkpoint = readCheckpoint(parseTlogProof(tlogProof).checkpoint);
  const times = cosignedBy(checkpoint, { ...policy, witnesses }, newest, verifier);
  const latestMs = parseTimestamp(predicate.recordedAt) + maxStampDelayMs;
  return witnesses
    .filter(({ name }) => (times.get(name) ?? Infinity) * 1_000 <= latestMs)
    .map(({ key }) => nameOf(key.name));
}

const nameOf = (name: string): string => printable(name).slice(0, 80);
