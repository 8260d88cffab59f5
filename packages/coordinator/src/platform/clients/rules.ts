/** Which client a monitor or a selector names. Pure. */
import {
  isSelected,
  type Client,
  type OfClient,
  type Selectable,
  type Selector,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { invalidInput } from '../runtime/input-errors.ts';
import type { Outlet } from '../store/outlets-table.ts';

export type Rule = NonNullable<Client['selector']>;

/** The one group or label to which all these selectors keep, without a pattern. */
export function findRule(selectors: readonly Selector[]): Rule | undefined {
  const [first, ...others] = selectors.map(({ groups = [], labels = {} }): Rule | undefined => {
    const values = groups.length > 0 ? groups : Object.values(labels);
    if (values.length !== 1 || values.some((value) => value.includes('*'))) return undefined;
    return groups.length > 0 ? { groups } : { labels };
  });
  return others.every((one) => isDeepStrictEqual(one, first)) ? first : undefined;
}

export const hasRule = ({ selector }: Client, rule: Rule | undefined): boolean =>
  rule !== undefined && isDeepStrictEqual(selector, rule);

/** `status_page/shop` reads "status page shop". */
export const nameKey = (key: string): string =>
  key.replace(/^sla\//, 'SLA/').replaceAll(/[_/]/g, ' ');

export const nameRule = ({ groups = [], labels = {} }: Rule): string =>
  groups[0] ?? Object.values(labels).join();

/**
 * Whether the outlet is one that the manual sets up for a client. A listed page may be the operator's own, and labels such
 * as `env` cut across clients.
 */
export const isForClient = ({ key, isListed }: Outlet, { labels }: Rule): boolean =>
  key.startsWith('status_page/')
    ? !isListed
    : Object.keys(labels ?? {}).every((name) => /^(?:client|customer|tenant)$/i.test(name));

/** Whether it names each of its monitors. */
export const isPicked = ({ selectors }: Pick<Outlet, 'selectors'>): boolean =>
  selectors.length > 0 &&
  selectors.every(({ monitors }) => monitors?.every((one) => !one.includes('*')));

const matches = ({ selector }: Client, monitor: Selectable): boolean =>
  selector !== undefined && isSelected(monitor, selector);

/** With `client` only if it has one. */
export function withOwner<T extends OfClient>(item: T, client: string | null): T {
  const { client: _written, ...rest } = item;
  return (client === null ? rest : { ...rest, client }) as T;
}

export const refuseUnknown = (client: string, where: string) =>
  invalidInput(
    where,
    `there is no client ${client}`,
    'Add it first, under `clients` or with `trustmonitor clients add`.',
  );

/** Finds the clients of monitors. Their selectors have only groups and labels, so most answers repeat. */
export class ClientFinder {
  readonly #clients: ReadonlyMap<string, Client>;
  readonly #matching = new Map<string, string[]>();

  constructor(clients: Iterable<Client>) {
    this.#clients = new Map([...clients].map((one) => [one.id, one]));
  }

  listMatching(monitor: Selectable): string[] {
    return this.#matching.getOrInsertComputed(JSON.stringify([monitor.group, monitor.labels]), () =>
      [...this.#clients.values()].flatMap((one) => (matches(one, monitor) ? one.id : [])),
    );
  }

  /** Of a monitor that is written, from what is `stored` of it. `where` points to its `client`. Throws `input.invalid`. */
  find(monitor: Selectable, stored: Selectable | undefined, where: string): string | null {
    const { id, client: written, group, labels } = monitor;
    if (written === null) return null;
    const matching = this.listMatching(monitor);
    const had = this.#clients.get(stored?.client ?? '');
    if (written !== undefined) {
      if (!this.#clients.has(written)) throw refuseUnknown(written, where);
      if (matching.length === 0 || matching.includes(written)) return written;
      const message = `${id} has the client ${written}, but the group or label of the client ${matching[0]}`;
      throw invalidInput(where, message, `Write client: ${matching[0]}, or give it another group.`);
    }
    if (stored?.group === group && isDeepStrictEqual(stored.labels, labels)) return had?.id ?? null;
    if (had !== undefined && matching.includes(had.id)) return had.id;
    if (matching.length > 1) {
      const message = `${id} matches the selectors of the clients ${matching.join(' and ')}`;
      throw invalidInput(where, message, `Say whose it is, such as client: ${matching[0]}.`);
    }
    // It leaves the client whose group it leaves, but keeps one that it was given by name.
    const wasNamed = had !== undefined && stored !== undefined && !matches(had, stored);
    return matching[0] ?? (wasNamed ? had.id : null);
  }
}
