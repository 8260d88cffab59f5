/** Targets, people and inboxes around a router. It does what a coordinator does, and records the night for the judge. */
import type { AlertChange, AlertFacts, RoutingConfig } from '@trustmonitor/alerting';
import type { AlertState, route, RoutingState, splitOff } from '@trustmonitor/alerting/routing';
import { applyHours } from '@trustmonitor/alerting';
import { goesWith } from './composites.ts';
import { configure, RECOVERS_WITHIN_MS, select, type Watched } from './configure.ts';
import { Episodes } from './episodes.ts';
import type { Change, Moment, Night } from './night.ts';
import {
  CALL_MS,
  CHANNELS,
  findOnCall,
  MINUTE,
  readInbox,
  REMIND_EVERY_MS,
  STEP_MS,
  WEBHOOK,
} from './people.ts';
import type { Setup } from './setup.ts';
import { describeTargets, isOutage } from './truth.ts';

export interface Router {
  readonly route: typeof route;
  readonly splitOff: typeof splitOff;
  readonly applyHours?: typeof applyHours;
}

/** In this world a fault reaches all that it will within a minute. What breaks later is another. */
const SPREAD_MS = MINUTE;
const START_MS = Date.parse('2026-01-07T01:00:00Z');

export const PARTIAL = { verdict: 'partial', severity: 'error', regionsDown: ['eu'] } as const;

export class World {
  readonly #moments: Moment[] = [];
  readonly #targets = new Map<string, Watched>();
  readonly #router: Router;
  readonly #setup: Setup;
  readonly #news: AlertChange[] = [];
  #state: RoutingState = { alerts: new Map(), groups: new Map(), monitors: new Map() };
  #atMs: number;
  #dueMs = Infinity;
  #backAtMs = 0;
  #events = 0;
  #edits = 0;
  /** Those that no moment has yet, the future ones included. */
  #changes: Change[] = [];
  #failing: string[] = [];
  #shift = 0;
  /** When each began. */
  readonly #faultsMs = new Map<string, number>();
  readonly #episodes = new Episodes();
  readonly #answered = new Set<string>();
  /** By episode: whether it was down in all regions when a person last acknowledged it. */
  readonly #isAnsweredInFull = new Map<string, boolean>();
  readonly #ackEndsMs = new Map<string, number>();

  constructor(router: Router, setup: Setup = {}) {
    this.#router = router;
    this.#setup = setup;
    this.#atMs = setup.day?.startMs ?? START_MS;
  }

