/**
 * Chooses the agent for jobs whose results wait for a shared batch.
 *
 * An agent signs a batch for each coordinator that it works for, and each batch is a leaf of the log. If the broker spread
 * such jobs, every agent would work for every coordinator. So a region's agents are lined up like the coordinators, and
 * each coordinator uses those opposite its part of the shards:
 *
 *     coordinators  |---- 1 ----|---- 2 ----|---- 3 ----|
 *     agents        |-- a --|--- b ---|--- c ---|-- d --|
 *
 * A region then has fewer pairs than agents plus coordinators, and all its agents get the same load.
 */
import type { Part } from '../../platform/leases/plan.ts';

/** Multiples of the golden ratio cover an interval evenly, however few there are. */
const STEP = (Math.sqrt(5) - 1) / 2;

/** `agents` are in the same order on all coordinators. Null where the broker's choice is as good. */
export function choosePreferredAgent(
  agents: readonly string[],
  part: Part,
  turn: number,
): string | null {
  return part.to - part.from === 1 ? null : chooseInTurn(agents, part, turn);
}

/** The same, also for a lone coordinator. */
export function chooseInTurn(
  agents: readonly string[],
  { from, to }: Part,
  turn: number,
): string | null {
  if (agents.length < 2) return null;
  const place = from + (to - from) * ((turn * STEP) % 1);
  return agents[Math.floor(place * agents.length)] ?? null;
}
