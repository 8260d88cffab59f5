/** The reader decides how strictly a file is checked: nothing that its writer chooses leads back to weaker rules. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { RootFile, Envelope } from '@trustmonitor/protocol';
import {
  digestOf,
  isFingerprintOf,
  readProof,
  rootFingerprint,
  rootNamedBy,
  signKeyRing,
  strictRootFile,
  vouchedRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { ATTEMPTS, play } from '../fixture/attempts.ts';
import { verifyAny } from '../fixture/failed.ts';
import {
  HOUR_MS,
  OPENED,
  RESOLVED,
  forked,
  honest,
  inFormat,
  joinedWorld,
  parsed,
  reissued,
  underFirstRing,
  vouch,
  type Kind,
  type Network,
} from '../fixture/history.ts';
import { AGENTS, ROOT, T0 } from '../fixture/network.ts';
import { World, firstRing } from '../fixture/world.ts';

const RUNS = isLongRun ? 1_000 : 15;
const CASES = (['new', 'existing'] as const).flatMap((network) =>
  (['bundle', 'report'] as const).map((kind): [Network, Kind] => [network, kind]),
);

interface File {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly root: RootFile;
  readonly options?: object | undefined;
}

const verify = ({ bytes, root, options }: Omit<File, 'name'>) => verifyAny(bytes, root, options);
const refusal = (file: Omit<File, 'name'>) => verify(file).checks.find(({ ok }) => !ok)?.code;

const byFingerprint = ({ bytes, root }: Omit<File, 'name'>, ...offered: RootFile[]) =>
  readProof(bytes, { known: rootFingerprint(root), offered }, { verifier: nodeVerifier });

/** Every file of one network and kind, made once. */
function filesOf(network: Network, kind: Kind) {
  const later = joinedWorld(network);
  const saved = honest(later, kind);
  const laterRoot = vouch(later, T0 + HOUR_MS);
  const earlier = joinedWorld(network);
  const root = vouch(earlier, T0 - HOUR_MS);
  const named = (name: string, bytes: Uint8Array, of = root): File => ({
    name: `${network} ${kind}: ${name}`,
    bytes,
    root: of,
  });
  return {
    lenient: later.root,
    saved: named('saved before', saved, laterRoot),
    older: named('issued again', reissued(later, saved), laterRoot),
    forks: [1, 2, 3, 4, 5].map((at) => named(`fork ${at}`, forked(earlier, at, kind))),
    // Its root file accepts what real witnesses saw before an hour after the incident.
    laterForks: [1, 2, 3, 4].map((at) => named(`later ${at}`, forked(later, at, kind), laterRoot)),
    current: named('current', honest(earlier, kind)),
  };
}

const made = new Map<string, ReturnType<typeof filesOf>>();
function files(network: Network, kind: Kind) {
  const name = `${network} ${kind}`;
  if (!made.has(name)) made.set(name, filesOf(network, kind));
  return made.get(name)!;
}

describe.each(CASES)('a strict reader of a %s network, given a %s', (network, kind) => {
  it('accepts what was made under the strict rules', () => {
    const { passed, grade } = verify(files(network, kind).current);
    expect(passed).toBe(true);
    expect(grade?.level).toBe(kind === 'bundle' ? 2 : 1);
    expect(grade?.notes.join()).not.toContain('older');
  });

  it('refuses a fork from every key ring', () => {
    const { forks, laterForks } = files(network, kind);
    // A fork from version 4 has a version 5, which the pin refuses by its digest.
    const fourth = network === 'new' ? 'keyring.strict' : 'keyring.chain';
    const strict = [...Array<string>(3).fill('keyring.strict'), fourth];
    expect(forks.map(refusal)).toEqual([...strict, 'keyring.witnessed']);
    expect(laterForks.map(refusal)).toEqual(strict);
  });

  it('refuses the forks by its fingerprint too, whichever root file comes with them', () => {
    const { forks, lenient } = files(network, kind);
    for (const fork of forks) {
      const rings = parsed(fork.bytes).keyrings;
      const digest = digestOf(Buffer.from((rings.at(-1) as Envelope).payload, 'base64'));
      const waiving = { ...lenient, keyring: { version: rings.length, digest } };
      expect(byFingerprint(fork, waiving, lenient)).toMatchObject({
        report: { passed: false },
        answer: null,
      });
      expect(byFingerprint(fork, waiving, fork.root).report.checks).toEqual(verify(fork).checks);
    }
  });

  it('needs the root file beside its fingerprint only if that file has a date', () => {
    const { current } = files(network, kind);
    const { report, key } = byFingerprint(current);
    expect(report.passed).toBe(network === 'new');
    expect(key?.text.includes('ask the sender for root.json')).toBe(network === 'existing');
    expect(byFingerprint(current, current.root).report.passed).toBe(true);
  });

  it('accepts older evidence that is issued again, under a label', () => {
    const { checks, grade } = verify(files(network, kind).older);
    expect(checks.at(-1)).toEqual({
      code: 'keyring.strict',
      ok: true,
      detail: 'older evidence: it was logged before key ring version 5',
    });
    expect(grade?.level).toBe(1);
    expect(grade?.notes[0]).toMatch(/^This is older evidence/);
  });
});

