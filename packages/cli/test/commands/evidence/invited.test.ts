/** What the root signs for an invitation, whatever the coordinator claims. */
import { jwkOf, revokeAgent, enrolAgent } from '@trustmonitor/evidence';
import { expect, onTestFinished, test, vi } from 'vitest';
import { GHOSTS, OPENED, enrol } from '../../../../evidence/test/fixture/history.ts';
import { ROOT, T0, signerOf } from '../../../../evidence/test/fixture/network.ts';
import { ENROLMENT, World } from '../../../../evidence/test/fixture/world.ts';
import {
  findObstacle,
  isSettled,
  planVersion,
} from '../../../src/commands/evidence/keys/invited/plan.ts';
import { SignerMemory } from '../../../src/commands/evidence/keys/invited/memory.ts';
import { heldRootFindings } from '../../../src/commands/server/doctor/held-root.ts';
import { Invitations } from '../../../src/commands/evidence/keys/invited/invitations.ts';
import { serve } from '../../../src/commands/evidence/keys/invited/signer.ts';
import { terminalOn } from '../../../../cli-base/src/output/terminal.ts';
import { readSettings } from '../../../../cli-base/src/settings.ts';
import { CapturedStream, scratchFolder } from '../../support/harness.ts';

const NEW = { agent: 'sa-1', region: 'sa', group: 'sa', signer: signerOf('sa') };
const JOIN = { ...NEW, id: '00000000', voteKey: null, witnessKey: null };
const makeKey = (name: string) => jwkOf(signerOf(name).publicKey);

function addRegion(): World {
  const world = new World();
  const { document } = world.ring;
  const regions = [...document.delegation!.regions, { region: 'sa', group: 'sa', operator: null }];
  world.publish({ ...document, delegation: { ...document.delegation!, regions } }, ROOT, OPENED);
  return world;
}

test('one voter and its witness key, and then nothing more', () => {
  const world = addRegion();
  expect(planVersion(world.ring, [{ ...JOIN, witnessKey: makeKey('early') }], T0)).toBeNull();
  for (const role of ['voteKey', 'witnessKey']) {
    expect(isSettled(world.ring, JOIN)).toBe(false);
    world.publish(planVersion(world.ring, [{ ...JOIN, [role]: makeKey(role) }], T0)!, ROOT, OPENED);
    for (const agent of ['sa-1', 'sa-2'])
      expect(planVersion(world.ring, [{ ...JOIN, agent, [role]: makeKey('more') }], T0)).toBeNull();
  }
  expect(isSettled(world.ring, JOIN)).toBe(true);
});

test('no key that replaces an agent of another region', () => {
  const join = { ...JOIN, agent: 'eu-central-1', voteKey: makeKey('vote') };
  expect(planVersion(addRegion().ring, [join], T0)).toBeNull();
});

const revoke = (world: World) =>
  world.publish(
    revokeAgent(world.ring, 'eu-central-1', { logSize: 1, nowMs: T0 }),
    ENROLMENT,
    OPENED,
  );

test.each<[string, (world: World) => void]>([
  ['vouch for ghost-eu-central', (world) => enrol(world, GHOSTS.slice(0, 1), OPENED)],
  [
    'vouch for sa-1, sa-2',
    (world) => enrol(world, [{ ...NEW, agent: 'sa-2', signer: signerOf('2') }], OPENED),
  ],
  ['confirm a revocation', revoke],
])(
  'an agent that the coordinator has enrolled meanwhile, unless that would also %s',
  (what, change) => {
    const world = addRegion();
    enrol(world, [NEW], OPENED);
    expect(planVersion(world.ring, [JOIN], T0)).toEqual(world.ring.document);
    expect(findObstacle(world.ring, [JOIN])).toBeNull();
    change(world);
    expect(findObstacle(world.ring, [JOIN])).toBe(`it would also ${what}`);
  },
);

test('no witness key that the coordinator has given to an earlier voter', () => {
  const world = addRegion();
  world.publish(
    planVersion(world.ring, [{ ...JOIN, voteKey: makeKey('vote') }], T0)!,
    ROOT,
    OPENED,
  );
  const madeUp = { ...JOIN, witnessKey: makeKey('made up') };
  world.publish(enrolAgent(world.ring, madeUp, { logSize: 0, nowMs: T0 }), ENROLMENT, OPENED);
  const elsewhere = [{ ...JOIN, region: 'office' }];
  expect(findObstacle(world.ring, elsewhere)).toBe('it would also vouch for sa-1');
  expect(planVersion(world.ring, elsewhere, T0)).toBeNull();
});

test('nothing on a key ring that has gone back, and no second key for one invitation', () => {
  const world = addRegion();
  const { ring } = world;
  const invitations = [{ ...JOIN, after: ring.digest }];
  const withKey = (name: string) => planVersion(ring, [{ ...JOIN, voteKey: makeKey(name) }], T0)!;
  const memory = new SignerMemory();
  expect(memory.admit(ring.at(1)!, withKey('one'), invitations)).toContain('earlier key ring');
  expect(
    ['one', 'one', 'two'].map((name) => memory.admit(ring, withKey(name), invitations)),
  ).toEqual([null, null, 'it has signed for another key in sa']);
  world.publish(withKey('one'), ROOT, OPENED);
  expect(memory.admit(world.ring, world.ring.document, invitations)).toBeNull();
  expect(memory.admit(ring, withKey('one'), invitations)).toContain('earlier key ring');
});

test('an invitation is served only while a process holds the root key', async () => {
  const paths = { root: await scratchFolder() };
  const invitations = new Invitations(paths);
  await invitations.add({ ...JOIN, after: '0'.repeat(64), untilMs: Date.now() + 3_600_000 });
  expect(await invitations.isServed('sa')).toBe(false);
  const unlock = await invitations.lock();
  expect([await invitations.isServed('sa'), await invitations.isServed('eu')]).toEqual([
    true,
    false,
  ]);
  expect(JSON.stringify(await heldRootFindings(invitations))).toContain(
    `agents tokens delete ${JOIN.id}`,
  );
  await unlock!();
  expect(await heldRootFindings(invitations)).toEqual([]);
  expect(await invitations.isServed('sa')).toBe(false);
});

test('the log says that the root will not vouch, when the server stays away', async () => {
  const root = await scratchFolder();
  const invitations = new Invitations({ root });
  await invitations.add({ ...JOIN, after: '0'.repeat(64), untilMs: Date.now() + 3_600_000 });
  const [log, env] = [new CapturedStream(), { TM_DATA_DIR: root }];
  const settings = readSettings(env, '0.0.0-test', 'trustmonitor');
  const context = { terminal: terminalOn(log, log, env), settings, exitCode: 0 } as const;
  let nowMs = performance.now();
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 121_000));
  onTestFinished(() => clock.mockRestore());
  await expect(serve(invitations, new SignerMemory(), {}, context)).rejects.toThrow(
    /no stack runs/,
  );
  expect(log.text).toMatch(
    /root will not vouch for the agents of sa\. .*`trustmonitor keys vouch`/s,
  );
  expect(await invitations.list()).toEqual([]);
});
