/** Runs the router over events of the past, with its timers, and returns the pages. Nothing is sent. */
import { HOUR_MS, isSelected } from '@trustmonitor/protocol';
import { hasOnlyChats, readSends } from '../pages/inboxes.ts';
import { findPages, type Notification, type PageNews } from '../pages/pages.ts';
import { askDependencies, dependentsOf } from '../routing/holds/dependencies.ts';
import type { DependencyAnswer, RoutingConfig } from '../routing/model/config.ts';
import type { AlertChange, AlertFacts } from '../routing/model/facts.ts';
import type { Item } from '../routing/model/message.ts';
import { NO_ALERTS } from '../routing/model/state.ts';
import { listHoursChanges } from '../routing/receivers/route-hours.ts';
import { Router } from '../routing/turn/router.ts';

export interface PastEvent extends Pick<AlertChange, 'step' | 'facts'> {
  readonly atMs: number;
  /** For an acknowledgement: when it expired, or was taken back. */
  readonly ackUntilMs?: number | null;
}

export interface PastSettings {
  configAt(atMs: number): RoutingConfig;
  /** The rules before their hours are applied. */
  readonly tree: RoutingConfig['tree'];
  /** Messages to chats were pages at the time, whatever `hasOnlyChats` says of these settings. */
  readonly hadOnlyChats?: boolean;
}

/** A message to an inbox, with the events that it was about. */
type Sent<Event> = Notification<
  PageNews & { readonly item: Item; readonly event: Event | undefined }
>;

export interface RoutedPast<Event> {
  readonly messages: readonly Sent<Event>[];
  readonly pages: readonly Sent<Event>[];
}

/** A turn on each hour follows handovers, which come without an event or a timer. */
const SWEEP_MS = HOUR_MS;

/** Each yield is a moment at which the caller may let other work run. */
export function* routePast<Event extends PastEvent>(
  unsorted: readonly Event[],
  settings: PastSettings,
  untilMs: number,
): Generator<void, RoutedPast<Event>> {
  const events = unsorted.toSorted((a, b) => a.atMs - b.atMs);
  const fromMs = events[0]?.atMs ?? untilMs;
  const hoursMs = listHoursChanges(settings.tree, fromMs, untilMs).map(({ atMs }) => atMs);
  const ackEndsMs = new Map<string, number>();
  const messages: Sent<Event>[] = [];
  const router = new Router();
  let [state, next] = [NO_ALERTS, 0];
  for (let atMs = fromMs; atMs < untilMs; yield) {
    const news: AlertChange[] = [];
    for (let event = events[next]; event && event.atMs <= atMs; event = events[next]) {
      const { step, facts, ackUntilMs } = event;
      next += 1;
      news.push({ id: next, step, facts });
      if (step === 'acknowledged') ackEndsMs.delete(facts.key);
      if (typeof ackUntilMs === 'number') ackEndsMs.set(facts.key, ackUntilMs);
    }
    const config = settings.configAt(atMs);
    const open = [...state.alerts.values(), ...news].map(({ facts }) => facts);
    const answers = answerDependencies(open, () => events.slice(next), config, atMs);
    const routed = yield* router.turn(state, { atMs, news }, { ...config, ackEndsMs, answers });
    for (const sent of readSends(routed.sends, atMs, config.channels)) {
      const about = sent.news.map((one) => ({ ...one, event: events[one.item.news - 1] }));
      messages.push({ ...sent, news: about });
    }
    ({ state } = routed);
    const dueMs = Math.min(
      events[next]?.atMs ?? Infinity,
      routed.nextAtMs ?? Infinity,
      state.alerts.size === 0 ? Infinity : findSweep(hoursMs, atMs),
    );
    atMs = Math.max(dueMs, atMs + 1);
  }
  const countsChats = settings.hadOnlyChats === true || hasOnlyChats(settings.configAt(untilMs));
  return { messages, pages: findPages(messages, { countsChats }) };
}

const findSweep = (hoursMs: readonly number[], atMs: number): number =>
  Math.min(hoursMs.find((ms) => ms > atMs) ?? Infinity, atMs - (atMs % SWEEP_MS) + SWEEP_MS);

/** The fresh checks that the router asks for are not stored. A dependency fails from the first round of its next incident. */
function answerDependencies(
  open: readonly AlertFacts[],
  listComing: () => readonly PastEvent[],
  config: RoutingConfig,
  atMs: number,
): Map<string, DependencyAnswer> {
  const questions = open
    .flatMap((facts) => dependentsOf(facts, config))
    .flatMap((one) => askDependencies(one, atMs));
  if (questions.length === 0) return new Map();
  const failing = listComing().flatMap(({ step, facts: { kind, monitor, failedAtMs } }) =>
    step === 'opened' && kind === 'incident' && monitor && (failedAtMs ?? Infinity) <= atMs
      ? monitor
      : [],
  );
  return new Map(
    questions.map(({ key, dependency }) => {
      const named = failing.filter((one) =>
        typeof dependency === 'string' ? one.id === dependency : isSelected(one, dependency),
      );
      const down = named.map(({ id }) => ({ monitor: id, regions: null }));
      return [key, { checkedAtMs: atMs, failing: down }];
    }),
  );
}
