/**
 * Routes unrecorded outages like incidents, by the same pure router and a state in memory. It knows
 * only these outages: a recorded one is not checked now, and would inhibit others after its end.
 */
import {
  NO_ALERTS,
  maySee,
  receiversOf,
  route,
  type AlertFacts,
  type AlertChange,
} from '@trustmonitor/alerting';
import type { RoutingConfig, RoutingState, Send } from '@trustmonitor/alerting';
import { incidentFacts } from '../../messages/facts.ts';
import { newRoundId } from '../../../core/rounds/round-id.ts';
import type { FiringNotice } from '../notices/notices.ts';
import type { FallbackOutage } from './fallback-rounds.ts';
import type { Memberships } from '../../../platform/teams/index.ts';

/** One message to one channel. */
export interface FallbackMessage {
  readonly channel: string;
  readonly isOver: boolean;
  /** The channel belongs to teams that do not have these monitors. */
  readonly isWithheld: boolean;
  readonly notices: FiringNotice[];
  /** Those of `notices` whose recovery the channel wants. */
  readonly awaited: FiringNotice[];
}

export class FallbackRouter {
  #state: RoutingState = NO_ALERTS;
  #lastNews = 0;
  /** By monitor. */
  readonly #down = new Map<string, AlertFacts>();
  /** By the key of their alert. */
  readonly #notices = new Map<string, { notice: FiringNotice; facts: AlertFacts }>();

  /** `outages`: all that last now. Returns the messages that are due, in order. */
  step(
    outages: readonly FallbackOutage[],
    config: RoutingConfig,
    atMs: number,
    memberships: Memberships,
  ): FallbackMessage[] {
    const lasting = new Set(outages.map(({ monitor }) => monitor.id));
    const news: AlertChange[] = [];
    for (const [monitor, facts] of this.#down) {
      if (lasting.has(monitor)) continue;
      this.#down.delete(monitor);
      news.push({ id: ++this.#lastNews, step: 'resolved', facts });
    }
    for (const outage of outages.filter(({ monitor }) => !this.#down.has(monitor.id))) {
      news.push({
        id: ++this.#lastNews,
        step: 'opened',
        facts: this.#begin(outage, atMs, memberships),
      });
    }
    const { state, sends } = route(this.#state, { atMs, news }, config);
    this.#state = state;
    return sends.flatMap((send) => this.#split(send, config));
  }

  #begin({ monitor, reason }: FallbackOutage, atMs: number, memberships: Memberships): AlertFacts {
    const incident = incidentFacts(monitor, {
      id: newRoundId(atMs),
      verdict: 'down',
      regionsDown: [],
    });
    const teams = memberships.get(monitor.id) ?? [];
    const facts = { ...incident, monitor: incident.monitor && { ...incident.monitor, teams } };
    this.#down.set(monitor.id, facts);
    const notice: FiringNotice = {
      topic: 'outage.unrecorded',
      subject: monitor.id,
      detail: `${monitor.name} is down${reason === '' ? '' : ` (${reason})`}`,
      blinds: false,
      sinceMs: atMs,
      isNotified: true,
    };
    this.#notices.set(facts.key, { notice, facts });
    return facts;
  }

  /** A notice's message holds either alerts or recoveries. Flapping has none. */
  #split({ channel, items }: Send, config: RoutingConfig): FallbackMessage[] {
    const messages: FallbackMessage[] = [];
    for (const { alert, step } of items) {
      const known = this.#notices.get(alert);
      if (known === undefined) continue;
      const { notice, facts } = known;
      const [isOver, isWithheld] = [step === 'resolved', !maySee(channel, facts, config)];
      const last = messages.at(-1);
      if (last?.isOver !== isOver || last.isWithheld !== isWithheld)
        messages.push({ channel, isOver, isWithheld, notices: [], awaited: [] });
      const receivers = receiversOf(this.#state.alerts.get(alert));
      messages.at(-1)?.notices.push(notice);
      if (receivers.some((one) => one.channel === channel && one.onResolve))
        messages.at(-1)?.awaited.push(notice);
    }
    return messages;
  }
}
