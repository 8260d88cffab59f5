/**
 * Works out the clients of all that one file or request writes. Pure.
 *
 *     1  a client's outlets and all its monitors go to a new group   -> it is renamed
 *     2  an outlet for a client selects one group that is nobody's   -> that is a new client
 *     3  a monitor without `client`                                  -> see `ClientFinder`
 *     4  an outlet without `client`                                  -> it keeps its client, or takes that of its monitors
 *
 * Where it is open whether a client was renamed or its monitors have moved, the write is refused.
 */
import {
  isSelected,
  newIdOf,
  type Client,
  type OfClient,
  type Selectable,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { invalidInput } from '../runtime/input-errors.ts';
import { listNamedGroups, selects, type Outlet, type OutletKey } from '../store/outlets-table.ts';
import {
  ClientFinder,
  findRule,
  hasRule,
  isForClient,
  isPicked,
  nameKey,
  nameRule,
  refuseUnknown,
  type Rule,
} from './rules.ts';

/** `where` points to its `client`. */
type Written<T> = Omit<T, 'client'> & OfClient & { readonly where: string };
export type WrittenOutlet = Written<Outlet>;

export interface Stored {
  readonly clients: readonly Client[];
  readonly monitors: readonly Selectable[];
  readonly outlets: readonly Outlet[];
  /** The clients that last only as long as something belongs to them. */
  readonly undeclared?: ReadonlySet<string>;
  /** By monitor without a client, the one that it had last. */
  readonly formerClients: ReadonlyMap<string, string>;
}

export interface Change {
  /** A file has all of a change, while single requests make one step by step. */
  readonly isFile: boolean;
  readonly clients: readonly Client[];
  readonly monitors: readonly Written<Selectable>[];
  readonly outlets: readonly WrittenOutlet[];
  /** As `KIND/ID`. */
  readonly pruned: ReadonlySet<string>;
  /** Whether the writer may change whose this monitor is. */
  readonly mayWrite: (monitor: Selectable) => boolean;
}

const MAX_STEM = 58;

/** As it would select without a client. */
const widen = (outlet: Outlet | WrittenOutlet): Outlet => ({ ...outlet, client: null });

export class Assignment {
  /** The clients that the change implies and does not list. `before` is null for a new one. */
  readonly implied: { readonly before: Client | null; readonly after: Client }[] = [];
  /** Of all that exist after the change. */
  readonly monitors = new Map<string, string | null>();
  readonly outlets = new Map<OutletKey, string | null>();
  /** The groups whose monitors and outlets all get one new name. */
  readonly renamedGroups = new Map<string, string>();

  readonly #stored: Stored;
  readonly #change: Change;
  readonly #clients: Map<string, Client>;
  readonly #monitorsBefore: ReadonlyMap<string, Selectable>;
  readonly #outletsBefore: ReadonlyMap<OutletKey, Outlet>;
  readonly #monitorsAfter: readonly (Selectable & { readonly where?: string })[];
  readonly #outletsAfter: readonly (Outlet | WrittenOutlet)[];
  readonly #byGroup: ReadonlyMap<string | null, readonly Selectable[]>;
  #finder: ClientFinder;

  /** Throws `input.invalid`. */
  constructor(stored: Stored, change: Change) {
    [this.#stored, this.#change] = [stored, change];
    const merge = <T>(all: readonly T[], name: (one: T) => string): T[] =>
      [...new Map(all.map((one) => [name(one), one]))].flatMap(([key, one]) =>
        change.pruned.has(key) ? [] : [one],
      );
    const clients = merge([...stored.clients, ...change.clients], ({ id }) => `client/${id}`);
    this.#clients = new Map(clients.map((one) => [one.id, one]));
    this.#finder = new ClientFinder(clients);
    this.#monitorsBefore = new Map(stored.monitors.map((one) => [one.id, one]));
    this.#outletsBefore = new Map(stored.outlets.map((one) => [one.key, one]));
    this.#monitorsAfter = merge(
      [...stored.monitors, ...change.monitors],
      ({ id }) => `monitor/${id}`,
    );
    this.#outletsAfter = merge([...stored.outlets, ...change.outlets], ({ key }) => key);
    this.#byGroup = Map.groupBy(this.#monitorsAfter, ({ group }) => group);

    for (const outlet of change.outlets) this.#followRename(outlet);
    for (const outlet of change.outlets) this.#addClient(outlet);
    for (const one of this.#monitorsAfter) this.monitors.set(one.id, this.#findForMonitor(one));
    for (const one of this.#outletsAfter) this.outlets.set(one.key, this.#findForOutlet(one));
    if (change.isFile) for (const client of stored.clients) this.#requireClear(client);
  }

  /** The undeclared clients that the change leaves with nothing. */
  listEnded(): string[] {
    const listed = this.#change.clients.map(({ id }) => id);
    const kept = new Set([...this.monitors.values(), ...this.outlets.values(), ...listed]);
    return [...(this.#stored.undeclared ?? [])].filter(
      (id) => this.#clients.has(id) && !kept.has(id),
    );
  }

  /** The monitors that a client's written outlet names by id, group or label, and does not show. */
  listLeftOut(): { key: OutletKey; client: string; monitors: string[] }[] {
    return this.#change.outlets.flatMap((outlet) => {
      const client = this.outlets.get(outlet.key) ?? null;
      if (client === null || !(isPicked(outlet) || findRule(outlet.selectors))) return [];
      const monitors = this.#listSelected(outlet)
        .filter((one) => this.monitors.get(one.id) !== client && this.#change.mayWrite(one))
        .map(({ id }) => id);
      return monitors.length === 0 ? [] : { key: outlet.key, client, monitors };
    });
  }

  #imply(before: Client | null, after: Client): void {
    this.implied.push({ before, after });
    this.#clients.set(after.id, after);
    this.#finder = new ClientFinder(this.#clients.values());
  }

  #findByRule(rule: Rule | undefined): Client | undefined {
    return this.#clients.values().find((one) => hasRule(one, rule));
  }

  /** A new selector takes the monitors and outlets that match it and have no client. */
  #isNewRule(id: string): boolean {
    const before = this.#stored.clients.find((one) => one.id === id);
    return !isDeepStrictEqual(before?.selector, this.#clients.get(id)?.selector);
  }

  #listMatching(rule: Rule): readonly Selectable[] {
    const some = rule.groups ? (this.#byGroup.get(nameRule(rule)) ?? []) : this.#monitorsAfter;
    return some.filter((one) => isSelected(one, rule));
  }

  #listSelected(outlet: Outlet | WrittenOutlet): Selectable[] {
    const [rule, wide] = [findRule(outlet.selectors), widen(outlet)];
    return (rule ? this.#listMatching(rule) : this.#monitorsAfter).filter((one) =>
      selects(wide, one),
    );
  }

  #findForMonitor(monitor: Selectable & { readonly where?: string }): string | null {
    const { id, client, where } = monitor;
    const had =
      where === undefined
        ? client
        : this.#finder.find(monitor, this.#monitorsBefore.get(id), where);
    if (typeof had === 'string' || (where !== undefined && client === null)) return had ?? null;
    return this.#finder.listMatching(monitor).find((one) => this.#isNewRule(one)) ?? null;
  }

  #followRename({ key, selectors, client: written }: WrittenOutlet): void {
    const before = this.#outletsBefore.get(key);
    if (before === undefined) return;
    if (this.#change.isFile)
      this.#followGroups(listNamedGroups(before), listNamedGroups({ selectors }));
    const [client, rule] = [this.#clients.get(before.client ?? ''), findRule(selectors)];
    if (client?.selector === undefined || rule === undefined || this.#findByRule(rule)) return;
    const { id, name, selector } = client;
    const isKept = written === undefined || written === id;
    if (
      !isKept ||
      this.#change.clients.includes(client) ||
      !hasRule(client, findRule(before.selectors))
    )
      return;
    const wasOwn = (one: Selectable): boolean =>
      (this.#monitorsBefore.get(one.id)?.client ?? this.#stored.formerClients.get(one.id)) === id;
    const arrived = this.#listMatching(rule);
    if (this.#listMatching(selector).length > 0 || !arrived.some(wasOwn)) return;
    const isLeftBehind = this.#outletsAfter.some((one) => hasRule(client, findRule(one.selectors)));
    if (this.#change.isFile && isLeftBehind) throw refuseOpen(client, rule);
    if (!arrived.every(this.#change.mayWrite)) return;
    this.#imply(client, {
      id,
      name: name === nameRule(selector) ? nameRule(rule) : name,
      selector: rule,
    });
  }

  /** From the groups that an outlet named, and names now. */
  #followGroups(named: readonly string[], names: readonly string[]): void {
    const isUnused = (name: string): boolean =>
      this.#stored.monitors.every(({ group }) => group !== name);
    for (const from of named.filter((name) => !names.includes(name) && !this.#byGroup.has(name))) {
      const moved = this.#change.monitors.filter(
        ({ id }) => this.#monitorsBefore.get(id)?.group === from,
      );
      const [to, ...others] = new Set(moved.map(({ group }) => group));
      if (typeof to !== 'string' || others.length > 0 || !names.includes(to) || !isUnused(to))
        continue;
      const isNamed = this.#outletsAfter.some((one) => listNamedGroups(one).includes(from));
      const owner = this.#findByRule({ groups: [from] })?.id;
      const isOthers = (this.#findByRule({ groups: [to] })?.id ?? owner) !== owner;
      const isTaken = this.renamedGroups.values().some((name) => name === to);
      if (!isNamed && !isOthers && !isTaken) this.renamedGroups.set(from, to);
    }
  }

  /** Whether the outlet leaves its client open, and selects otherwise than before. */
  #isOpen({ key, client, selectors, isListed }: WrittenOutlet): boolean {
    const before = this.#outletsBefore.get(key);
    return (
      client === undefined &&
      !isDeepStrictEqual([before?.selectors, before?.isListed], [selectors, isListed])
    );
  }

  #addClient(outlet: WrittenOutlet): void {
    if (!this.#isOpen(outlet)) return;
    const rule = findRule(outlet.selectors) ?? this.#findListedGroup(outlet);
    if (rule === undefined || !isForClient(widen(outlet), rule) || this.#findByRule(rule)) return;
    const isFree = (one: Selectable) =>
      this.#change.mayWrite(one) && this.#findForMonitor(one) === null;
    if (!this.#listMatching(rule).every(isFree)) return;
    const name = nameRule(rule);
    let id = newIdOf(name);
    const isTaken = () => this.#clients.has(id) || this.#change.pruned.has(`client/${id}`);
    for (let n = 2; isTaken(); n += 1)
      id = `${newIdOf(name).slice(0, MAX_STEM).replace(/-+$/, '')}-${n}`;
    this.#imply(null, { id, name, selector: rule });
  }

  /** The group of a page that picks its monitors by hand, all from that one. */
  #findListedGroup(outlet: WrittenOutlet): Rule | undefined {
    if (!outlet.key.startsWith('status_page/') || !isPicked(outlet)) return undefined;
    const [group, ...others] = new Set(this.#listSelected(outlet).map((one) => one.group));
    return typeof group === 'string' && others.length === 0
      ? findRule([{ groups: [group] }])
      : undefined;
  }

  #findForOutlet(outlet: Outlet | WrittenOutlet): string | null {
    const client = this.#chooseForOutlet(outlet);
    if (client === null || !('where' in outlet) || !this.#change.pruned.has(`client/${client}`))
      return client;
    const message = `the ${nameKey(outlet.key)} belongs to the client ${client}, which the file deletes`;
    throw invalidInput(
      outlet.where,
      message,
      'Keep the client, delete this too, or write client: null.',
    );
  }

  #chooseForOutlet(outlet: Outlet | WrittenOutlet): string | null {
    const had = this.#outletsBefore.get(outlet.key)?.client ?? null;
    if ('where' in outlet && outlet.client !== undefined) {
      const { client, where } = outlet;
      if (client !== null && client === had) this.#requireNotAway(outlet, client);
      if (client === null || client === had || this.#clients.has(client)) return client;
      throw refuseUnknown(client, where);
    }
    const named = this.#findByRule(findRule(outlet.selectors))?.id ?? null;
    if (!('where' in outlet) || !this.#isOpen(outlet))
      return had ?? (named !== null && this.#isNewRule(named) ? named : null);
    if (named !== null) return named;
    if (had !== null && this.#staysWithin(outlet, had)) return had;
    // The operator's own page may well show only one client's monitors today.
    if (outlet.isListed || !(isPicked(outlet) || findRule(outlet.selectors))) return null;
    const [client = null, ...others] = new Set(
      this.#listSelected(outlet).map(({ id }) => this.monitors.get(id)),
    );
    return others.length === 0 ? client : null;
  }

  /** An edit repeats the client that it has read. Pointed at another group, the outlet would silently show nothing. */
  #requireNotAway(outlet: WrittenOutlet, client: string): void {
    const rule = findRule(outlet.selectors);
    const before = findRule(this.#outletsBefore.get(outlet.key)?.selectors ?? []);
    if (rule === undefined || isDeepStrictEqual(rule, before)) return;
    const owners = new Set(this.#listMatching(rule).map(({ id }) => this.monitors.get(id)));
    if (owners.size === 0 || owners.has(client)) return;
    const message = `the ${nameKey(outlet.key)} belongs to the client ${client}, which has no monitor in ${nameRule(rule)}`;
    const hint = `Write client: ${this.#findByRule(rule)?.id ?? null} to show those monitors.`;
    throw invalidInput(outlet.where, message, hint);
  }

  /** Whether an edit adds nothing from outside its client. Throws if leaving the client would show it another's monitor. */
  #staysWithin(outlet: WrittenOutlet, client: string): boolean {
    const before = this.#outletsBefore.get(outlet.key);
    const foreign = this.#listSelected(outlet).filter(({ id }) => this.monitors.get(id) !== client);
    const wasHidden = (one: Selectable): boolean =>
      before !== undefined && selects(widen(before), one);
    const [hidden, added] = [foreign.find(wasHidden), foreign.find((one) => !wasHidden(one))];
    if (added === undefined) return true;
    const others = outlet.isListed
      ? []
      : foreign.filter(({ id }) => this.monitors.get(id) !== null);
    const exposed = hidden ?? others[0];
    if (exposed === undefined) return false;
    throw invalidInput(
      outlet.where,
      `the ${nameKey(outlet.key)} belongs to the client ${client}, and selects monitors that do not, such as ${exposed.id}`,
      `Write client: ${client} to leave them out, or client: null to show them.`,
    );
  }

  /** Throws if a file replaces the client by a new one that has all its monitors. */
  #requireClear(client: Client): void {
    const { id } = client;
    if (
      this.#change.clients.some((one) => one.id === id) ||
      this.outlets.values().some((one) => one === id)
    )
      return;
    const own = this.#stored.monitors.filter(
      (one) => one.client === id && this.monitors.has(one.id),
    );
    const [next, ...others] = new Set(own.map((one) => this.monitors.get(one.id)));
    const successor = this.#clients.get(next ?? '');
    if (successor === undefined || others.length > 0) return;
    if (this.#stored.clients.every((one) => one.id !== successor.id))
      throw refuseOpen(client, successor.selector, successor.name);
  }
}

function refuseOpen(client: Client, selector: Rule | undefined, name = nameRule(selector ?? {})) {
  const write = (one: Client): string => `clients: [${JSON.stringify(one)}]`;
  return invalidInput(
    '/clients',
    `the file leaves open whether the client ${client.name} was renamed to ${name}, or its monitors moved to another client`,
    `If it was renamed, write ${write({ id: client.id, name, ...(selector && { selector }) })}, and ${name} keeps the history. If they moved, write ${write(client)}, and ${name} gets none of it.`,
  );
}
