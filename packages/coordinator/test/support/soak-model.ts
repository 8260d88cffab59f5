/** User actions for the soak run, and a simple model of what `docs/reference/routing.md` specifies for them. */
import * as fc from 'fast-check';

export const MINUTE = 60_000;
export const MONITORS = 8;
export const TEAMS = 3;
export const ROUTE_REMINDS_MINUTES = 4;
export const RECEIVERS = ['ops', 'team', 'boss'];

/** Receivers to notify, and after how many minutes each is reminded. */
type Alerts = readonly (readonly [number, number])[];
export type Deed =
  | { readonly do: 'fail' | 'recover' | 'pause' | 'resume' | 'delete' }
  /** Null: the routes decide. */
  | { readonly do: 'edit'; readonly alerts: Alerts | null }
  | { readonly do: 'maintain'; readonly minutes: number }
  | {
      readonly do: 'silence';
      readonly minutes: number;
      readonly by: 'id' | 'name' | 'group' | 'label';
    }
  /** Moves the monitor to another team, which sets its group and a label. */
  | { readonly do: 'move'; readonly team: number }
  | { readonly do: 'route'; readonly team: number; readonly receiver: number }
  /** Depends on an earlier monitor; any other index removes the dependency. */
  | { readonly do: 'depend'; readonly on: number }
  | { readonly do: 'rename'; readonly receiver: number };
export type Step = readonly [monitor: number, deed: Deed];

const alerts = fc.uniqueArray(
  fc.tuple(fc.nat(RECEIVERS.length - 1), fc.integer({ min: 1, max: 9 })),
  { selector: ([receiver]) => receiver, maxLength: RECEIVERS.length },
);
const minutes = fc.integer({ min: 1, max: 15 });
const simple = (weight: number, name: 'fail' | 'recover' | 'pause' | 'resume' | 'delete') => ({
  weight,
  arbitrary: fc.record({ do: fc.constant(name) }),
});
const deed: fc.Arbitrary<Deed> = fc.oneof(
  ...[simple(6, 'fail'), simple(3, 'recover'), simple(2, 'pause'), simple(3, 'resume')],
  simple(1, 'delete'),
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant('edit' as const),
      alerts: fc.option(alerts, { freq: 2 }),
    }),
  },
  fc.record({ do: fc.constant('maintain' as const), minutes }),
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constant('silence' as const),
      minutes,
      by: fc.constantFrom('id', 'name', 'group', 'label'),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant('move' as const), team: fc.nat(TEAMS - 1) }),
  },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('depend' as const), on: fc.nat(3) }) },
  fc.record({ do: fc.constant('route' as const), team: fc.nat(TEAMS - 1), receiver: fc.nat(2) }),
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constant('rename' as const), receiver: fc.nat(2) }),
  },
);
/** Each minute's actions, at most one per monitor. */
export const hour = fc.array(
  fc.uniqueArray(fc.tuple(fc.nat(MONITORS - 1), deed), { selector: ([i]) => i, maxLength: 4 }),
  { minLength: 60, maxLength: 60 },
);

export interface Team {
  receiver: number;
  silentUntilMs: number;
}

interface Notified {
  readonly atMs: number;
  /** A silence or maintenance has ended since. */
  readonly isOwed?: boolean;
}

/** One monitor's expected state, according to the documented table. */
export class Modelled {
  alerts: Alerts | null = [[0, 3]];
  team = 0;
  dependency: Modelled | null = null;
  failedAtMs = 0;
  recoveredAtMs = 0;
  isDeleted = false;
  isPaused = false;
  silentUntilMs = 0;
  maintainedUntilMs = 0;
  isDown = false;
  /** Incident openings and resolutions since watching began. A third would count as flapping. */
  turns = 0;
  #wasMuted = false;
  readonly #notified = new Map<number, Notified>();

  #isMuted(atMs: number, teams: readonly Team[]): boolean {
    const team = teams[this.team]!;
    return atMs < Math.max(this.silentUntilMs, this.maintainedUntilMs, team.silentUntilMs);
  }

  #listAlerts(teams: readonly Team[]): Alerts {
    return this.alerts ?? [[teams[this.team]!.receiver, ROUTE_REMINDS_MINUTES]];
  }

  /** The outage that covers its own. Else it waits for its first 10 s, and for two checks and 5 s after its dependency's recovery. */
  #findHold(atMs: number, teams: readonly Team[]): Modelled | 'waits' | null {
    const { dependency } = this;
    if (dependency === null) return null;
    const waits = atMs < this.failedAtMs + 10_000 || atMs < dependency.recoveredAtMs + 65_000;
    const own = waits ? 'waits' : null;
    if (!dependency.isDown) return own;
    if (dependency.#isMuted(atMs, teams)) return dependency;
    const hold = dependency.#findHold(atMs, teams);
    const cover = hold instanceof Modelled ? hold : dependency;
    // No receiver here wakes anybody, so each must hear of the covering outage.
    const theirs = cover.#listAlerts(teams).map(([receiver]) => receiver);
    const isHeard = this.#listAlerts(teams).every(([receiver]) => theirs.includes(receiver));
    if (isHeard || cover.#isMuted(atMs, teams)) return cover;
    return hold === 'waits' ? hold : own;
  }

  /** What each receiver gets at this minute. */
  notify(atMs: number, teams: readonly Team[]): [receiver: number, type: string][] {
    if (this.isPaused || this.isDeleted) {
      this.isDown = false;
      this.recoveredAtMs = 0;
    }
    if (!this.isDown) {
      const all = [...this.#notified.keys()];
      this.#notified.clear();
      this.#wasMuted = false;
      return all.map((receiver) => [receiver, 'incident.resolved']);
    }
    const hold = this.#findHold(atMs, teams);
    const isMuted =
      this.#isMuted(atMs, teams) || (hold instanceof Modelled && hold.#isMuted(atMs, teams));
    const routed = this.#listAlerts(teams).map(([receiver]) => receiver);
    for (const [receiver, { atMs: lastMs, isOwed }] of this.#notified) {
      const isResumed = isOwed === true || (this.#wasMuted && !isMuted);
      this.#notified.set(receiver, {
        atMs: lastMs,
        isOwed: isResumed && routed.includes(receiver),
      });
    }
    this.#wasMuted = isMuted;
    if (isMuted || hold !== null) return [];
    return this.#listAlerts(teams).flatMap(([receiver, everyMinutes]): [number, string][] => {
      const known = this.#notified.get(receiver);
      if (known?.isOwed === false && atMs - known.atMs < everyMinutes * MINUTE) return [];
      this.#notified.set(receiver, { atMs });
      const repeat = known?.isOwed ? 'incident.escalated' : 'incident.reminder';
      return [[receiver, known === undefined ? 'incident.opened' : repeat]];
    });
  }
}
