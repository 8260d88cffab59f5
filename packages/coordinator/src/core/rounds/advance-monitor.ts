/** What happens when a monitor is due: the open round's deadline passes, or the next round opens. */
import { isProbed, type Member, type OverdueProbe, type Uuid7 } from '@trustmonitor/protocol';
import { isHolding, rotates, spareIdAt, type Excluded } from '@trustmonitor/quorum';
import type { Decisions } from './decisions.ts';
import { UNPACED, type Admission, type Restraint } from './pacing/paced-monitor.ts';
import { chooseRegions, type Exclusions, type SecondOpinionSource } from './round-members.ts';
import { isTick, missedTicks, nextTick, unchangedHoldMs } from './schedule.ts';
import { hasAskedEarly, isSteady, type ScheduledMonitor, type Scheduler } from './scheduler.ts';

const AWAIT_ABILITIES_MS = 1_000;
/** A probe that follows a pause or an edit then does so by about a tenth of the interval at most. */
const SHORTEST_INTERVAL_WITH_LEAD_MS = 10_000;

export interface RoundDeps {
  readonly scheduler: Pick<Scheduler, 'get' | 'pacer' | 'roomForConfirmingRounds'>;
  /** The regions in the key ring. */
  readonly enrolled: readonly Member[];
  readonly exclusions: Exclusions;
  readonly secondOpinions?: SecondOpinionSource | undefined;
  /** The regions whose agents say when a probe is overdue. */
  readonly reporting?: readonly string[] | undefined;
  readonly newRoundId: (atMs: number) => Uuid7;
}

export function advanceMonitor(
  decisions: Decisions,
  id: string,
  nowMs: number,
  deps: RoundDeps,
): void {
  const scheduled = deps.scheduler.get(id);
  if (scheduled === undefined) return;
  passTime(decisions, scheduled, nowMs, deps);
  const { state, nextTickAt } = decisions.read(scheduled);
  const isDue = nextTickAt <= nowMs;
  // The engine wants a round before the tick to confirm a change.
  const isWanted = state.wantsRoundAt !== null && state.wantsRoundAt <= nowMs;
  // A tick is skipped while a round is open. A request waits for its end, because that round's probes may be older.
  const mustFollow = isDue && state.round !== null && !isTick(scheduled.definition, nextTickAt);
  if (isDue && isHolding(state)) decisions.apply(scheduled, { type: 'hurry', at: nowMs });
  else if ((isDue && !mustFollow) || isWanted) openWhenAdmitted(decisions, scheduled, nowMs, deps);
  else deps.scheduler.pacer.cancel(id);
}

/**
 * Opens a healthy monitor's next round before its tick, dated at the tick, so that the rounds of a whole second share a
 * turn. Its agent waits for that time. Any other monitor is left until it is due.
 */
export function openUpcoming(
  decisions: Decisions,
  id: string,
  nowMs: number,
  deps: RoundDeps,
): void {
  const scheduled = deps.scheduler.get(id);
  if (scheduled === undefined || decisions.states.has(id)) return;
  const { definition, state, nextTickAt } = scheduled;
  const isRoutine =
    nextTickAt > nowMs &&
    state.round === null &&
    isSteady(state) &&
    definition.intervalMs >= SHORTEST_INTERVAL_WITH_LEAD_MS &&
    isTick(definition, nextTickAt);
  if (isRoutine && deps.scheduler.pacer.mayBook(id, nextTickAt))
    openWhenAdmitted(decisions, scheduled, nextTickAt, deps);
}

/** An agent has said that its probe is overdue, so the round's silence no longer means that an `up` is being held. */
export function noteOverdue(
  decisions: Decisions,
  { monitor, round }: OverdueProbe,
  nowMs: number,
  { scheduler }: Pick<RoundDeps, 'scheduler'>,
): void {
  const scheduled = scheduler.get(monitor);
  if (scheduled === undefined || decisions.read(scheduled).state.round?.id !== round) return;
  if (scheduler.pacer.isOverloaded(monitor)) return;
  decisions.apply(scheduled, { type: 'hurry', at: nowMs, isOverdue: true });
  scheduler.pacer.noteOverdue(monitor, round);
}

