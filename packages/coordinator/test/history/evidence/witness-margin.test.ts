import { revokeAgent, vouchWithoutOffline } from '@trustmonitor/evidence';
import { expect, test } from 'vitest';
import {
  GHOSTS,
  OPENED,
  enrol,
  joinedWorld,
  vouch,
} from '../../../../evidence/test/fixture/history.ts';
import { AGENTS, ROOT, T0 } from '../../../../evidence/test/fixture/network.ts';
import { ENROLMENT } from '../../../../evidence/test/fixture/world.ts';
import { isSparedByVouching, measureWitnesses } from '../../../src/fleet/regions/witness-margin.ts';

const added = GHOSTS.map(({ agent }) => agent);

/** Three witnesses, and three more agents for which the root then vouches. */
function growNetwork(offline: readonly string[] = []) {
  const world = joinedWorld('new');
  vouch(world, T0 - 3_600_000);
  enrol(world, GHOSTS, OPENED);
  const { ring } = world;
  world.publish(
    vouchWithoutOffline(ring.document, ring, (agent) => offline.includes(agent)),
    ROOT,
    OPENED,
  );
  return world;
}

test('an offline agent does not become a witness, and an offline witness stays one', () => {
  const { ring } = growNetwork([AGENTS[0]!.agent, ...added]);
  expect(ring.policy?.witnesses.map(({ name }) => name)).toEqual(AGENTS.map(({ agent }) => agent));
});

test('six witnesses can lose two', () => {
  const { ring } = growNetwork();
  const lose = (count: number) =>
    measureWitnesses([ring.policy!], ring, (agent) => !added.slice(0, count).includes(agent));
  expect([0, 1, 2].map(lose)).toMatchObject([2, 1, 0].map((spare) => ({ spare, blockedBy: null })));
  expect(lose(3).blockedBy).toMatchObject({ lost: added, earlier: false, recoverable: true });
});

test('revoked witnesses of an earlier key ring block the log, although all of today’s are alive', () => {
  const world = growNetwork();
  const earlier = world.ring.policy!;
  world.publish(
    revokeAgent(world.ring, added, { logSize: world.leaves.length, nowMs: T0 }),
    ENROLMENT,
    OPENED,
  );
  vouch(world, T0);
  expect(measureWitnesses([world.ring.policy!, earlier], world.ring, () => true)).toMatchObject({
    lost: [],
    revoked: [],
    blockedBy: { revoked: added, earlier: true, recoverable: false },
  });
});

test('vouching is advised exactly when it lets the log lose another witness', () => {
  const world = growNetwork();
  const measure = (without?: string) =>
    measureWitnesses([world.ring.policy!], world.ring, () => true, without ? { without } : {});
  expect(isSparedByVouching(measure(), false)).toBe(false);
  const revocation = { logSize: world.leaves.length, nowMs: T0 };
  world.publish(revokeAgent(world.ring, added.slice(1), revocation), ENROLMENT, OPENED);
  expect(measure(added[0]).blockedBy).toMatchObject({ recoverable: false });
  expect(isSparedByVouching(measure(), false)).toBe(true);
  vouch(world, T0);
  expect(measure(added[0]).blockedBy).toBeNull();
});
