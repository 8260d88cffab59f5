import {
  MerkleTree,
  consistencyProof,
  encodeBase64,
  encodeHex,
  gapInWords,
  judgeCrossing,
  jwkOf,
  rootFileOf,
  parseCheckpoint,
  parseNote,
  emptyHead,
  vouchedRing,
  verifyBundle,
  type CrossingWitness,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { GapCrossing, KeyRing, LogGap } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { RESOLVED } from '../fixture/attempts.ts';
import { CONTINUITY_CASES } from '../fixture/continuity.ts';
import { AGENTS, ROOT, T0, at, signerOf } from '../fixture/network.ts';
import { World, firstRing, witnessOf } from '../fixture/world.ts';

test.each(CONTINUITY_CASES)('evidence of $what: $refusedBy', ({ make, refusedBy }) => {
  const { root, bytes } = make();
  const { checks } = verifyBundle(bytes, root, { verifier: nodeVerifier });
  expect(checks.find(({ ok }) => !ok)?.code ?? null).toBe(refusedBy);
});

const RING = vouchedRing(firstRing());
const UNTIL = T0 + 3_600_000;
const LOST_RECORD = 'cd'.repeat(32);
const headIn = (note: string) => parseCheckpoint(parseNote(note).text);
const hexHead = (note: string) => ({ size: headIn(note).size, root: encodeHex(headIn(note).root) });
const withoutLine = (note: string, agent: string) =>
  note.replace(new RegExp(`— \\S+/${agent} \\S+\n`), '');

interface Restore {
  readonly gap?: Partial<LogGap>;
  /** Changes the restored log before the gap is declared. */
  readonly edit?: (world: World) => void;
  readonly isFollowed?: boolean;
  readonly firstVersion?: KeyRing;
  /** Of the version that declares the gap. */
  readonly policy?: KeyRing['policy'];
}

/** A log that is restored to before an incident, with what the first agent is shown and remembers. */
function restored({
  gap: changes,
  edit,
  isFollowed = false,
  firstVersion = RING,
  policy = RING.policy,
}: Restore = {}) {
  const world = new World(firstVersion);
  const first = world.checkpoint({ atMs: T0 - 120_000 });
  const grow = (...bytes: number[]) => [
    ...world.leaves,
    ...bytes.map((one) => new Uint8Array(32).fill(one)),
  ];
  world.leaves = grow(1);
  const kept = world.checkpoint({ atMs: T0 - 60_000 });
  const backup = world.leaves;
  world.leaves = grow(2, 3);
  const lost = world.checkpoint(RESOLVED);
  world.leaves = backup;
  edit?.(world);
  const gap: LogGap = {
    kept: hexHead(kept),
    lost: hexHead(lost),
    from: at(T0 - 60_000),
    until: at(UNTIL),
    records: [LOST_RECORD],
    ...changes,
  };
  world.publish({ ...RING, policy, gaps: [gap] }, ROOT, { atMs: UNTIL });
  const { witnesses, logs } = world.ring.policy!;
  const peers = AGENTS.slice(1).map((agent, i) => ({
    name: witnesses[i + 1]!.key.name,
    signer: witnessOf(agent),
    atMs: UNTIL,
  }));
  const tree = new MerkleTree(world.leaves);
  const proven = (note: string) => ({
    note,
    consistency: consistencyProof(world.leaves, headIn(note).size).map((one) => encodeBase64(one)),
  });
  const crossing: GapCrossing = {
    v: 1,
    kind: 'cross',
    target: world.checkpoint({ atMs: UNTIL, tame: isFollowed ? peers : [] }),
    places: [0, world.leaves.length - 1].map((index) => ({
      index,
      path: tree.inclusionProof(index).map((hash) => encodeHex(hash)),
    })),
    anchor: proven(kept),
    kept: proven(kept),
  };
  const witness: CrossingWitness = {
    logKey: logs[0]!,
    ownKey: witnesses[0]!.key,
    tree: headIn(lost),
    cosignedAtMs: RESOLVED.atMs,
    crossedUntilMs: 0,
    records: [{ index: backup.length, digest: LOST_RECORD }],
  };
  const judge = (shown: Partial<GapCrossing> = {}, memory: Partial<CrossingWitness> = {}) =>
    judgeCrossing(
      { ...crossing, ...shown },
      world.envelopes,
      { ...witness, ...memory },
      nodeVerifier,
    );
  return { world, judge, proven, first, kept, crossing, witness };
}

describe('a witness', () => {
  test('crosses a gap that is true by its memory', () => {
    const { world, judge } = restored();
    const { next, gap } = judge();
    expect(next).toEqual({ size: 3, root: new MerkleTree(world.leaves).head() });
    expect(gapInWords(gap)).toMatch(
      /backup of 2 entries when witnesses had seen 4: .* 1 incident record$/,
    );
  });

  test.each<[string, Restore, RegExp]>([
    ['leaves out an incident record that it keeps', { gap: { records: [] } }, /leaves out/],
    ['begins too late', { gap: { from: at(T0 + 600_000) } }, /began before/],
    ['ends too early', { gap: { until: at(T0 - 60_000) } }, /has cosigned since/],
    ['names a smaller loss', { gap: { lost: { size: 3, root: LOST_RECORD } } }, /tree of 4/],
    ['names another tree', { gap: { lost: { size: 4, root: LOST_RECORD } } }, /tree of 4/],
    [
      'names another backup',
      { gap: { kept: { size: 3, root: LOST_RECORD } } },
      /another checkpoint/,
    ],
    [
      'hides a change to the backup',
      { edit: (world) => (world.leaves = world.leaves.with(1, new Uint8Array(32))) },
      /does not begin with/,
    ],
  ])('refuses a gap that %s', (_what, restore, reason) => {
    expect(() => restored(restore).judge()).toThrow(reason);
  });

  test('refuses a gap that another root signed', () => {
    const { world, crossing, witness } = restored();
    const forged = [world.envelopes[0]!, { ...world.envelopes[1]! }];
    forged[1]!.signatures = world.signNext(world.ring.document, signerOf('thief')).signatures;
    expect(() => judgeCrossing(crossing, forged, witness, nodeVerifier)).toThrow(/key/);
  });

  test('refuses key rings that do not begin at leaf 0', () => {
    const { judge, crossing } = restored();
    expect(() => judge({ places: crossing.places.toReversed() })).toThrow(/first leaf/);
  });

  test('refuses key rings that are not each at their place, or declare no gap', () => {
    const { world, judge, crossing, witness } = restored();
    const { places } = crossing;
    expect(() => judge({ places: [...places, places[1]!] })).toThrow(/first leaf/);
    expect(() => judge({ places: places.with(1, { index: 1, path: [] }) })).toThrow(/2 is not in/);
    const shown = { ...crossing, places: places.slice(0, 1) };
    expect(() => judgeCrossing(shown, world.envelopes.slice(0, 1), witness, nodeVerifier)).toThrow(
      /no missing entries/,
    );
  });

  test('refuses key rings that are logged out of order', () => {
    const { world, judge, proven, kept } = restored({
      edit: (one) => one.publish(RING, ROOT, { atMs: UNTIL }),
    });
    world.log(world.envelopes[1]!);
    const target = world.checkpoint({ atMs: UNTIL });
    const places = world.envelopes.map((ring) => world.placeOf(ring, target));
    expect(() => judge({ target, places, anchor: proven(kept) })).toThrow(/3 is not in/);
  });

  test('needs the very checkpoint that the gap names, and no cosignature on it but its own', () => {
    const { judge, proven, kept } = restored();
    expect(() => judge({ kept: null })).toThrow(/is not shown/);
    for (const change of [{ size: 1 }, { root: LOST_RECORD }]) {
      expect(restored({ gap: { kept: { ...hexHead(kept), ...change } } }).judge).toThrow(
        /another checkpoint/,
      );
    }
    const own = withoutLine(withoutLine(kept, AGENTS[1]!.agent), AGENTS[2]!.agent);
    expect(judge({ kept: proven(own) }).next.size).toBe(3);
  });

  test('takes neither an empty tree nor another log for the beginning', () => {
    const { judge, proven, kept } = restored();
    const empty = kept.replace(/\n2\n.*/, `\n0\n${encodeBase64(emptyHead())}`);
    expect(() => judge({ anchor: { note: empty, consistency: [] } })).toThrow(/does not begin/);
    expect(() => judge({ anchor: proven(`other.${kept}`) })).toThrow(/does not begin/);
  });

  test.each<[string, Restore, Partial<CrossingWitness>]>([
    ['its clock is two minutes ahead', {}, { cosignedAtMs: UNTIL + 120_000 }],
    ['its clock is two minutes behind', { gap: { from: at(T0 + 60_000) } }, {}],
    ['it joined long before the backup', {}, { start: { root: rootFileOf(RING), atMs: 0 } }],
    [
      'it keeps records from before the backup',
      {},
      { records: [{ index: 1, digest: 'ef'.repeat(32) }] },
    ],
    ['it saw less than was lost', {}, { tree: { size: 3, root: emptyHead() } }],
    [
      'it remembers no tree',
      { gap: { lost: { size: 0, root: LOST_RECORD } } },
      { tree: { size: 0, root: emptyHead() } },
    ],
    [
      'the key ring of the backup names no log',
      { firstVersion: { ...firstRing(), policy: { witness: null, f: 0 } } },
      {},
    ],
  ])('crosses a true gap although %s', (_, restore, memory) => {
    expect(restored(restore).judge({}, memory).next.size).toBe(3);
  });

  test('follows no quorum that only the key ring of the gap defines', () => {
    const policy = { witness: RING.policy.witness!.replace('agents 2', 'agents 1'), f: 0 };
    const { judge, crossing } = restored({ gap: { records: [] }, isFollowed: true, policy });
    expect(() => judge({ target: withoutLine(crossing.target, AGENTS[1]!.agent) })).toThrow(
      /leaves out/,
    );
  });

  test('follows no quorum of a policy that does not name it', () => {
    const keys = RING.keys.filter(({ agent }) => agent !== AGENTS[0]!.agent);
    const firstVersion = vouchedRing({ ...RING, keys }, { before: RING, others: [] });
    expect(restored({ gap: { records: [] }, isFollowed: true, firstVersion }).judge).toThrow(
      /leaves out/,
    );
  });

  test('crosses each gap once', () => {
    expect(() => restored().judge({}, { crossedUntilMs: UNTIL })).toThrow(/has cosigned since/);
  });

  test('that missed the checkpoint of the backup needs a quorum on it', () => {
    const { judge, proven, first, kept } = restored();
    const missed = withoutLine(kept, AGENTS[0]!.agent);
    expect(() => judge({ anchor: proven(missed) })).toThrow(/did not cosign/);
    expect(judge({ anchor: proven(first), kept: proven(missed) }).next.size).toBe(3);
    const alone = proven(withoutLine(missed, AGENTS[1]!.agent));
    expect(() => judge({ anchor: proven(first), kept: alone })).toThrow(/is not witnessed/);
  });

  test('that joined after the backup crosses, by its root, a gap that covers all that it saw', () => {
    const { world, judge, proven, kept } = restored();
    const shown = { anchor: proven(withoutLine(kept, AGENTS[0]!.agent)) };
    const start = { root: rootFileOf(world.ring.document), atMs: T0 };
    expect(judge(shown, { start }).next.size).toBe(3);
    expect(() => judge(shown, { start: { ...start, atMs: T0 - 600_000 } })).toThrow(/began before/);
    const records = [{ index: 0, digest: 'ef'.repeat(32) }];
    expect(() => judge(shown, { start, records })).toThrow(/leaves out/);
    const root = { ...start.root, keys: [jwkOf(signerOf('other').publicKey)] };
    expect(() => judge(shown, { start: { ...start, root } })).toThrow(/root keys of the pinned/);
  });

  test('that was away, and knows more than the gap names, follows a quorum', () => {
    const { judge } = restored({ gap: { records: [] }, isFollowed: true });
    expect(judge({ kept: null }).next.size).toBe(3);
  });
});
