/** I7 and the final part of I5: the system has converged some time after the last fault. */
import type { World } from '../world.ts';
import { Breach } from './breach.ts';

/** A target state this old must be reflected in the verdict. Noise stops this long before the end. */
export const SETTLED_MS = 60_000;

export function requireSteady(world: World): void {
  requireEmptySpools(world);
  requireDelivered(world);
  for (const monitor of world.watches.keys()) {
    requireTruth(world, monitor);
    requireChecked(world, monitor);
  }
}

function requireChecked({ store, sim }: World, monitor: string): void {
  const idleMs = sim.now - (store.lastRoundAtOf(monitor)?.getTime() ?? 0);
  if (idleMs > SETTLED_MS) throw new Breach('I10', `${monitor} had no round for ${idleMs} ms`);
}

function requireEmptySpools({ agents, coordinators, watches }: World): void {
  // Some batches are always in flight, and more with more monitors.
  const inFlight = 4 + Math.floor(watches.size / 20_000);
  for (const { name, spooled } of agents) {
    if (spooled > inFlight) throw new Breach('I7', `${name} still has ${spooled} batches`);
  }
  for (const { name, backlog } of coordinators) {
    if (backlog > 100) throw new Breach('I7', `${name} still has ${backlog} batches to take in`);
  }
}

function requireDelivered({ store, sim }: World): void {
  const late = store.outbox.rows.find(
    (row) => !row.isDelivered && row.writtenAt < sim.now - SETTLED_MS,
  );
  if (late === undefined) return;
  throw new Breach('I5', `${late.channel} was never notified of ${late.step} of ${late.incident}`);
}

function requireTruth(world: World, monitor: string): void {
  const truth = world.watch(monitor).target.settledAt(world.sim.now, SETTLED_MS);
  const standing = world.store.stateOf(monitor)?.standing ?? null;
  const open = world.store.openIncidentsOf(monitor);
  if (truth === null) return;
  if (standing === truth && open === (truth === 'down' ? 1 : 0)) return;
  throw new Breach(
    'I7',
    `${monitor} is ${truth} but is reported as ${standing ?? 'nothing'} with ${open} open incidents`,
  );
}
