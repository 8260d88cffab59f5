/** The monitors that a caller may see or change. */
import {
  SERVICE_LABEL,
  TrustMonitorError,
  covers,
  isSelected,
  type Scope,
  type Selectable,
  type Selector,
  type Team,
} from '@trustmonitor/protocol';
import type { StoredToken } from '../accounts/permissions-table.ts';
import type { Queryable } from '../store/database.ts';
import { selectEverSelectable } from './members-table.ts';
import { selectSelectable } from '../store/selectable-table.ts';

/** Without a limit, no method reads the database. */
export class Reach {
  static readonly ALL = new Reach(null);

  /** Null for a caller who is not limited. */
  readonly teams: readonly Team[] | null;

  readonly #planned: readonly Selectable[];

  constructor(teams: readonly Team[] | null, planned: readonly Selectable[] = []) {
    this.teams = teams;
    this.#planned = planned;
  }

  /** Lets selectors name the monitors that a file is about to create. */
  withPlanned(monitors: readonly Selectable[]): Reach {
    return this.isLimited ? new Reach(this.teams, monitors) : this;
  }

  /** Whether it has all the teams of the other. */
  covers(other: Reach): boolean {
    const { teams } = this;
    return (
      teams === null || other.teams?.every(({ id }) => teams.some((one) => one.id === id)) === true
    );
  }

  get isLimited(): boolean {
    return this.teams !== null;
  }

  has(monitor: Selectable): boolean {
    return this.teams?.some(({ selector }) => isSelected(monitor, selector)) ?? true;
  }

  hasChannel(id: string): boolean {
    return this.teams?.some(({ channels }) => channels.includes(id)) ?? true;
  }

  /** Including deleted ones; null without a limit. */
  async monitors(db: Queryable): Promise<Selectable[] | null> {
    if (!this.isLimited) return null;
    return (await selectEverSelectable(db, null)).filter((monitor) => this.has(monitor));
  }

  async ids(db: Queryable): Promise<string[] | null> {
    return (await this.monitors(db))?.map(({ id }) => id) ?? null;
  }

  async hasService(db: Queryable, service: string): Promise<boolean> {
    const own = await this.monitors(db);
    return own?.some(({ labels }) => labels[SERVICE_LABEL] === service) ?? true;
  }

  /** Whether it has every monitor that the selector matches now. */
  async hasSelected(db: Queryable, selector: Selector): Promise<boolean> {
    if (!this.isLimited) return true;
    const all = await selectSelectable(db);
    return all.every((monitor) => this.has(monitor) || !isSelected(monitor, selector));
  }

  /** Those of `ids` that it has. */
  async among(db: Queryable, ids: readonly string[]): Promise<Set<string>> {
    if (!this.isLimited || ids.length === 0) return new Set(ids);
    const named = await selectEverSelectable(db, ids);
    return new Set(named.filter((monitor) => this.has(monitor)).map(({ id }) => id));
  }

  /**
   * Returns a test of whether a selector stays within it: either it repeats a team's selector, and so
   * can never match more, or it names only monitors of the teams.
   */
  async containing(db: Queryable): Promise<(selector: Selector) => boolean> {
    const { teams } = this;
    if (teams === null) return () => true;
    const stored = await selectEverSelectable(db, null);
    const taken = new Set(stored.map(({ id }) => id));
    const all = [...stored, ...this.#planned.filter(({ id }) => !taken.has(id))];
    const own = new Set(all.filter((monitor) => this.has(monitor)).map(({ id }) => id));
    const others = all.filter(({ id }) => !own.has(id));
    return (selector) =>
      teams.some((team) => narrows(selector, team.selector)) ||
      (selector.monitors?.every((id) => own.has(id)) === true &&
        !others.some((monitor) => isSelected(monitor, selector)));
  }

  /** Throws `auth.forbidden` for a selector that could match other monitors. */
  async requireContains(db: Queryable, selector: Selector, where: string): Promise<void> {
    if ((await this.containing(db))(selector)) return;
    throw this.refusal('the selection could match monitors outside your teams', where);
  }

  refusal(message: string, where: string): TrustMonitorError {
    const teams = (this.teams ?? []).map(({ id, selector }) => `${id} has ${wordsOf(selector)}`);
    const hint = `Stay within a team: ${teams.join('; ')}.`;
    return new TrustMonitorError('auth.forbidden', message, { where, hint });
  }
}

/** Where the token has the scope; null if nowhere. */
export function reachOf(token: StoredToken, scope: Scope): Reach | null {
  if (covers(token.scopes, scope)) return Reach.ALL;
  const held = token.teamRoles.filter(({ scopes }) => covers(scopes, scope));
  return held.length === 0 ? null : new Reach(held.map(({ team }) => team));
}

/** Whether the token has the scope for this monitor. */
export const holds = (token: StoredToken | null, scope: Scope, monitor: Selectable): boolean =>
  token !== null && reachOf(token, scope)?.has(monitor) === true;

/** Whether `inner` has every condition of `outer`, with the same patterns or fewer. */
function narrows(inner: Selector, outer: Selector): boolean {
  const isSubset = (some: readonly string[] | undefined, all: readonly string[] | undefined) =>
    all === undefined || some?.every((pattern) => all.includes(pattern)) === true;
  return (
    isSubset(inner.monitors, outer.monitors) &&
    isSubset(inner.groups, outer.groups) &&
    Object.entries(outer.labels ?? {}).every(([name, pattern]) => inner.labels?.[name] === pattern)
  );
}

function wordsOf({ monitors, groups, labels = {} }: Selector): string {
  return [
    ...(monitors === undefined ? [] : [`the monitors ${monitors.join(' or ')}`]),
    ...(groups === undefined ? [] : [`the group ${groups.join(' or ')}`]),
    ...Object.entries(labels).map(([name, pattern]) => `the label ${name}=${pattern}`),
  ].join(' and ');
}
