/**
 * I13 and I14: what is stored about each region, against ground truth. Status pages and warnings follow a `partial`
 * standing, and a page follows `isRegionalOutage`. Each target has at most one spell here.
 */
import type { Monitor } from '@trustmonitor/protocol';
import {
  isRegionalOutage,
  listAffected,
  listUnobserved,
  type MonitorState,
} from '@trustmonitor/quorum';
import { OWN_FAULTS } from '../scenario/faults.ts';
import type { World } from '../world.ts';
import { Breach } from './breach.ts';

const EVERY_MS = 250;
const PAGES_AFTER_MS = 60_000;
/** A recovery waits a minute for a region that saw the outage and has fallen silent. */
const CLEARED_WITHIN_MS = 110_000;

interface Outage {
  readonly from: number;
  readonly regions: readonly string[];
}

export class RegionalCheck {
  /** From the beginning of a monitor's outage to its page. */
  readonly pagedAfterMs = new Map<string, number>();
  readonly #world: World;
  /** The regions with a fault of their own, which may not see an outage. */
  readonly #faulty: readonly string[];
  readonly #told = new Set<string>();
  #nextAt = 0;

  constructor(world: World) {
    this.#world = world;
    this.#faulty = world.plan.faults
      .filter(({ kind }) => OWN_FAULTS.some((own) => own === kind))
      .map(({ who }) => `r${who}`);
  }

  check(): void {
    const { sim, plan, store } = this.#world;
    if (plan.judgesRegions !== true || sim.now < this.#nextAt) return;
    this.#nextAt = sim.now + EVERY_MS;
    for (const [id, state] of store.states) {
      const { target, stored } = this.#world.watch(id);
      const spell = target.spells.find(
        ({ from, to }) => from <= sim.now && sim.now < to + CLEARED_WITHIN_MS,
      );
      const regions = (spell?.kind === 'down' ? spell.regions : null) ?? [];
      requireTrue(id, state, regions);
      if (spell !== undefined && sim.now < spell.to)
        this.#requireTold(stored.definition, state, { from: spell.from, regions });
    }
  }

  #requireTold(monitor: Monitor, state: MonitorState, { from, regions }: Outage): void {
    const { id } = monitor;
    const { sim, plan } = this.#world;
    const lastedMs = sim.now - from;
    const fail = (what: string): never => {
      throw new Breach(
        'I14',
        `${id} ${what}, ${lastedMs} ms into its outage in ${regions.join(', ')}`,
      );
    };
    const witnesses = regions.filter((region) => !this.#faulty.includes(region));
    const isTold = state.standing === 'partial';
    const isUnobserved = witnesses.length === 0 && listUnobserved(state).length > 0;
    if (!isTold && this.#told.has(id) && !isUnobserved) fail('is called up');
    if (isTold) this.#told.add(id);
    else this.#told.delete(id);
    if (isRegionalOutage(state) && !this.pagedAfterMs.has(id)) this.pagedAfterMs.set(id, lastedMs);

    if (witnesses.length === 0 || lastedMs <= boundMs(monitor, plan.regions - witnesses.length))
      return;
    const named = isTold ? listAffected(state) : [];
    if (!witnesses.every((region) => named.includes(region))) fail(`names [${named.join(', ')}]`);
    if (witnesses.length > 1 && !isRegionalOutage(state)) fail('does not page');
  }
}

/** The manual's time to page. Regions that take turns may first ask each of the `others`. */
function boundMs({ mode, intervalMs, check }: Monitor, others: number): number {
  const turns = mode === 'rotate' ? others + 1 : 1;
  return turns * intervalMs + PAGES_AFTER_MS + 2 * check.timeoutMs + 3_000;
}

function requireTrue(id: string, state: MonitorState, down: readonly string[]): void {
  const blamed = listAffected(state).find((region) => !down.includes(region));
  if (blamed !== undefined) throw new Breach('I13', `${id} is said to fail from ${blamed}`);
  if (state.standing === 'down' || (down.length === 0 && (state.standing ?? 'up') !== 'up'))
    throw new Breach('I13', `${id} is published as ${state.standing}`);
  if (isRegionalOutage(state) && down.length < 2) throw new Breach('I13', `${id} pages`);
}