describe.each(['bundle', 'report'] as const)('an existing network and its %s', (kind) => {
  it('has forks that the earlier root file accepts: the pin is what refuses them', () => {
    const { forks, lenient } = files('existing', kind);
    for (const fork of forks.slice(0, 4))
      expect(refusal({ ...fork, root: lenient })).toBeUndefined();
  });

  it('keeps the files that readers saved before it went over', () => {
    const { saved, older, lenient } = files('existing', kind);
    expect(verify(saved).grade?.notes[0]).toMatch(/^This is older evidence/);
    expect(refusal({ ...older, root: lenient })).toBeUndefined();
  });

  it('treats a pin of 0.2.0 as a minimum', () => {
    const { saved, older, forks } = files('existing', kind);
    const pinOnly = ({ bytes, root }: File) => ({
      bytes,
      root: { ...files('existing', kind).lenient, keyring: root.keyring! },
    });
    expect([saved, forks[0]!].map(pinOnly).map(refusal)).toEqual([
      'keyring.strict',
      'keyring.strict',
    ]);
    expect(refusal(pinOnly(older))).toBeUndefined();
    expect(byFingerprint(pinOnly(older)).report.passed).toBe(true);
  });
});

describe('older evidence', () => {
  it('does not count under the real first key ring, which no witness dates', () => {
    const world = joinedWorld('existing');
    const root = vouch(world, T0 + HOUR_MS);
    const bytes = underFirstRing(world);
    expect(refusal({ bytes, root: world.root })).toBeUndefined();
    expect(refusal({ bytes, root })).toBe('keyring.strict');
  });

  it('does not count if real witnesses saw it only after the network went over', () => {
    const world = joinedWorld('existing');
    const root = vouch(world, T0 + HOUR_MS);
    const late = { atMs: T0 + 2 * HOUR_MS };
    const bytes = world.forkAt(4, { keepsLog: true }).incident(AGENTS, late, late);
    expect(refusal({ bytes, root: world.root })).toBeUndefined();
    expect(refusal({ bytes, root })).toBe('keyring.strict');
  });

  it('does not count if only witnesses that have left date it', () => {
    const world = joinedWorld('existing');
    const { ring } = world.ring;
    const keys = ring.keys.map((key) =>
      key.agent === AGENTS[0]!.agent ? { ...key, revokedAtLogSize: 4 } : key,
    );
    world.publish(vouchedRing({ ...ring, keys }, { before: ring }), ROOT, OPENED);
    const { before } = strictRootFile(world.root, world.ring, T0);
    expect(before?.keyrings).toEqual([3, 4].map((version) => world.ring.at(version)?.digest));
  });

  it('is not issued by a new network before its root vouches', () => {
    const world = joinedWorld('new');
    const { checks } = verify({
      bytes: world.incident(AGENTS, OPENED, RESOLVED),
      root: world.root,
    });
    expect(checks.at(-1)).toMatchObject({ code: 'keyring.strict', ok: false });
    expect(checks.at(-1)?.detail).toContain('keys vouch');
  });
});

