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
  parseTlogProof,
  verifyBundle,
  type CrossingWitness,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { GapCrossing, LogGap } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { OPENED, RESOLVED } from '../fixture/attempts.ts';
import { CONTINUITY_CASES } from '../fixture/continuity.ts';
import { AGENTS, ROOT, T0, at, signerOf } from '../fixture/network.ts';
import { World, witnessOf } from '../fixture/world.ts';

test.each(CONTINUITY_CASES)('evidence of $what: $refusedBy', ({ make, refusedBy }) => {
  const { root, bytes } = make();
  const { checks } = verifyBundle(bytes, root, { verifier: nodeVerifier });
  expect(checks.find(({ ok }) => !ok)?.code ?? null).toBe(refusedBy);
});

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
}

/** A log that is restored to before an incident, with what the first agent is shown and remembers. */
function restored({ gap: changes, edit, isFollowed = false }: Restore = {}) {
  const world = new World();
  const first = world.checkpoint({ atMs: T0 - 120_000 });
  const kept = parseTlogProof(world.logRule({ atMs: T0 - 60_000 }).tlogProof ?? '').checkpoint;
  const backup = world.leaves;
  world.incident(AGENTS, OPENED, RESOLVED);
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
  world.publish({ ...world.ring.document, gaps: [gap] }, ROOT, { atMs: UNTIL });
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
