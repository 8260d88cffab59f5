/** The monitors that a caller may see or change. */
import {
  SERVICE_LABEL,
  TrustMonitorError,
  covers,
  isSelected,
  type Scope,
  type Team,
  type Claim,
  type ConfinedSelector,
  type Selector,
} from '@trustmonitor/protocol';
import type { StoredToken } from '../accounts/permissions-table.ts';
import type { Queryable } from '../store/database.ts';
import { selectEverSelectable } from './members-table.ts';
import { selectSelectable, type TeamMonitor } from '../store/selectable-table.ts';
import { contains, indexMonitors, type Monitors } from './rules.ts';

/** Stands for a channel that is not one of the team's. */
export const OTHER_CHANNEL = 'another-channel';

/** Without a limit, no test reads the database. */
export class Reach {
  static readonly ALL = new Reach(null);

  /** Null for a caller who is not limited. */
  readonly teams: readonly Team[] | null;

  readonly #planned: readonly TeamMonitor[];

  constructor(teams: readonly Team[] | null, planned: readonly TeamMonitor[] = []) {
    this.teams = teams;
    this.#planned = planned;
  }

  /** Lets selectors name the monitors that a file is about to write. */
  withPlanned(monitors: readonly TeamMonitor[]): Reach {
    return new Reach(this.teams, monitors);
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

  /** Whether it has a stored monitor, or what carries this claim. */
  has(owned: Claim | null): boolean {
    const { teams } = this;
    if (teams === null) return true;
    if (owned === null || owned.teams.length === 0) return false;
    const isOwn = (team: string) => teams.some(({ id }) => id === team);
    return owned.isJoint === true ? owned.teams.every(isOwn) : owned.teams.some(isOwn);
  }

  hasChannel(id: string): boolean {
    return this.teams?.some(({ channels }) => channels.includes(id)) ?? true;
  }

  /** Including deleted ones; null without a limit. */
  async monitors(db: Queryable): Promise<TeamMonitor[] | null> {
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
  async hasSelected(db: Queryable, selector: ConfinedSelector): Promise<boolean> {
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

  /** The monitors of all teams, including deleted and planned ones. */
  async readMonitors(db: Queryable): Promise<Monitors> {
    return indexMonitors([...(await selectEverSelectable(db, null)), ...this.#planned]);
  }

  /** Returns a test of whether a selector repeats a team's, or names only monitors of the teams. */
  async containing(db: Queryable): Promise<(selector: Selector) => boolean> {
    const { teams } = this;
    if (teams === null) return () => true;
    const monitors = await this.readMonitors(db);
    return (selector) => contains(teams, selector, monitors);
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
export const holds = (token: StoredToken | null, scope: Scope, monitor: Claim): boolean =>
  token !== null && reachOf(token, scope)?.has(monitor) === true;

function wordsOf({ monitors, groups, labels = {} }: Selector): string {
  return [
    ...(monitors === undefined ? [] : [`the monitors ${monitors.join(' or ')}`]),
    ...(groups === undefined ? [] : [`the group ${groups.join(' or ')}`]),
    ...Object.entries(labels).map(([name, pattern]) => `the label ${name}=${pattern}`),
  ].join(' and ');
}