describe('a fingerprint', () => {
  const world = joinedWorld('existing');
  const strict = vouch(world, T0);

  it('of a strict root file accepts no weaker one', () => {
    const given = rootFingerprint(strict);
    expect(rootNamedBy(given, strict)).toEqual(strict);
    expect(isFingerprintOf(given, world.root)).toBe(false);
    const wider = { ...strict, before: { ...strict.before!, time: '2036-01-01T00:00:00.000Z' } };
    expect(isFingerprintOf(given, wider)).toBe(false);
  });

  it("of the keys alone goes on working, and takes no pin from the network's own site", () => {
    expect(rootNamedBy(rootFingerprint(world.root), strict)).toEqual(world.root);
  });
});

describe("the reader's clock", () => {
  it.each(['bundle', 'report'] as const)('refuses a %s of its future', (kind) => {
    const { current } = files('new', kind);
    const at = (nowMs: number) => refusal({ ...current, options: { nowMs } });
    expect([T0 - 150 * 24 * HOUR_MS, T0 - 600_000, T0, T0 + HOUR_MS].map(at)).toEqual([
      'time.future',
      'time.future',
      undefined,
      undefined,
    ]);
  });
});

it('a witness policy ends with a line feed', () => {
  const ring = firstRing();
  const policy = { ...ring.policy, witness: ring.policy.witness!.trimEnd() };
  expect(() => signKeyRing(ring, [ROOT])).not.toThrow();
  expect(() => signKeyRing({ ...ring, policy }, [ROOT])).toThrow('last line feed');
});

interface Weakening {
  readonly without: readonly string[];
  readonly emptied: readonly (readonly [string, unknown])[];
  readonly fewerRings: number;
}

describe('leaving something out, or writing it the old way', () => {
  const OPTIONAL = ['keyringProofs', 'older', 'openProof', 'rules', 'timestamps', 'maintenance'];
  const EMPTY = { tlogProof: null, places: [], seenNotes: [] };
  const weakening = fc.record({
    without: fc.subarray(OPTIONAL),
    emptied: fc.oneof(fc.constant([]), fc.constant([]), fc.subarray(Object.entries(EMPTY))),
    fewerRings: fc.oneof(fc.constant(0), fc.nat(8)),
  });

  /** The file in each of the five formats. */
  function weakened(file: File, how: Weakening) {
    const whole = parsed(file.bytes);
    const rings = Math.max(1, whole.keyrings.length - how.fewerRings);
    const fields = Object.entries({
      ...whole,
      keyrings: whole.keyrings.slice(0, rings),
      keyringProofs: whole.keyringProofs?.slice(0, rings),
      ...Object.fromEntries(how.emptied.filter(([name]) => name in whole)),
    });
    const kept = Object.fromEntries(fields.filter(([name]) => !how.without.includes(name)));
    return [1, 2, 3, 4, 5].map((format) =>
      verify({ ...file, bytes: inFormat(kept as never, format) }),
    );
  }

  it('never turns a refusal into a pass', async () => {
    const attempts = ATTEMPTS.filter(
      ({ refusedBy, isHonestWithout }) => refusedBy && !isHonestWithout,
    );
    const refused: File[] = [
      ...CASES.flatMap((one) => [...files(...one).forks, ...files(...one).laterForks]),
      ...attempts.map((one) => ({ ...play(one), name: one.tries, options: one.options })),
    ];
    const holds = (file: File, how: Weakening) => {
      expect(
        weakened(file, how).filter(({ passed }) => passed),
        file.name,
      ).toEqual([]);
    };
    for (const file of refused) holds(file, { without: ['rules'], emptied: [], fewerRings: 0 });
    await fc.assert(
      fc.property(fc.nat(refused.length - 1), weakening, (at, how) => {
        holds(refused[at]!, how);
      }),
      { numRuns: RUNS },
    );
  });

  it('never raises the grade', async () => {
    const vouched = new World();
    const accepted: File[] = [
      ...CASES.flatMap((one) => [files(...one).current, files(...one).older]),
      { name: 'of 0.2.0', bytes: honest(vouched, 'bundle'), root: vouched.root },
    ];
    const levels = accepted.map((file) => verify(file).grade!.level);
    await fc.assert(
      fc.property(fc.nat(accepted.length - 1), weakening, (at, how) => {
        const found = weakened(accepted[at]!, how).map(({ grade }) => grade?.level ?? 0);
        expect(Math.max(...found), accepted[at]!.name).toBeLessThanOrEqual(levels[at]!);
      }),
      { numRuns: RUNS },
    );
  });
});
