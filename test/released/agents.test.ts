/** Released agents with the current coordinator. */
import { expect, test } from 'vitest';
import { isFull } from '../faults/support/scale.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { releasedProgram } from './program.ts';

const released = isFull ? await releasedProgram() : null;
const members = ['ap', 'eu', 'us'].map((region) => ({ region, group: region }));
const network = released && (await startNetwork({ members, agentScript: released.agent }));

test.skipIf(network === null)(
  'released agents detect an outage and recovery, and the evidence verifies (test:long)',
  async () => {
    const outages = new Outages(network!);
    await using target = await outages.watch('shop');
    await outages.verdictOf('shop', 'up');
    target.fail('all');
    const { id } = await outages.incidentOf('shop', 'open');
    target.fail([]);
    await outages.incidentOf('shop', 'resolved');
    expect(await outages.verify(await network!.api.evidence(id))).toMatchObject({ code: 0 });
  },
);