/** A round that must wait for its server changes nothing, and is due again when the pacer calls it. */
function openWhenAdmitted(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  nowMs: number,
  deps: RoundDeps,
): void {
  const { definition } = scheduled;
  const { state, nextTickAt } = decisions.read(scheduled);
  const awaitsAbilities = deps.exclusions.awaitsAbilities?.(definition) === true;
  const chosen = chooseRegions(definition, deps.enrolled, deps.exclusions);
  const { members } = chosen;
  const countAsked = (restraint: Restraint): number =>
    rotates(state, restraint) ? 1 : members.length;
  const admission =
    state.round === null && !awaitsAbilities
      ? deps.scheduler.pacer.admit({ definition, state, nextTickAt, members, countAsked }, nowMs)
      : UNPACED;
  if (admission === null) return;
  if (nextTickAt <= nowMs) scheduleNextTick(decisions, scheduled, nowMs, admission);
  if (awaitsAbilities) postponeRound(decisions, scheduled, nowMs + AWAIT_ABILITIES_MS);
  else openRound(decisions, scheduled, { ...chosen, admission }, nowMs, deps);
}

function postponeRound(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  wantsRoundAt: number,
): void {
  const { state, nextTickAt, attempts } = decisions.read(scheduled);
  decisions.write(scheduled, { state: { ...state, wantsRoundAt }, nextTickAt, attempts });
}

/** A second opinion that has arrived comes before the deadline that waits for it. */
function passTime(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  nowMs: number,
  deps: RoundDeps,
): void {
  const { opinion } = scheduled;
  if (opinion !== undefined && opinion.at <= nowMs) decisions.apply(scheduled, opinion);
  const spare = prepareConfirmingRound(decisions, scheduled, nowMs, deps);
  decisions.apply(scheduled, { type: 'time', at: nowMs, ...spare });
}

/** While a target hangs, the confirming round is asked before this one closes, and needs its id now. */
function prepareConfirmingRound(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  nowMs: number,
  { scheduler, enrolled, exclusions, newRoundId }: RoundDeps,
): Excluded & { spare?: Uuid7 } {
  const { state } = decisions.read(scheduled);
  const idAt = spareIdAt(state, Math.max(nowMs, state.clock));
  if (idAt === null || scheduler.pacer.isOverloaded(scheduled.definition.id)) return {};
  if (!hasAskedEarly(state)) {
    if (decisions.askedEarly + 1 > scheduler.roomForConfirmingRounds) return {};
    decisions.askedEarly += 1;
  }
  const { quarantined, drained } = chooseRegions(scheduled.definition, enrolled, exclusions);
  return { spare: newRoundId(idAt), quarantined, drained };
}

function scheduleNextTick(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  nowMs: number,
  { waitedMs, isLate }: Admission,
): void {
  const { id, intervalMs } = scheduled.definition;
  const { state, nextTickAt: tickAt, attempts } = decisions.read(scheduled);
  // A round that waits for its server is not late, and a monitor has no checks to miss before its first.
  decisions.ticks.push(isLate === true ? tickAt : Math.min(nowMs, tickAt + waitedMs));
  const dueAt = state.verdict === null ? tickAt + waitedMs : tickAt;
  decisions.counts.missedRounds += missedTicks(intervalMs, dueAt, nowMs);
  const nextTickAt = nextTick(id, intervalMs, nowMs);
  decisions.write(scheduled, { state, nextTickAt, attempts });
}

/** The engine answers with an `ask`, which becomes jobs. While a round is still open, it skips this one. */
function openRound(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  asking: ReturnType<typeof chooseRegions> & { readonly admission: Admission },
  nowMs: number,
  { reporting, secondOpinions, newRoundId }: RoundDeps,
): void {
  const { definition } = scheduled;
  const asksAll = scheduled.asksAll === true || decisions.recoveries?.needsQuorum(definition.id);
  const { members, quarantined, drained, admission } = asking;
  const { waitedMs, isSparing, isAlone, isCrowded, apartMs } = admission;
  // The engine's time may be ahead of a clock that was set back; the id must match it.
  const at = Math.max(nowMs, decisions.read(scheduled).state.clock);
  const round = newRoundId(at);
  const borrowed = secondOpinions?.borrowedFor(definition);
  decisions.apply(scheduled, {
    type: 'round.due',
    at,
    round,
    borrowed,
    asksAll,
    isSparing,
    isAlone,
    isCrowded,
    apartMs,
    longestHoldMs:
      asksAll === true || admission.isAwaited ? 0 : longestHoldMs(scheduled, nowMs - waitedMs),
    reporting,
    members,
    quarantined,
    drained,
    waitedMs,
  });
}

/** A round that is off the schedule was requested or is overdue, so somebody waits for it. */
function longestHoldMs({ definition, nextTickAt }: ScheduledMonitor, dueAt: number): number {
  const holdMs = unchangedHoldMs(definition.intervalMs);
  const isOnSchedule = isTick(definition, nextTickAt) && dueAt - nextTickAt < holdMs;
  return isOnSchedule && isProbed(definition.check) ? holdMs : 0;
}
