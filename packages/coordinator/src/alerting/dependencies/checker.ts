/** Answers for those dependencies that this coordinator checks, and checks them out of turn. So too for an outage that is about to escalate, or whose page is overdue. */
import {
  LONGEST_DEPENDENCY_WAIT_MS,
  type DependencyAnswer,
  type DependencyQuestion,
} from '@trustmonitor/alerting';
import { areApart, isProbed, isSelected, uuid7Time } from '@trustmonitor/protocol';
import type { Decisions } from '../../core/rounds/decisions.ts';
import type { ScheduledMonitor, Scheduler } from '../../core/rounds/scheduler.ts';
import type { Clock } from '../../platform/runtime/clock.ts';

/** The least time between two extra checks of a monitor, however many dependents fail. Confirming their outages takes longer. */
const CHECK_GAP_MS = 4_000;
/** A selector that matches more monitors is not answered, or one failure would set off a storm of checks. */
const MOST_MATCHES = 100;
/** Matching a selector reads every monitor. */
const MATCH_AGAIN_MS = 10_000;

export interface CheckingLoop {
  readonly monitors: Pick<Scheduler, 'all' | 'get'>;
  checkEverywhere(monitor: string): void;
}

export interface CheckerDeps {
  /** If several have a monitor, the first checks it. */
  readonly listLoops: () => readonly {
    readonly loop: CheckingLoop;
    readonly shards: Iterable<number>;
  }[];
  readonly listTeams: (monitor: string) => readonly string[];
  readonly clock: Clock;
}

/** One coordinator's part of an answer. */
export interface Reply extends DependencyAnswer {
  readonly key: string;
  /** The shards that it speaks for; null if it has the one monitor that was meant. */
  readonly shards: readonly number[] | null;
}

interface Checked {
  /** When it was last asked for, and when a check was last requested. */
  askedAtMs: number;
  requestedAtMs: number;
  /** When its last check from all regions began. */
  checkedAtMs: number;
}

export class DependencyChecker {
  readonly #deps: CheckerDeps;
  readonly #checked = new Map<string, Checked>();
  #matches = { stamp: '', byKey: new Map<string, string[]>() };

  constructor(deps: CheckerDeps) {
    this.#deps = deps;
  }

