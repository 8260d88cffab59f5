/**
 * Turns floods into bans, sends them to the ban helper, and reports them to the coordinator.
 *
 *     none -- floods, is not protected, and the quota has room ----------------> open
 *     open -- its time is over ------------------------------------------------> expired: the next is longer
 *     open -- an operator lifts it, it becomes protected, or the mode changes --> lifted: the next is a first
 *
 * A ban is saved before it is enforced, and reported once it is known whether it works (effect.ts). A lift is
 * reported only after the helper has confirmed it. The helper gets the whole list each time, so either side
 * can restart.
 */
import { randomBytes } from 'node:crypto';
import { FLOOD_ESCALATION, banAfter, deservesBan } from '@trustmonitor/alerting';
import {
  MAX_REPORTED_BANS,
  NOT_BANNED,
  formatTimestamp,
  makeUuid7,
  type BanNews,
  type BanOrders,
  type TrafficBan,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { sendBlocks } from '../../ban-helper/client.ts';
import { MAX_BLOCKS } from '../../ban-helper/protocol.ts';
import type { Sighting } from '../floods/flood-watch.ts';
import { floodWords, shownName, type Privacy } from '../floods/words.ts';
import type { TrafficClock } from '../../vitals/clock.ts';
import type { BanSettings, LogSource } from '../settings.ts';
import type { StateFile } from '../state-file.ts';
import { Audience } from './audience.ts';
import type { Crawlers } from '../crawlers.ts';
import { Effect, UNDECIDED } from './effect.ts';
import { endOf, isOpen, ledgerFile, pruned, type Entry, type Ledger } from './ledger.ts';
import { crawlerProtection, isConfirmed, protectionOf, type Protection } from './protection.ts';

export interface BansOptions {
  readonly sources: readonly LogSource[];
  readonly folder: string;
  readonly clock: Pick<TrafficClock, 'now'>;
  readonly crawlers: Crawlers;
  readonly log: Logger;
}

interface Service extends BanSettings {
  readonly audience: Audience;
  /** Flooding clients that are exempt, with the reason, so that each is logged once. */
  spared: ReadonlyMap<string, string>;
}

/** Time to put a client on the allow list after its ban was lifted. */
const GRACE_MS = 3_600_000;
const MAX_AT_ONCE = 250;
const UNCONFIRMED_PROXY =
  'it is likely a proxy: add it to trustedProxies, or to ban.confirmedProxies to ban it with all its clients';

export class Bans {
  readonly #options: BansOptions;
  readonly #file: StateFile<Ledger>;
  readonly #ledger: Ledger;
  readonly #services = new Map<string, Service>();
  /** The last response of each helper: an error, or null. */
  readonly #helperErrors = new Map<string, string | null>();
  /** Every entry is reported again after a restart; the coordinator knows it by its id. */
  readonly #reported = new WeakMap<Entry, string>();
  readonly #effects = new WeakMap<Entry, Effect>();
  readonly #changed = new Map<string, TrafficBan>();
  readonly #lifted = new Set<string>();
  #protection: Protection;

  private constructor(options: BansOptions, file: StateFile<Ledger>, ledger: Ledger) {
    this.#options = options;
    this.#file = file;
    this.#ledger = ledger;
    for (const { service, ban } of options.sources) {
      if (ban !== null)
        this.#services.set(service, { ...ban, audience: new Audience(), spared: new Map() });
    }
    this.#protection = protectionOf(options.sources, ledger.protect ?? []);
    this.#lift(
      ({ ban, name, helper }) =>
        this.#services.get(ban.service)?.helper !== helper || this.#protection(name) !== null,
    );
  }

  static async open(options: BansOptions): Promise<Bans> {
    const file = ledgerFile(options.folder, options.log);
    return new Bans(options, file, (await file.read()) ?? { entries: [], protect: null });
  }

  /** Decides which floods of a service to ban; `enforce` applies the bans. Returns what the alert says of each client that is spared. */
  async consider(
    service: string,
    sighting: Sighting,
    privacy: Privacy,
  ): Promise<ReadonlyMap<string, string>> {
    const { clock, crawlers, log } = this.#options;
    const settings = this.#services.get(service);
    if (settings === undefined) return new Map();
    const { helper, audience, minRequests, maxClientsPercent } = settings;
    const nowMs = clock.now();
    audience.note(sighting.clients, nowMs);
    const own = this.#ledger.entries.filter(
      (one) => one.ban.service === service && one.helper === helper,
    );
    const last = new Map(own.map((entry) => [entry.name, entry]));
    const banned = new Set(own.filter((entry) => isOpen(entry, nowMs)).map(({ name }) => name));
    const claiming = sighting.clients.filter(({ crawler }) => crawler !== null);
    const suspects = await Promise.all(
      sighting.floods
        .filter((flood) => deservesBan(flood, minRequests))
        .flatMap((flood) =>
          flood.name === null || banned.has(flood.name) ? [] : { flood, name: flood.name },
        )
        .slice(0, MAX_AT_ONCE)
        .map(async (one) => ({
          ...one,
          asCrawler: await crawlerProtection(one.name, claiming, crawlers, nowMs),
        })),
    );
    const spared = new Map<string, string>();
    let room = MAX_BLOCKS - this.#ledger.entries.filter((entry) => isOpen(entry, nowMs)).length;
    let reserve: ((name: string) => boolean) | undefined;
    for (const { flood, name, asCrawler } of suspects) {
      reserve ??= audience.quota(maxClientsPercent, banned);
      const isUnconfirmed =
        sighting.isProxy(name) &&
        !isConfirmed(name, flood.from === 'network', settings.confirmedProxies);
      const why =
        this.#whySpared(name, last.get(name), nowMs) ??
        (isUnconfirmed ? UNCONFIRMED_PROXY : null) ??
        asCrawler ??
        (room > 0 ? null : `${MAX_BLOCKS} bans are open already`) ??
        (reserve(name) ? null : `more than ${maxClientsPercent} % of all clients would be banned`);
      if (why === null) {
        const about = {
          service,
          client: shownName(name, privacy),
          reason: floodWords(flood, sighting, privacy),
        };
        this.#start({ name, helper }, about, last.get(name));
        room -= 1;
      } else {
        if (settings.spared.get(name) !== why)
          log.warn({ service, client: name }, `not banned: ${why}`);
        spared.set(name, why);
      }
    }
    settings.spared = spared;
    this.#observe(service, sighting);
    const mild = sighting.floods.flatMap((flood) =>
      deservesBan(flood, minRequests) ? [] : (flood.name ?? []),
    );
    const notYet = `is not banned yet: that takes ${minRequests} requests a minute (ban.minRequests) for half a minute`;
    return new Map([
      ...[...spared].map(([name, why]) => [name, `${NOT_BANNED} ${why}`] as const),
      ...mild.filter((name) => !banned.has(name)).map((name) => [name, notYet] as const),
    ]);
  }

  /** Saves the ledger, and brings the helpers in line with it. */
  async enforce(): Promise<void> {
    if (this.#isOff) return;
    const ledger = this.#ledger;
    ledger.entries = pruned(ledger.entries, this.#options.clock.now());
    // A flood can fill the disk with log lines, so a failed write does not stop the ban.
    await this.#file.write(ledger);
    const users = [...this.#services.values(), ...ledger.entries.filter(({ isHeld }) => isHeld)];
    const helpers = new Set(users.flatMap(({ helper }) => helper ?? []));
    await Promise.all([...helpers].map((helper) => this.#send(helper)));
    await this.#file.write(ledger);
    for (const entry of ledger.entries) {
      const isEnforced = entry.helper !== null && isOpen(entry, this.#options.clock.now());
      if (isEnforced && this.#effectOf(entry).verdict === UNDECIDED) continue;
      const isLifted = entry.liftedAtMs !== null && !entry.isHeld;
      const state = isLifted ? 'lifted' : `error: ${entry.ban.error ?? ''}`;
      if (this.#reported.get(entry) === state) continue;
      this.#reported.set(entry, state);
      this.#changed.set(entry.ban.id, { ...entry.ban });
      if (isLifted) this.#lifted.add(entry.ban.id);
    }
  }

  obey({ lift, protect }: BanOrders): void {
    const ledger = this.#ledger;
    if (protect.join() !== ledger.protect?.join()) {
      ledger.protect = protect;
      this.#protection = protectionOf(this.#options.sources, protect);
      this.#lift(({ name }) => this.#protection(name) !== null);
    }
    const requested = new Set(lift);
    this.#lift(({ ban }) => requested.has(ban.id));
    // A ban that no helper holds, such as one from a lost ledger, is confirmed as lifted at once.
    for (const { ban, isHeld } of ledger.entries) if (isHeld) requested.delete(ban.id);
    for (const id of requested) this.#lifted.add(id);
  }

  /** Changes not yet reported; null if this agent does not ban. */
  takeNews(): BanNews | null {
    if (this.#isOff) return null;
    const changed = [...this.#changed.values()].slice(-MAX_REPORTED_BANS);
    for (const { id } of changed) this.#changed.delete(id);
    const lifted = [...this.#lifted]
      .filter((id) => !this.#changed.has(id))
      .slice(0, MAX_REPORTED_BANS);
    for (const id of lifted) this.#lifted.delete(id);
    return { changed, lifted };
  }

  get #isOff(): boolean {
    return this.#services.size === 0 && this.#ledger.entries.length === 0;
  }

  #observe(service: string, sighting: Sighting): void {
    const nowMs = this.#options.clock.now();
    const enforced = this.#ledger.entries.filter(
      (entry) => entry.ban.service === service && entry.helper !== null && isOpen(entry, nowMs),
    );
    const activities = sighting.activityOf(enforced.map(({ name }) => name));
    for (const entry of enforced) {
      const activity = activities.get(entry.name);
      if (activity !== undefined) this.#effectOf(entry).observe(activity);
    }
  }

  #effectOf(entry: Entry): Effect {
    return this.#effects.getOrInsertComputed(entry, () => new Effect(entry.ban));
  }

  #whySpared(name: string, last: Entry | undefined, nowMs: number): string | null {
    if (this.#ledger.protect === null) return 'no coordinator has sent the addresses of agents yet';
    const isInGrace = nowMs - (last?.liftedAtMs ?? -Infinity) < GRACE_MS;
    return this.#protection(name) ?? (isInGrace ? 'its ban was lifted in the last hour' : null);
  }

  #start(
    { name, helper }: Pick<Entry, 'name' | 'helper'>,
    about: Pick<TrafficBan, 'service' | 'client' | 'reason'>,
    last: Entry | undefined,
  ): void {
    const { clock, log } = this.#options;
    const nowMs = Math.floor(clock.now());
    const before =
      last?.liftedAtMs === null
        ? { offence: last.ban.offence - Number(!last.wasServed), until: endOf(last) }
        : null;
    const { offence, until } = banAfter(before, nowMs, about.reason, FLOOD_ESCALATION);
    const dryRun = helper === null;
    const ban: TrafficBan = {
      ...about,
      id: makeUuid7(nowMs, randomBytes(10)),
      offence,
      dryRun,
      startedAt: formatTimestamp(nowMs),
      until: until === Infinity ? null : formatTimestamp(until),
      error: null,
    };
    this.#ledger.entries.push({
      ban,
      name,
      helper,
      liftedAtMs: null,
      isHeld: !dryRun,
      wasServed: dryRun,
    });
    log.warn({ ...ban, client: name }, dryRun ? 'dry run: would ban a client' : 'banning a client');
  }

  #lift(matches: (entry: Entry) => boolean): void {
    const { clock, log } = this.#options;
    for (const entry of this.#ledger.entries) {
      if (!isOpen(entry, clock.now()) || !matches(entry)) continue;
      entry.liftedAtMs = clock.now();
      log.info({ id: entry.ban.id, client: entry.name }, 'lifting a ban');
    }
  }

  async #send(helper: string): Promise<void> {
    const { clock, log } = this.#options;
    const nowMs = clock.now();
    const own = this.#ledger.entries.filter((entry) => entry.helper === helper);
    const open = new Set(own.filter((entry) => isOpen(entry, nowMs)));
    const blocks = [...open].map((entry) => ({
      client: entry.name,
      seconds: entry.ban.until === null ? null : Math.ceil((endOf(entry) - nowMs) / 1_000),
    }));
    const answer = await sendBlocks(helper, blocks);
    const { error } = answer;
    if (error !== this.#helperErrors.get(helper)) {
      if (error === null) log.info({ helper }, 'the ban helper is ready');
      else log.error({ helper }, error);
      this.#helperErrors.set(helper, error);
    }
    for (const entry of own) {
      if (open.has(entry)) {
        const verdict = this.#effectOf(entry).judge(answer, clock.now());
        if (verdict === UNDECIDED) continue;
        if (error === null && verdict !== null && verdict !== entry.ban.error) {
          log.error({ id: entry.ban.id, client: entry.name }, `a ban does not work: ${verdict}`);
        }
        entry.ban.error = verdict;
        if (error === null) entry.wasServed = verdict === null;
      } else if (error === null || entry.liftedAtMs === null) {
        entry.isHeld = false;
      }
    }
  }
}
