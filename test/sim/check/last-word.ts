/** I12: the committed incidents go through the alert router, and its last messages must be true. */
import type { AlertChange, RoutingConfig } from '@trustmonitor/alerting';
import { NO_ALERTS, route } from '@trustmonitor/alerting/routing';
import type { Verdict } from '@trustmonitor/protocol';
import { incidentFacts } from '../../../packages/coordinator/src/messages/facts.ts';
import type { Committed } from '../model/store.ts';
import { Breach } from './breach.ts';

const SETTLED_MS = 120_000;
const STEPS = { open: 'opened', update: 'updated', resolve: 'resolved' } as const;

interface Change extends AlertChange {
  readonly monitor: string;
  readonly verdict: Verdict;
  readonly atMs: number;
}

export class LastWord {
  readonly #config: RoutingConfig;
  readonly #restatesFlapping: boolean;
  readonly #changes: Change[] = [];
  /** By channel and monitor. */
  readonly #words = new Map<string, Verdict>();
  #state = NO_ALERTS;
  #dueAtMs = Infinity;

  constructor(channels: readonly string[], restatesFlapping: boolean) {
    this.#restatesFlapping = restatesFlapping;
    this.#config = {
      version: '1',
      tree: {},
      channels: new Map(channels.map((id) => [id, { maxItems: 100 }])),
      subjects: new Map(),
      silences: [],
      regionsOut: new Map(),
      mutesOf: () => [],
    };
  }

  committed({ incidents }: Committed, atMs: number): void {
    for (const {
      scheduled: { definition },
      effect,
    } of incidents) {
      const verdict = effect.step === 'resolve' ? 'up' : effect.verdict;
      const facts = incidentFacts(definition, { id: effect.incident.id, verdict, regionsDown: [] });
      const id = this.#changes.length;
      this.#changes.push({
        id,
        step: STEPS[effect.step],
        facts,
        monitor: definition.id,
        verdict,
        atMs,
      });
    }
  }

  /** Call at the end. Looks at every change that stood for two minutes, and at each monitor's last. */
  require(): void {
    const latest = new Map<string, Change>();
    const looks = this.#changes.map((change) => ({ atMs: change.atMs + SETTLED_MS, change }));
    for (const next of [...this.#changes, ...looks].toSorted((a, b) => a.atMs - b.atMs)) {
      while (this.#dueAtMs <= next.atMs) this.#route(this.#dueAtMs, []);
      if ('step' in next) {
        latest.set(next.monitor, next);
        this.#route(next.atMs, [next]);
      } else if (latest.get(next.change.monitor) === next.change) this.#compare(next.change);
    }
  }

  #route(atMs: number, news: readonly AlertChange[]): void {
    const { state, sends, nextAtMs } = route(this.#state, { atMs, news }, this.#config);
    this.#state = state;
    this.#dueAtMs = nextAtMs ?? Infinity;
    for (const { channel, items } of sends) {
      for (const { step, news: id, verdict } of items) {
        const change = this.#changes[id];
        const isDropped = !this.#restatesFlapping && verdict !== undefined && step === 'updated';
        if (change === undefined || isDropped) continue;
        this.#words.set(`${channel} ${change.monitor}`, verdict ?? change.verdict);
      }
    }
  }

  #compare({ monitor, verdict }: Change): void {
    for (const channel of this.#config.channels.keys()) {
      const word = this.#words.get(`${channel} ${monitor}`) ?? 'up';
      if (word !== verdict)
        throw new Breach('I12', `${monitor} is ${verdict}, but ${channel} last heard ${word}`);
    }
  }
}