  get(id: string): Watched {
    if (!this.#targets.has(id))
      this.#targets.set(id, {
        id,
        client: this.#setup.chooseClient?.(),
        needs: [],
        members: [],
        route: 'wakes',
        team: 'web',
      });
    return this.#targets.get(id)!;
  }

  get hasRareMoves(): boolean {
    return this.#setup.hasRareMoves === true;
  }

  get ids(): string[] {
    return [...this.#targets.keys()];
  }

  edit(id: string, changes: Partial<Watched>): void {
    const one = Object.assign(this.get(id), changes);
    this.#edits += 1;
    one.site = one.host ?? one.site;
    this.#noteChange(id);
    if (changes.team) one.ack = undefined;
    if (changes.team ?? changes.route ?? changes.hasOwnAlerts !== undefined)
      for (const part of [id, ...one.members]) this.get(part).ack &&= 'given';
  }

  fail(id: string): void {
    const one = this.get(id);
    if (one.down) return;
    for (const member of one.members) this.fail(member);
    if (this.get(id).down) return;
    const key = `${id}#${this.#events}`;
    this.#faultsMs.set(key, this.#atMs);
    const faults = [...this.#findFaults(one), key];
    one.down = { key, episode: key, sinceMs: this.#atMs, faults };
    one.lastOutage = key;
    one.isUnobserved = false;
    this.#emit('opened', one);
    for (const whole of this.#targets.values())
      if (whole.members.includes(id) && whole.members.every((part) => this.get(part).down))
        this.fail(whole.id);
  }

  /** Those that have just reached its host or its dependents, and any that keeps a dependency down. */
  #findFaults(one: Watched): string[] {
    const healthyAtMs = this.#atMs - (one.intervalMs ?? 1);
    const isSpreading = (fault: string) => healthyAtMs < this.#faultsMs.get(fault)! + SPREAD_MS;
    const faults = new Set<string>();
    for (const other of this.#targets.values()) {
      if (!isOutage(one) || !isOutage(other)) continue;
      const { id, host, needs, down, team } = other;
      // A dependent that has a cause already does not link two of its dependencies.
      const isCause = needs.includes(one.id) && !needs.some((need) => this.get(need).down);
      const isNear = isCause || (host !== undefined && host === one.host);
      // Another team is owed a page of its own.
      if (down && isNear && team !== one.team) this.#noteChange(one.id);
      for (const fault of down?.faults ?? [])
        if (one.needs.includes(id) || (isNear && isSpreading(fault))) faults.add(fault);
    }
    if (![...faults].every(isSpreading)) this.#noteChange(one.id);
    return [...faults].toSorted((a, b) => this.#faultsMs.get(a)! - this.#faultsMs.get(b)!);
  }

  #noteChange(id: string | null, atMs = this.#atMs): void {
    this.#changes.push({ id, atMs });
  }

  /** The inbox's messages stop arriving, or arrive again. */
  breakInbox(inbox: string, isBroken: boolean): void {
    this.#failing = [...this.#failing.filter((one) => one !== inbox), ...(isBroken ? [inbox] : [])];
    this.#edits += 1;
    this.#noteChange(null);
  }

  /** It fails in another way, as while its server restarts. */
  changeReason(id: string): void {
    const one = this.get(id);
    // Any other alert has an update only when it gets worse.
    if (!one.down || (one.facts?.kind ?? 'incident') !== 'incident') return;
    if (one.ack !== 'binding') this.#changes.push({ id, atMs: this.#atMs, outlastsPage: true });
    this.#emit('updated', one);
  }

  /** An outage in some regions becomes one in all. Only an answer to an equally bad outage of its episode covers that. */
  worsen(id: string): void {
    const one = this.get(id);
    if (!one.down || one.facts?.severity !== PARTIAL.severity) return;
    const isCovered = this.#isAnsweredInFull.get(one.down.episode) === true;
    this.edit(id, { facts: {}, ack: isCovered ? one.ack : undefined });
    this.#emit('updated', one);
  }

  silence(id: string, forMs: number): void {
    this.edit(id, { silencedUntilMs: this.#atMs + forMs });
    this.#noteChange(id, this.#atMs + forMs);
  }

  handOver(): void {
    this.#shift += 1;
    this.#edits += 1;
    this.#changes.push({ id: null, atMs: this.#atMs, outlastsPage: true });
  }

  fix(id: string): void {
    const one = this.get(id);
    if (!one.down) return;
    const { faults } = one.down;
    // What has relied on it may page now.
    const rest = [...this.#targets.values()].filter((other) => other !== one && other.down);
    const isOfIt = ({ down }: Watched) => down?.faults.some((fault) => faults.includes(fault));
    const waitMs = rest.some((other) => other.ack && isOfIt(other)) ? RECOVERS_WITHIN_MS : 0;
    if (rest.length > 0) this.#changes.push({ id, atMs: this.#atMs, outlastsPage: true, waitMs });
    this.#emit('resolved', one);
    Object.assign(one, { down: undefined, isUnobserved: false });
    if (one.members.length > 0 && one.members.every((part) => this.get(part).down))
      this.fix(one.members.at(-1)!);
    for (const other of this.#targets.values()) {
      // What outlasts a fault may page again.
      if (isOfIt(other) || other.members.length + one.members.length > 0) other.ack &&= 'given';
      if (other.members.includes(id)) this.fix(other.id);
    }
  }

  /**
   * The person on call answers a page or a chat message. As for a reply to an SMS, the coordinator acknowledges its
   * whole group, but the person has answered only for what the inboxes showed.
   */
  acknowledge(id: string): void {
    this.wait(1);
    const one = this.get(id);
    const heard = this.#moments.flatMap(({ messages, targets }) => {
      const isSame = targets.some(({ down }) => down && down.episode === one.down?.episode);
      const keys = [one.down?.key, isSame && `flapping/${id}`];
      return messages.filter(({ key, says }) => keys.includes(key) && says === 'down');
    });
    if (heard.length === 0) return;
    const shown = this.#listShown();
    const read = ({ down }: Watched) => this.#state.alerts.get(down?.key ?? '');
    const group = read(one)?.member?.group;
    const isNew = one.ack === undefined && read(one)?.acknowledged === null;
    for (const other of this.#targets.values()) {
      if (other !== one && (group === undefined || read(other)?.member?.group !== group)) continue;
      if (read(other)?.acknowledged === null) this.#answer(other, !shown.has(other.down?.episode));
      // A person who was shown that all of a composite's members are down knows of its outage.
      const parts = other.members.map((member) => this.get(member));
      const isShown = ({ down }: Watched): boolean => down !== undefined && shown.has(down.episode);
      if (isShown(other) || (parts.length > 0 && parts.every(isShown))) other.ack ??= 'given';
    }
    const isPart = [...this.#targets.values()].some(({ members }) => members.includes(id));
    if (!isNew || isPart || heard.every(({ by }) => by === 'chat')) return;
    for (const part of [one, ...one.members.map((member) => this.get(member))])
      if (part === one || goesWith(part, one, [...this.#targets.values()])) part.ack = 'binding';
  }

  /** The episodes that any inbox has been told of. */
  #listShown(): Set<string | undefined> {
    const keys = this.#moments.flatMap(({ messages, targets }) =>
      messages
        .flatMap(({ says, names }) => (says === 'down' ? names : []))
        .map((id) => targets.find((one) => one.id === id)?.down?.episode),
    );
    return new Set(keys);
  }

  /** All acknowledgements expire. */
  unacknowledge(): void {
    this.wait(1);
    if (this.#answered.size > 0) this.#noteChange(null);
    for (const one of this.#targets.values()) one.ack = undefined;
    for (const key of this.#answered) this.#ackEndsMs.set(key, this.#atMs);
    this.wait(1);
  }

  #answer(one: Watched, isInherited: boolean, by = findOnCall(this.#shift)): void {
    this.#answered.add(one.down!.key);
    if (!isInherited)
      this.#isAnsweredInFull.set(one.down!.episode, one.facts?.severity !== PARTIAL.severity);
    this.#ackEndsMs.delete(one.down!.key);
    const ack = { by, isForGroup: true, ...(isInherited && { isInherited }) };
    this.#emit('acknowledged', one, { ack });
  }

  /** Without waiting for the router. */
  split(id: string): void {
    const { alerts } = this.#state;
    const alert = alerts.get(this.get(id).down?.key ?? '');
    if (!alert?.member) return;
    const rest = [...alerts.values()].filter(
      (one) => one !== alert && one.member?.group === alert.member?.group,
    );
    this.#store(this.#router.splitOff(alert, rest, this.#atMs, this.#events));
    for (const part of this.get(id).members) this.get(part).ack &&= 'given';
    const down = { ...this.get(id).down!, faults: [`${id}#${this.#edits}.${this.#atMs} apart`] };
    this.#faultsMs.set(down.faults[0]!, down.sinceMs);
    Object.assign(this.get(id), { ack: undefined, host: undefined, down });
    this.#noteChange(id);
  }

  /** Votes that could not be stored show it up. Signed ones confirm or refute that a little later. */
  doubt(id: string): void {
    for (const recoveredAtMs of [this.#atMs, undefined]) {
      this.wait(5_000);
      const alert = this.#state.alerts.get(this.get(id).down?.key ?? '');
      if (alert) this.#store([{ ...alert, recoveredAtMs }]);
    }
    for (const one of this.#targets.values()) one.ack &&= 'given';
    this.#noteChange(id);
  }

  /** The state comes back from JSON, in another order, after the server has been away. */
  restart(awayMs = 30_000): void {
    const reload = <T>(map: ReadonlyMap<string, T>) =>
      new Map((JSON.parse(JSON.stringify([...map])) as [string, T][]).toReversed());
    const { alerts, groups, monitors } = this.#state;
    this.#state = { alerts: reload(alerts), groups: reload(groups), monitors: reload(monitors) };
    this.#backAtMs = this.#atMs += awayMs;
  }

  wait(ms: number): void {
    const [untilMs, config] = [this.#atMs + ms, this.#configure()];
    this.#turn(config);
    // A coordinator sweeps every five seconds. Only the first sweep after a change finds anything.
    for (let sweepMs = 5_000; this.#atMs < untilMs; sweepMs = 2 * MINUTE) {
      if (this.#dueMs <= this.#atMs) throw new Error('the router asks for a time that is over');
      this.#atMs = Math.min(untilMs, this.#dueMs, this.#atMs + sweepMs);
      this.#turn(config);
    }
  }

  /** Fixes everything, and waits for the morning. */
  end(): Night {
    for (const id of this.ids) {
      this.fix(id);
    }
    this.wait(3 * MINUTE + this.#batchMs);
    this.#backAtMs = this.#atMs += 300 * MINUTE;
    this.wait(MINUTE);
    this.wait(this.#batchMs);
    const times = { stepMs: STEP_MS, remindEveryMs: REMIND_EVERY_MS, callMs: CALL_MS };
    return { moments: this.#moments, ...times, batchMs: this.#batchMs };
  }

  get #batchMs(): number {
    return Math.max(0, ...Object.values(this.#setup.batching ?? {}));
  }

  #store(alerts: readonly AlertState[]): void {
    const changed = alerts.map((one) => [one.facts.key, one] as const);
    this.#state = { ...this.#state, alerts: new Map([...this.#state.alerts, ...changed]) };
  }

  #emit(step: AlertChange['step'], one: Watched, more: Partial<AlertFacts> = {}): void {
    const { key, sinceMs } = one.down!;
    const facts: AlertFacts = {
      key,
      kind: 'incident',
      monitor: select(one),
      severity: 'critical',
      verdict: 'down',
      regionsDown: [],
      dependsOn: one.needs,
      settleMs: RECOVERS_WITHIN_MS,
      alerts: null,
      failedAtMs: sinceMs,
      passedAtMs: sinceMs - (one.intervalMs ?? 1),
      signs: one.host === undefined ? [] : [{ reason: 'address', place: one.host, failure: '500' }],
      ...(one.about && { about: one.about }),
      ...one.facts,
      ...more,
    };
    this.#news.push({ id: (this.#events += 1), step, facts });
  }

  /** An outage begins or ends when the server sees that: not while it is away, and under the maintenance of that moment. */
  #countChange({ step, facts: { key, kind, monitor } }: AlertChange): void {
    const one = this.get(monitor!.id);
    if (step === 'opened') {
      const isCounted = kind === 'incident' && one.planned !== true;
      const episode = this.#episodes.fail(one.id, key, this.#atMs, isCounted);
      if (episode === key) one.ack = undefined;
      if (one.down?.key === key) one.down = { ...one.down, episode };
    } else if (step === 'resolved') {
      this.#episodes.recover(one.id, this.#atMs);
      if (!this.#episodes.isFlapping(one.id, this.#atMs)) one.ack = undefined;
    }
  }

  #turn(config: RoutingConfig): void {
    for (const change of this.#news) this.#countChange(change);
    const routed = this.#router.route(
      this.#state,
      { atMs: this.#atMs, news: this.#news.splice(0) },
      (this.#router.applyHours ?? applyHours)(config, this.#atMs),
    );
    [this.#state, this.#dueMs] = [routed.state, routed.nextAtMs ?? Infinity];
    const { fromMs = 0, untilMs = 0 } = this.#setup.day ?? {};
    const isDay = fromMs <= this.#atMs && this.#atMs < untilMs;
    if (isDay !== (this.#moments.at(-1)?.isDay ?? isDay)) this.#noteChange(null);
    const { due = [], later = [] } = Object.groupBy(this.#changes, ({ atMs }) =>
      atMs <= this.#atMs ? 'due' : 'later',
    );
    this.#changes = later;
    const {
      people = [],
      webhook = [],
      clients = [],
    } = Object.groupBy(routed.sends, ({ channel }) =>
      CHANNELS.has(channel) ? 'people' : channel === WEBHOOK[0] ? 'webhook' : 'clients',
    );
    const now = { atMs: this.#atMs, shift: this.#shift, isDay };
    this.#moments.push({
      atMs: this.#atMs,
      targets: describeTargets(this.#targets, this.#episodes, now),
      messages: people.flatMap((send) => readInbox(send)),
      toWebhook: webhook.flatMap((send) => readInbox(send)),
      toClients: clients,
      changes: due,
      failing: this.#failing,
      onCall: findOnCall(this.#shift),
      backAtMs: this.#backAtMs,
      isDay,
    });
    for (const { key, from } of routed.inheritedAcks)
      this.#answer(
        this.get(key.split('#')[0]!),
        true,
        routed.state.alerts.get(from)?.acknowledged?.by,
      );
    if (this.#news.length > 0) this.#turn(config);
  }

  #configure(): RoutingConfig {
    const now = {
      edits: this.#edits,
      shift: this.#shift,
      ackEndsMs: this.#ackEndsMs,
      failing: this.#failing,
    };
    return configure(this.#targets, this.#setup, now);
  }
}
