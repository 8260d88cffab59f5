/** The state of the watched monitors, updated from events. */
import {
  matchRegions,
  type LiveEvent,
  type Member,
  type MonitorResource,
  type Verdict,
  type Vote,
} from '@trustmonitor/protocol';

export interface Row {
  readonly monitor: string;
  readonly enabled: boolean;
  readonly verdict: Verdict | null;
  /** The regions that check it, in order. */
  readonly regions: readonly string[];
  /** The latest round with votes, and its votes by region. */
  readonly round: string | null;
  readonly votes: ReadonlyMap<string, Vote>;
  /** From the latest vote that has a latency. */
  readonly latencyUs: number | null;
  /** The open incident's id. */
  readonly incident: string | null;
}

/** Sorted by monitor id. */
export type Board = ReadonlyMap<string, Row>;

/** Builds a board from an API snapshot, keeping the votes of `before`. */
export function boardOf(
  monitors: readonly MonitorResource[],
  members: readonly Member[],
  before: Board,
): Board {
  const rows = monitors.map((monitor): [string, Row] => {
    const { id, enabled, verdict, openIncident: incident } = monitor;
    const known = before.get(id);
    const named = matchRegions(monitor.regions, members).map(({ region }) => region);
    return [
      id,
      {
        monitor: id,
        enabled,
        verdict,
        incident,
        regions: named.length > 0 ? named : (known?.regions ?? []),
        round: known?.round ?? null,
        votes: known?.votes ?? new Map(),
        latencyUs: known?.latencyUs ?? null,
      },
    ];
  });
  return new Map(rows.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the same board if the event concerns none of its monitors. */
export function withEvent(board: Board, event: LiveEvent): Board {
  const row = 'monitor' in event ? board.get(event.monitor) : undefined;
  if (row === undefined) return board;
  const changed = rowWith(row, event);
  return changed === row ? board : new Map(board).set(row.monitor, changed);
}

function rowWith(row: Row, event: LiveEvent): Row {
  switch (event.type) {
    case 'vote.cast':
      return withVote(row, event);
    case 'verdict.changed':
      return { ...row, verdict: event.to };
    case 'incident.opened':
    case 'incident.updated':
      return { ...row, incident: event.incident };
    case 'incident.resolved':
      return { ...row, incident: null };
    default:
      return row;
  }
}

/** Keeps the votes of one round together. Round ids sort by time. */
function withVote(row: Row, event: Extract<LiveEvent, { type: 'vote.cast' }>): Row {
  const { round, region, vote } = event;
  if (row.round !== null && round < row.round) return row;
  const votes = new Map(round === row.round ? row.votes : []).set(region, vote);
  const regions = row.regions.includes(region) ? row.regions : [...row.regions, region].toSorted();
  return { ...row, round, votes, regions, latencyUs: event.latencyUs ?? row.latencyUs };
}

export class LiveBoard {
  readonly #read: (before: Board) => Promise<Board>;
  #board: Board;
  /** Events received during a reload; null if none is in progress. */
  #meanwhile: LiveEvent[] | null = null;

  constructor(first: Board, read: (before: Board) => Promise<Board>) {
    this.#board = first;
    this.#read = read;
  }

  get board(): Board {
    return this.#board;
  }

  apply(event: LiveEvent): void {
    this.#board = withEvent(this.#board, event);
    this.#meanwhile?.push(event);
  }

  /** Reloads, one at a time. Failures are ignored, since the stream reports them. */
  async reload(): Promise<void> {
    if (this.#meanwhile !== null) return;
    const meanwhile: LiveEvent[] = [];
    this.#meanwhile = meanwhile;
    const fresh = await this.#read(this.#board).catch(() => this.#board);
    // The snapshot may be older than the events received meanwhile, so replay them.
    this.#board = meanwhile.reduce(withEvent, fresh);
    this.#meanwhile = null;
  }
}
