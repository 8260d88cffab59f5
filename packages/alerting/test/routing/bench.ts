/** A test harness for the router: controls time and incidents, and records notifications. */
import type { Monitor, Verdict } from '@trustmonitor/protocol';
import type {
  AlertFacts,
  ItemStep,
  InheritedAck,
  OtherMembers,
  AlertChange,
  RoutingConfig,
} from '../../src/index.ts';
import {
  NO_ALERTS,
  escalate,
  fromStoredAlert,
  fromStoredGroup,
  fromStoredMonitor,
  route,
  toStoredAlert,
  toStoredGroup,
  type AlertState,
  type RoutingState,
} from '../../src/routing/index.ts';

export const SECOND = 1_000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;
/** A Wednesday, 12:00 UTC. */
export const T0 = Date.parse('2026-01-07T12:00:00Z');

export interface Delivered {
  readonly atMs: number;
  readonly channel: string;
  readonly alert: string;
  readonly step: ItemStep;
  readonly news: number;
  readonly verdict?: Verdict;
  readonly others?: OtherMembers | undefined;
  /** Number of the message that it was in. */
  readonly message: number;
}

type Facts = Partial<Omit<AlertFacts, 'monitor'>> & {
  monitor?: (Partial<Monitor> & { teams?: string[] }) | null;
};

export class Bench {
  state: RoutingState = NO_ALERTS;
  atMs = T0;
  nextAtMs: number | null = null;
  config: RoutingConfig;
  readonly delivered: Delivered[] = [];
  readonly ended: AlertState[] = [];
  inheritedAcks: readonly InheritedAck[] = [];
  #news = 0;
  #messages = 0;

  /** Defaults: channels `ops` and `team`, without grouping. */
  constructor(config: Partial<RoutingConfig> = {}) {
    this.config = {
      version: '1',
      tree: { groupIntervalMs: 0 },
      channels: new Map(['ops', 'team'].map((id) => [id, { maxItems: 100, receiver: null }])),
      subjects: new Map(),
      silences: [],
      regionsOut: new Map(),
      mutesOf: () => [],
      ...config,
    };
  }

  set(config: Partial<RoutingConfig>): void {
    this.config = { ...this.config, ...config };
  }

  /** Delivers alert events at the current time. */
  emit(...some: readonly (readonly [AlertChange['step'], string, Facts?])[]): void {
    this.#turn(
      some.map(([step, key, facts = {}]) => {
        this.#news += 1;
        return { id: this.#news, step, facts: factsOf(key, facts) };
      }),
    );
  }

  open(key: string, facts: Facts = {}): void {
    this.emit(['opened', key, facts]);
  }

  resolve(key: string, facts: Facts = {}): void {
    this.emit(['resolved', key, { verdict: 'up', ...facts }]);
  }

  /** Escalates by hand, and lets the router take its turn. */
  escalate(key: string, request: { news?: number; channel?: string } = {}) {
    const asked = { atMs: this.atMs, news: this.#news, ...request };
    const result = escalate(this.state.alerts.get(key)!, asked, this.config);
    if (result.outcome === 'escalated') {
      this.state = { ...this.state, alerts: new Map(this.state.alerts).set(key, result.alert) };
    }
    this.#turn([]);
    return result;
  }

  /** Advances time, firing the router's timers. */
  wait(ms: number): void {
    const until = this.atMs + ms;
    let due = this.nextAtMs ?? Infinity;
    while (due <= until) {
      this.atMs = Math.max(this.atMs, due);
      const next = this.#turn([]);
      if (next <= due) throw new Error(`it asks again for ${new Date(due).toISOString()}`);
      due = next;
    }
    this.atMs = until;
    this.#turn([]);
  }

  /** The notifications since the last call, such as `ops opened a`. */
  takeSent(): string[] {
    const words = this.delivered.map(({ channel, step, alert }) => `${channel} ${step} ${alert}`);
    this.delivered.length = 0;
    return words;
  }

  get messages(): number {
    return this.#messages;
  }

  holdOf(key: string, channel = 'ops') {
    const alert = this.state.alerts.get(key);
    return alert?.receivers.find((one) => one.channel === channel)?.hold ?? null;
  }

  /** Returns the time of the next timer. */
  #turn(news: readonly AlertChange[]): number {
    // Stored and read again, as it is between two turns.
    const { atMs } = this;
    const routed = route(this.state, { atMs, news }, this.config);
    this.state = {
      alerts: revived(routed.state.alerts, toStoredAlert, fromStoredAlert),
      groups: revived(routed.state.groups, toStoredGroup, fromStoredGroup),
      monitors: revived(routed.state.monitors, (memory) => memory, fromStoredMonitor),
    };
    this.nextAtMs = routed.nextAtMs;
    this.inheritedAcks = routed.inheritedAcks;
    this.ended.push(...routed.ended);
    for (const { channel, items } of routed.sends) {
      this.#messages += 1;
      const message = this.#messages;
      this.delivered.push(...items.map((item) => ({ ...item, atMs, channel, message })));
    }
    return routed.nextAtMs ?? Infinity;
  }
}

function revived<T, Stored>(
  map: ReadonlyMap<string, T>,
  write: (value: T) => Stored,
  read: (stored: Stored) => T,
): Map<string, T> {
  const revive = (value: T): T => read(JSON.parse(JSON.stringify(write(value))) as Stored);
  return new Map([...map].map(([key, value]) => [key, revive(value)]));
}

function factsOf(key: string, { monitor, ...facts }: Facts = {}): AlertFacts {
  return {
    key,
    kind: 'incident',
    monitor:
      monitor === null
        ? null
        : { id: key.split('#')[0] ?? key, group: null, labels: {}, ...monitor },
    severity: 'critical',
    verdict: 'down',
    regionsDown: ['eu', 'us'],
    dependsOn: [],
    settleMs: 65 * SECOND,
    alerts: null,
    ...facts,
  };
}
