/** Where and when key rings, records and rules must be in the log. */
import { describe, expect, it } from 'vitest';
import type { Envelope, KeyRole } from '@trustmonitor/protocol';
import {
  asOfFile,
  noteKeyOf,
  openRule,
  revokeAgent,
  sourceOfAsOf,
  vouchedRing,
  wasVacuous,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { verifyAny } from '../fixture/failed.ts';
import { HOUR_MS, OPENED, RESOLVED, honest, parsed } from '../fixture/history.ts';
import { POLICY, signSteps, story } from '../fixture/incident.ts';
import { Outage, WORLDS, amendment } from '../fixture/long-outage.ts';
import { AGENTS, ROOT, T0, at, network, signerOf, REPORT, ringKey } from '../fixture/network.ts';
import {
  IGNORING_WITNESSES,
  OTHER_DIGEST,
  PASSES,
  edit,
  judge,
  makeGap,
  restate,
  revoke,
} from '../fixture/variants.ts';
import { ENROLMENT, World, firstRing } from '../fixture/world.ts';

const BEFORE = { atMs: T0 - 60_000 };
/** When the fixture's report is signed. */
const SIGNED = { atMs: T0 + 301_000 };
const REQUIRING_RULE = { requireRule: true };

describe('the proofs of key rings', () => {
  const world = new World();
  world.publish(world.ring.document, ROOT, BEFORE);
  const bytes = world.report(SIGNED);
  const [, proof] = world.proofs;

  it.each([
    ['one too many', [null, proof, null], 'proofs of 3'],
    ['one of the first version', [proof, proof], 'unexpected inclusion proof'],
    ['none of the second', [null, null], 'have not cosigned'],
    ['that of another leaf', [null, parsed(bytes).tlogProof], 'is not leaf'],
  ])('are refused with %s', (_, keyringProofs, why) => {
    expect(
      judge(
        world,
        edit(bytes, () => ({ keyringProofs })),
      ),
    ).toMatch(new RegExp(`^keyring.witnessed.*${why}`));
  });
});

it.each([
  ['without a gap', {}, 'is set aside from leaf 2'],
  ['with a gap that lost its first entry', { gaps: [makeGap(2, 2)] }, PASSES],
  ['with a later gap', { gaps: [makeGap(3, 4)] }, 'is set aside from leaf 2'],
  ['with an earlier gap', { gaps: [makeGap(1, 1)] }, 'is set aside from leaf 2'],
])('a key ring at leaf 3 sets a key aside from leaf 2, %s', (_, gaps, outcome) => {
  const world = new World();
  world.leaves.push(new Uint8Array(32), new Uint8Array(32));
  world.publish(
    revokeAgent(world.ring, 'us-east-1', { logSize: 2, nowMs: BEFORE.atMs }),
    ENROLMENT,
    BEFORE,
  );
  world.publish({ ...world.ring.document, ...gaps }, ROOT, BEFORE);
  expect(judge(world, world.report(SIGNED))).toContain(outcome);
});

it.each<[KeyRole, number, string]>([
  ['coordinator-report', 1, 'keyring.revocation'],
  ['coordinator-report', 2, PASSES],
  ['agent-witness', 1, 'witness.policy'],
  ['agent-witness', 2, PASSES],
])('a report at leaf 1, with %s keys revoked at size %i: %s', (role, size, outcome) => {
  const world = new World(revoke(firstRing(), role, size));
  expect(judge(world, world.report(SIGNED))).toContain(outcome);
});

it('a reader who ignores witnesses needs none for key rings, rules, openings and reports', () => {
  const key = noteKeyOf('witness.example', 'cosignature', signerOf('outsider').publicKey);
  const world = new World(vouchedRing(firstRing(), { others: [{ name: 'other', key }] }));
  world.witnesses = [];
  world.publish(world.ring.document, ROOT, BEFORE);
  const bytes = edit(honest(world, 'bundle'), () => ({ openProof: 'unread' }));
  expect(judge(world, bytes, IGNORING_WITNESSES)).toBe(PASSES);
  const { passed, checks } = verifyAny(world.report(SIGNED), world.root, IGNORING_WITNESSES);
  expect(passed).toBe(true);
  expect(checks.filter(wasVacuous).map(({ code }) => code)).toEqual(
    expect.arrayContaining([
      'keyring.witnessed',
      'report.incidents',
      'report.maintenance',
      'witness.policy',
    ]),
  );
});

it('a report may be seen two minutes before or after its time, and is then as of its checkpoint', () => {
  for (const skewMs of [-120_000, 120_000]) {
    const world = new World();
    world.publish(world.ring.document, ROOT, BEFORE);
    const { asOf } = verifyAny(world.report({ atMs: SIGNED.atMs + skewMs }), world.root);
    expect(sourceOfAsOf(asOf!)).toBe('checkpoint 3');
  }
});

it('nothing is dated by a log without witnesses', () => {
  const ring = firstRing();
  const world = new World({
    ...ring,
    policy: { witness: ring.policy.witness!.replace(/^quorum .*/m, 'quorum none'), f: 0 },
  });
  world.witnesses = [];
  const bytes = honest(world, 'bundle');
  expect(sourceOfAsOf(verifyAny(bytes, world.root).asOf!)).toBe('when it was signed');
  expect(judge(world, bytes, REQUIRING_RULE)).toMatch(/^record.rule/);
});

it.each([1, 2])(
  'nothing is dated under key ring %i of a network with one, and no log',
  (version) => {
    const predicate = { recordedAt: at(SIGNED.atMs), keyring: { version, digest: OTHER_DIGEST } };
    const file = parsed(new World().report(SIGNED));
    expect(
      asOfFile(file, predicate, network().ring, { verifier: nodeVerifier }).checkpoint,
    ).toBeNull();
  },
);

describe('the records of an incident', () => {
  const steps = story(new World());
  const [first, last] = signSteps(steps) as [Envelope, Envelope];

  it('are logged in the order of their chain', () => {
    const world = new World();
    const bytes = world.record(steps, OPENED, RESOLVED);
    world.log(first);
    const note = world.checkpoint(RESOLVED);
    const proofs = {
      tlogProof: world.prove(world.indexOf(last), note, world.ring),
      places: [world.placeOf(first, note)],
    };
    expect(
      judge(
        world,
        edit(bytes, () => proofs),
      ),
    ).toMatch(/^log.places.*order/);
  });

  it('are dated by the entry that gives their place', () => {
    const world = new World();
    world.log(first);
    const openProof = world.prove(1, world.checkpoint(OPENED), world.ring);
    expect(
      judge(
        world,
        edit(world.record(steps, OPENED, RESOLVED), () => ({ openProof })),
      ),
    ).toMatch(/^time.opened.*twice/);
  });

  it('are in the log that the key ring names', () => {
    const world = new World();
    const bytes = edit(world.record(steps, OPENED, RESOLVED), ({ tlogProof }) => ({
      tlogProof: tlogProof!.replace('acme/log', 'rival/log'),
    }));
    expect(judge(world, bytes)).toMatch(/^log.signature.*names no log/);
  });

  it('have no second proof of the opening while it is the only one', () => {
    const world = new World();
    const bytes = world.record(steps.slice(0, 1), OPENED, OPENED);
    expect(judge(world, bytes)).toMatch(/^time.opened.*openProof/);
    expect(
      judge(
        world,
        edit(bytes, () => ({ openProof: undefined })),
      ),
    ).toBe(PASSES);
  });

  it('have none before the root vouches', () => {
    const world = new World(firstRing());
    const bytes = edit(world.incident(AGENTS, OPENED, RESOLVED), ({ tlogProof }) => ({
      openProof: tlogProof,
    }));
    expect(judge(world, bytes)).toMatch(/^bundle.format/);
    expect(
      judge(
        world,
        edit(bytes, () => ({ keyringProofs: [null] })),
      ),
    ).toMatch(/^time.opened.*unexpected/);
  });

  it.each([
    [0, PASSES],
    [1_000, 'time.opened'],
  ])('end with one that is seen 72 h and %i ms later: %s', (moreMs, outcome) => {
    const world = new World();
    const dated = steps.with(1, restate(steps[1]!, { recordedAt: at(RESOLVED.atMs) }));
    expect(
      judge(world, world.record(dated, OPENED, { atMs: RESOLVED.atMs + 72 * HOUR_MS + moreMs })),
    ).toContain(outcome);
  });
});

describe('a logged rule', () => {
  it('applies to the records of its revision, and is in the file once', () => {
    const world = new World();
    const second = { revision: 2, policy: { ...POLICY, confirmRounds: 3 } };
    const rule = world.logRule({ atMs: T0 + 120_000 });
    world.logRule(BEFORE, second);
    const [open, resolve] = story(world);
    const bytes = world.record([open!, restate(resolve!, second)], OPENED, RESOLVED);
    expect(judge(world, bytes, REQUIRING_RULE)).toBe(PASSES);
    expect(
      judge(
        world,
        edit(bytes, () => ({ rules: [rule, rule] })),
      ),
    ).toMatch(/^record.rule.*out of order/);
  });

  it('is not needed for an amendment', () => {
    const world = WORLDS[5]();
    const open = new Outage(world).open();
    const paused = restate(amendment(open, RESOLVED.atMs), { revision: 2 });
    expect(judge(world, world.record([open, paused], OPENED, RESOLVED), REQUIRING_RULE)).toBe(
      PASSES,
    );
  });

  it('is checked before the root vouches too, if it is there or required', () => {
    const world = new World(firstRing());
    expect(judge(world, world.incident(AGENTS, OPENED, RESOLVED), REQUIRING_RULE)).toMatch(
      /^record.rule/,
    );
    world.logRule(BEFORE, { policy: { ...POLICY, quorum: 'all' } });
    expect(judge(world, world.incident(AGENTS, OPENED, RESOLVED))).toMatch(
      /^record.rule.*another rule/,
    );
  });

  it.each([
    [null, 'signature.invalid'],
    ['x', 'message.malformed'],
  ])('is refused alone with the proof %s: %s', (tlogProof, code) => {
    const world = new World();
    const rule = { ...world.logRule(BEFORE), tlogProof };
    expect(() => openRule(rule, world.ring, nodeVerifier)).toThrow(
      expect.objectContaining({ code }),
    );
  });
});

describe('time-stamps', () => {
  const world = new World();
  world.authorities = [() => Uint8Array.of(1)];
  const bytes = world.incident(AGENTS, OPENED, RESOLVED);
  const [first, last] = parsed(bytes).timestamps!;
  const report = world.report(SIGNED);
  const stampedAt = (timeMs: number) => ({ authorities: () => ({ timeMs, authority: 'TSA' }) });

  it.each([
    ['two minutes before the last record', T0 + 70_500 - 120_000, -1],
    ['two hours after the first', T0 + 10_500 + 2 * HOUR_MS, 1],
  ])('count up to %s', (_, limitMs, beyondMs) => {
    expect(judge(world, bytes, stampedAt(limitMs))).toBe(PASSES);
    expect(judge(world, bytes, stampedAt(limitMs + beyondMs))).toMatch(
      /^time.authority.*not within/,
    );
  });

  it('are needed for both ends and for a report, once an authority is pinned', () => {
    for (const file of [edit(bytes, () => ({ timestamps: [last] })), report])
      expect(judge(world, file, stampedAt(SIGNED.atMs))).toMatch(/^time.authority: no pinned/);
  });

  it('must cover a document of the file, even if none is pinned', () => {
    expect(
      judge(
        world,
        edit(bytes, () => ({ timestamps: [{ ...first, index: 0 }] })),
      ),
    ).toMatch(/^time.authority.*not leaf/);
    expect(
      judge(
        world,
        edit(report, () => ({ timestamps: [first] })),
      ),
    ).toMatch(/^time.authority: unexpected/);
  });
});

it('without a log, a rule counts only if its key ring does not mark its key as revoked', () => {
  const open = (revokedAtLogSize: number | null) => {
    const { ring } = network({
      keys: [{ ...ringKey(REPORT, 'coordinator-report'), revokedAtLogSize }],
    });
    const { envelope } = new World().logRule(BEFORE, {
      keyring: { version: 1, digest: ring.digest },
    });
    return openRule({ envelope, tlogProof: null }, ring, nodeVerifier);
  };
  expect(open(null).existedByMs).toBeNull();
  expect(() => open(0)).toThrow(`key ${REPORT.kid} is revoked`);
});
