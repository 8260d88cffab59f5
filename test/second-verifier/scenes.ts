/** The honest networks and incidents that mutations start from. */
import { enrolAgent, jwkOf, vouchedRing, type Signer } from '@trustmonitor/evidence';
import type { KeyRing, Verdict, Vote } from '@trustmonitor/protocol';
import {
  AGENTS,
  network,
  ROOT,
  signerOf,
  T0,
  type FixtureAgent,
} from '../../packages/evidence/test/fixture/network.ts';
import { ENROLMENT, firstRing, witnessOf } from '../../packages/evidence/test/fixture/world.ts';

const JOINED: FixtureAgent = { ...AGENTS[1]!, agent: 'us-east-2', signer: signerOf('joined') };

export interface Scene {
  readonly first: KeyRing;
  readonly second: KeyRing;
  readonly signer: Signer;
  readonly voters: readonly FixtureAgent[];
}

/** Networks with no log, a log, or a witnessed log; an agent then joins, or is revoked after the incident. */
export const SCENES = [
  { ...firstRing(), policy: { witness: null, f: 0 } },
  firstRing(),
  vouchedRing(firstRing()),
].flatMap((first): Scene[] => {
  const joining = {
    ...JOINED,
    voteKey: jwkOf(JOINED.signer.publicKey),
    witnessKey: jwkOf(witnessOf(JOINED).publicKey),
  };
  const joined = enrolAgent(network(first).ring, joining, { logSize: 1, nowMs: T0 - 3_600_000 });
  const revokedAtLogSize = first.policy.witness === null ? null : 27;
  const keys = first.keys.map((key) =>
    key.kid === AGENTS[0]!.signer.kid ? { ...key, revokedAtLogSize } : key,
  );
  return [
    { first, second: joined, signer: ENROLMENT, voters: AGENTS.with(1, JOINED) },
    { first, second: { ...first, version: 2, keys }, signer: ROOT, voters: AGENTS },
  ];
});

export type Round = readonly [Verdict, ...Vote[]];
const DOWN: Round = ['down', 'down', 'down', 'up'];
const PARTIAL: Round = ['partial', 'down', 'up', 'up'];
const UP: Round = ['up', 'up', 'up', 'abstain'];
export const ROUNDS: readonly Round[] = [
  DOWN,
  DOWN,
  PARTIAL,
  UP,
  ['partial', 'up', 'down', 'up'],
  ['partial', 'up', 'up', 'down'],
  ['unknown', 'down'],
];
export const STORIES: readonly Readonly<Record<string, Round | null>>[] = [
  { open: DOWN },
  { open: DOWN, resolve: UP },
  { open: DOWN, amend: null },
  { open: DOWN, resolve: UP, amend: null },
  { open: DOWN, update: PARTIAL, resolve: UP },
  { open: PARTIAL, update: DOWN },
];
