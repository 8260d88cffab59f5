/** The one alert that stands for a flapping monitor's incidents. `flapping.ts` decides when a monitor flaps. */
import type { Verdict } from '@trustmonitor/protocol';
import {
  CALM,
  calmDown,
  findLastWord,
  flappingFacts,
  flappingKey,
  noteChange,
  noteLastWord,
  standsAt,
} from './flapping.ts';
import { holdOfAlert, quietHold, type HoldContext } from './holds.ts';
import { resetTrack } from './reroute.ts';
import { tracksOf } from './tracks.ts';
import type {
  AlertChange,
  AlertFacts,
  AlertState,
  ItemStep,
  MonitorMemory,
  Track,
} from './types.ts';

/** The routing step in progress (`route.ts`). */
interface Turn {
  readonly around: HoldContext;
  readonly alerts: ReadonlyMap<string, AlertState>;
  readonly monitors: Map<string, MonitorMemory>;
  readonly isWatched: (monitor: string) => boolean;
  readonly open: (facts: AlertFacts, tracks: readonly Track[], news: number) => void;
  readonly put: (alert: AlertState) => void;
  readonly queue: (alert: AlertState, track: Track, step: ItemStep) => void;
}

export class FlappingAlerts {
  readonly #turn: Turn;

  constructor(turn: Turn) {
    this.#turn = turn;
  }

  /** Records a change of an incident for flap detection. */
  noteChange({ facts }: AlertState, news: AlertChange, known: AlertState | undefined): void {
    const { atMs } = this.#turn.around;
    if (facts.kind !== 'incident' || facts.monitor === null) return;
    const { id } = facts.monitor;
    if (!isChange(news, known) || !this.#turn.isWatched(id)) return;
    const before = this.#turn.monitors.get(id) ?? CALM;
    const after = noteChange(before, { news: news.id, isTurn: isTurn(news, known) }, atMs);
    this.#turn.monitors.set(id, after);
    if (before.flappingSinceMs === null && after.flappingSinceMs !== null) {
      this.#begin(flappingFacts(facts, id), news.id);
    }
  }

  #begin(facts: AlertFacts, news: number): void {
    const { config } = this.#turn.around;
    const known = this.#turn.alerts.get(facts.key);
    // If its end was not notified yet, nothing changes for channels that know of the flapping.
    const tracks =
      known?.tracks.map((one) =>
        one.knows === 'open' ? { ...one, told: news } : resetTrack(one),
      ) ?? tracksOf(facts, config);
    this.#turn.open(facts, tracks, news);
  }

  /** Uses the message of the last incident: that of the first may have been pruned. */
  end(monitor: string, { lastTurn }: MonitorMemory): void {
    const alert = this.#turn.alerts.get(flappingKey(monitor));
    if (alert === undefined) return;
    this.#turn.put({
      ...alert,
      over: { id: lastTurn ?? alert.newest, atMs: this.#turn.around.atMs },
    });
  }

  /** Corrects the channels whose last message about a flapping monitor is no longer true. */
  restate(monitor: string, memory: MonitorMemory): void {
    const { atMs } = this.#turn.around;
    const alert = this.#turn.alerts.get(flappingKey(monitor));
    if (alert === undefined || atMs < (standsAt(memory) ?? Infinity)) return;
    const verdict = this.#readVerdict(monitor);
    // Like a recovery, "up" passes a silence.
    if (verdict !== 'up' && holdOfAlert(alert, this.#turn.around) !== null) return;
    for (const track of alert.tracks) {
      if (track.knows !== 'open' || (track.isLeft === true && verdict !== 'up')) continue;
      if (findLastWord(memory, track.channel) === verdict) continue;
      if (quietHold(track, alert.facts, atMs) === null) this.#turn.queue(alert, track, 'updated');
    }
  }

  /** Tells of an acknowledgement in the channels that know the outage only as flapping. */
  passOnAck({ facts: { kind, monitor }, tracks, acknowledged }: AlertState): void {
    if (kind !== 'incident' || monitor === null) return;
    const flapping = this.#turn.alerts.get(flappingKey(monitor.id));
    if (flapping?.over !== null) return;
    const memory = this.#turn.monitors.get(monitor.id) ?? CALM;
    for (const track of flapping.tracks) {
      if (track.knows !== 'open' || track.isLeft === true) continue;
      if (findLastWord(memory, track.channel) === 'up') continue;
      if (tracks.some(({ channel, knows }) => channel === track.channel && knows === 'open'))
        continue;
      this.#turn.queue({ ...flapping, acknowledged }, track, 'acknowledged');
    }
  }

  #readVerdict(monitor: string): Verdict {
    return this.#turn.around.incidents.get(monitor)?.verdict ?? 'up';
  }

  /** A message about flapping gives the present state, and the latest incident's reason. */
  describe({ kind, monitor }: AlertFacts, step: ItemStep): { verdict?: Verdict; news?: number } {
    if (kind !== 'flapping' || monitor === null) return {};
    const news =
      step === 'acknowledged' ? null : (this.#turn.monitors.get(monitor.id)?.lastTurn ?? null);
    return { verdict: this.#readVerdict(monitor.id), ...(news !== null && { news }) };
  }

  noteLastWord({ kind, monitor }: AlertFacts, { channel }: Track, verdict: Verdict | null): void {
    if (monitor === null || verdict === null) return;
    const memory = this.#turn.monitors.get(monitor.id) ?? CALM;
    const knowsFlapping = kind === 'flapping' || findLastWord(memory, channel) !== undefined;
    if (memory.flappingSinceMs === null || !knowsFlapping) return;
    this.#turn.monitors.set(monitor.id, noteLastWord(memory, channel, verdict));
  }

  /** Ends the flapping of monitors that have become calm. */
  passTime(): void {
    const { atMs } = this.#turn.around;
    for (const [monitor, memory] of this.#turn.monitors) {
      const calmer = calmDown(memory, atMs);
      if (calmer === null) this.#turn.monitors.delete(monitor);
      else if (calmer !== memory) this.#turn.monitors.set(monitor, calmer);
      const isCalm = calmer === null || calmer.flappingSinceMs === null;
      if (memory.flappingSinceMs !== null && isCalm) this.end(monitor, memory);
    }
  }
}

/** Whether the event opens or resolves an incident. */
function isTurn({ step }: AlertChange, known: AlertState | undefined): boolean {
  if (step === 'resolved') return known?.over === null;
  return step !== 'acknowledged' && (known === undefined || known.over !== null);
}

/** A turn, or a change of verdict. */
function isChange(news: AlertChange, known: AlertState | undefined): boolean {
  return (
    isTurn(news, known) || (news.step === 'updated' && news.facts.verdict !== known?.facts.verdict)
  );
}
