/** Proposes the outages that a new one may belong with, so that a wide outage does not compare every pair. `relate` decides. */
import { listTraits, listWantedTraits, TraitIndex } from '@trustmonitor/protocol';
import type { Sign } from '../../incident-groups/relate.ts';
import type { AlertState } from '../model/alert.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isOutage } from '../model/kinds.ts';

/** The keys of alerts, by what they have in common. */
export class Index extends Map<string, Set<string>> {
  add(name: string, key: string): void {
    this.set(name, (this.get(name) ?? new Set<string>()).add(key));
  }
}

/** Its lists have the keys of alerts, the closest first. */
export class OutageIndex {
  readonly #byName = new Index();
  readonly #byMonitor = new TraitIndex<string>();
  readonly #bySelector = new TraitIndex<string>();

  constructor(alerts: Iterable<AlertState>) {
    for (const { facts } of alerts) this.add(facts);
  }

  add(facts: AlertFacts): void {
    const { key, monitor, dependsOn, signs = [] } = facts;
    if (!isOutage(facts) || monitor === null) return;
    for (const name of [`is ${monitor.id}`, ...signs.map(nameSign)]) this.#byName.add(name, key);
    this.#byMonitor.add(key, [...listTraits(monitor), ...listSharedDependencies(facts)]);
    for (const one of dependsOn) {
      if (typeof one === 'string') this.#byName.add(`needs ${one}`, key);
      else this.#bySelector.add(key, listWantedTraits([one]));
    }
  }

  *listDependents({ monitor }: AlertFacts): Generator<string> {
    if (monitor === null) return;
    yield* this.#byName.get(`needs ${monitor.id}`) ?? [];
    yield* this.#bySelector.find(listTraits(monitor));
  }

  /** In the order of `dependsOn` up to its first selector. From there by age, and with those that share a failed dependency. */
  *listDependencies(facts: AlertFacts): Generator<string> {
    const wanted = [...listWantedTraits(facts.dependsOn), ...listSharedDependencies(facts)];
    for (const one of facts.dependsOn) {
      yield* typeof one === 'string'
        ? (this.#byName.get(`is ${one}`) ?? [])
        : this.#byMonitor.find(wanted);
    }
  }

  *listAlike({ signs = [] }: AlertFacts): Generator<string> {
    for (const sign of signs) yield* this.#byName.get(nameSign(sign)) ?? [];
  }
}

const listSharedDependencies = ({ signs = [] }: AlertFacts): string[] =>
  signs.filter(({ reason }) => reason === 'dependency').map(nameSign);

export const nameSign = ({ reason, place, failure }: Sign): string =>
  `${reason} ${place} ${failure}`;