  /** Says what is known now, and starts the checks that are missing. */
  reply(questions: readonly DependencyQuestion[]): Reply[] {
    const { listLoops, clock } = this.#deps;
    const shards = listLoops().flatMap((one) => [...one.shards]);
    const stamp = `${Math.floor(clock() / MATCH_AGAIN_MS)} ${shards.join()}`;
    if (stamp !== this.#matches.stamp) this.#matches = { stamp, byKey: new Map() };
    return questions.flatMap((question) => {
      const { key, dependency, sinceMs } = question;
      const ids = this.#match(question);
      if (ids.length > MOST_MATCHES) return [];
      const each = ids.flatMap((id) => this.#check(id, question) ?? []);
      return {
        key,
        shards: typeof dependency === 'string' && each.length > 0 ? null : shards,
        checkedAtMs: Math.min(sinceMs, ...each.map(({ checkedAtMs }) => checkedAtMs)),
        failing: each.flatMap(({ failing }) => failing),
        ...(each.some(({ isRecovering }) => isRecovering) && { isRecovering: true }),
      };
    });
  }

  observe({ rounds }: Decisions): void {
    if (this.#checked.size === 0) return;
    for (const {
      scheduled,
      effect: { round },
    } of rounds) {
      const known = this.#checked.get(scheduled.definition.id);
      // It says nothing, and is repeated. After a second one, the monitor has no verdict and holds no dependent.
      if (round.verdict === 'unknown') continue;
      // One region's `up` does not rule out a failure in the dependent's regions.
      if (known && (round.phase !== 'primary' || round.members.length === 1))
        known.checkedAtMs = round.openedAt;
    }
  }

  forgetOld(): void {
    const oldestMs = this.#deps.clock() - LONGEST_DEPENDENCY_WAIT_MS;
    for (const [id, { askedAtMs }] of this.#checked)
      if (askedAtMs < oldestMs) this.#checked.delete(id);
  }

  #match({ key, dependency, teams }: DependencyQuestion): string[] {
    if (typeof dependency === 'string') return [dependency];
    const known = this.#matches.byKey.get(key);
    if (known !== undefined) return known;
    const { listLoops, listTeams } = this.#deps;
    const found = listLoops()
      .flatMap(({ loop }) =>
        [...loop.monitors.all()].filter(({ definition }) => isSelected(definition, dependency)),
      )
      .map(({ definition }) => definition.id);
    const ids = [...new Set(found)].filter((id) => !areApart({ teams }, { teams: listTeams(id) }));
    this.#matches.byKey.set(key, ids);
    return ids;
  }

  /** Null if the monitor is paused, or another coordinator's. */
  #check(id: string, { sinceMs, isRecheck }: DependencyQuestion): DependencyAnswer | null {
    const loop = this.#deps
      .listLoops()
      .find((one) => one.loop.monitors.get(id) !== undefined)?.loop;
    const scheduled = loop?.monitors.get(id);
    if (loop === undefined || scheduled === undefined) return null;
    const nowMs = this.#deps.clock();
    const failing = listFailures(scheduled);
    const known = this.#checked.getOrInsertComputed(id, () => ({
      askedAtMs: 0,
      requestedAtMs: 0,
      checkedAtMs: 0,
    }));
    known.askedAtMs = nowMs;
    if (isRecheck && hasPassed(scheduled, sinceMs))
      return { checkedAtMs: sinceMs, failing, isRecovering: true };
    // An outage gets its confirming checks anyway.
    const isKnown = isRecheck ? isDecidedSince(scheduled, sinceMs) : failing[0]?.regions === null;
    // A composite has a verdict again once its members have been checked.
    const isAwaited = isRecheck && scheduled.state.config.isDerived === true;
    if (isKnown || !(isAwaited || canBeChecked(scheduled, nowMs)))
      return { checkedAtMs: sinceMs, failing };
    const isFree = scheduled.state.round === null && nowMs - known.requestedAtMs >= CHECK_GAP_MS;
    if (known.checkedAtMs < sinceMs && sinceMs <= nowMs && isFree) {
      known.requestedAtMs = nowMs;
      loop.checkEverywhere(id);
    }
    // A recheck counts once the monitor's state has its result.
    return { checkedAtMs: isRecheck ? 0 : known.checkedAtMs, failing };
  }
}

const isDecidedSince = ({ state }: ScheduledMonitor, sinceMs: number): boolean =>
  state.pastRounds[0] !== undefined &&
  uuid7Time(state.pastRounds[0]) >= sinceMs &&
  state.unknown === null;

/** A confirmed recovery counts too, because the caller may have read the alert before it was resolved. */
function hasPassed(scheduled: ScheduledMonitor, sinceMs: number): boolean {
  const { streak, verdict } = scheduled.state;
  if (streak !== null) return streak.towards === 'up';
  const isUp = verdict === 'up' && listFailures(scheduled).length === 0;
  return isUp && isDecidedSince(scheduled, sinceMs);
}

/** Not a heartbeat, a monitor without a verdict, or one whose target must be left alone for now. */
function canBeChecked({ definition, state }: ScheduledMonitor, nowMs: number): boolean {
  const {
    verdict,
    round,
    pausedUntil = 0,
    pastRounds: [last],
    config: { spacingMs },
  } = state;
  if (!isProbed(definition.check) || verdict === 'unknown' || pausedUntil > nowMs) return false;
  return (
    spacingMs === undefined ||
    round !== null ||
    last === undefined ||
    nowMs - uuid7Time(last) >= spacingMs
  );
}

function listFailures({
  definition: { id: monitor },
  state,
}: ScheduledMonitor): DependencyAnswer['failing'] {
  const { incident, streak, regional, verdict, unknown } = state;
  if (incident?.kind === 'down') return [{ monitor, regions: null }];
  // The verdict stays `unknown` while rounds that are decided again confirm an outage.
  if (verdict === 'unknown' && unknown !== null) return [];
  if (streak?.towards === 'down') return [{ monitor, regions: null }];
  const regions = (regional?.regions ?? []).flatMap(({ region, failing }) =>
    failing ? region : [],
  );
  return regions.length === 0 ? [] : [{ monitor, regions }];
}
