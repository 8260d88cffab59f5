/** Five clients with limited channels, in a random night. */
import type { ChannelFacts } from '@trustmonitor/alerting';
import { Rng } from '../kernel/rng.ts';
import { playMix } from './mix.ts';
import type { Night } from './night.ts';
import { World, type Router } from './world.ts';

const KINDS = {
  bakery: { perGroup: 'summary' },
  lawyer: { perGroup: 'summary' },
  dentist: { isProgram: true },
  garage: { isPaging: true },
  school: { isPaging: true, isPhone: true, perGroup: 'summary' },
} as const;
export const CLIENTS = new Map<string, ChannelFacts>(
  Object.entries(KINDS).map(([id, kind]) => [
    id,
    { maxItems: 100, ...kind, only: { groups: [id] } },
  ]),
);

export function playClients(seed: number, by: Router, clients = CLIENTS): Night {
  const rng = new Rng(seed, 'clients');
  // One client has many of the sites, so that some of theirs fail together. Others are the operator's own.
  const [ids, main] = [[...CLIENTS.keys()], rng.pick([...CLIENTS.keys()])];
  const chooseClient = () => (rng.chance(0.4) ? main : rng.chance(0.2) ? undefined : rng.pick(ids));
  return playMix(seed, new World(by, { chooseClient, clients }));
}
