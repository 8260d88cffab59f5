/** The borrowed places that are switched on. Nothing polls: they are read again when a check fails. */
import { jwkOf, signerFromSeed, type Signer } from '@trustmonitor/evidence';
import type { Guard } from '@trustmonitor/probes/borrowed';
import {
  takesExtraChecks,
  GLOBALPING,
  isFunction,
  matchRegions,
  type BorrowedPlacesResource,
  type Monitor,
} from '@trustmonitor/protocol';
import type { Borrowed } from '@trustmonitor/quorum';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import {
  notePlaceReached,
  selectPlaces,
  type PlaceId,
  type StoredPlace,
} from './borrowed-table.ts';
import { FunctionAgent, type FunctionKey, type FunctionDeps } from './function-agent.ts';
import { Globalping } from './globalping.ts';
import type { BorrowedPlace } from './place.ts';
import type { BorrowedSettings } from './settings.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';

/** Globalping's probes take at least 5 s to give up, and its API asks for 10 s beyond their timeout. */
const SHORTEST_TIMEOUT_MS = 5_000;
const OVERHEAD_MS = 15_000;
/** Another coordinator may have changed them. */
const STALE_MS = 10_000;

export interface PlacesDeps extends TaskDeps, Pick<FunctionDeps, 'sender' | 'keyRings' | 'offer'> {
  readonly secretBox: Pick<SecretBox, 'deriveKey'>;
  readonly settings: BorrowedSettings;
}

export class BorrowedPlaces {
  readonly globalping: Globalping;
  readonly #deps: PlacesDeps & FunctionDeps;
  readonly #stopping = new AbortController();
  #stored: readonly StoredPlace[] = [];
  #functions: readonly FunctionAgent[] = [];
  #readAtMs = 0;
  #guard: Promise<Guard> | undefined;
  #jobKey: Signer | undefined;

  constructor(deps: PlacesDeps) {
    this.#deps = {
      ...deps,
      onReached: (id) => this.#noteReached(id),
      // Not the report key: a deployed function must outlast its rotation.
      jobKey: () => (this.#jobKey ??= signerFromSeed(deps.secretBox.deriveKey('function jobs'))),
    };
    this.globalping = new Globalping({ ...this.#deps, guard: () => this.guard() });
  }

  async start(): Promise<void> {
    await this.refresh();
    for (const place of this.all) if (!this.wasReached(place)) void place.reach(this.stopping);
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    return Promise.resolve();
  }

  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  get isFixed(): boolean {
    return this.#deps.settings.globalping !== null;
  }

  get isRelaying(): boolean {
    return this.#deps.settings.globalping ?? this.#storedOf(this.globalping.id)?.enabled ?? false;
  }

  /** Those that are connected, and not revoked. */
  get functions(): FunctionAgent[] {
    const { ring } = this.#deps.keyRings;
    return this.#functions.filter(({ key }) => ring.hasAgent(key.agent));
  }

  get all(): BorrowedPlace[] {
    return [...(this.isRelaying ? [this.globalping] : []), ...this.functions];
  }

  /** The functions of the key ring, connected or not. */
  get enrolled(): FunctionKey[] {
    const keys = this.#deps.keyRings.ring.trustedKeysOf('agent-vote').filter(isFunction);
    return keys.flatMap(({ agent, region, group, kid }) =>
      agent === null || region === null || group === null ? [] : [{ agent, region, group, kid }],
    );
  }

  /** Allows public addresses, and those of `TM_BORROWED_TARGETS`. */
  guard(): Promise<Guard> {
    const allow = this.#deps.settings.targets;
    this.#guard ??= import('@trustmonitor/probes/borrowed').then((it) => it.createGuard({ allow }));
    return this.#guard;
  }

  /** A monitor borrows only the places that its `regions` match. Runs for every round. */
  borrowedFor({ check, regions }: Monitor): Borrowed | undefined {
    const { isRelaying } = this;
    if ((!isRelaying && this.#functions.length === 0) || !takesExtraChecks(check)) return undefined;
    const keys = matchRegions(
      regions,
      this.functions.map(({ key }) => key),
    );
    const relays = isRelaying && matchRegions(regions, [{ region: GLOBALPING }]).length > 0;
    if (keys.length === 0 && !relays) return undefined;
    const waitMs = Math.max(check.timeoutMs, SHORTEST_TIMEOUT_MS) + OVERHEAD_MS;
    return { members: keys.map(({ region, group }) => ({ region, group })), relays, waitMs };
  }

  wasReached({ id }: BorrowedPlace): boolean {
    return this.#storedOf(id)?.wasReached === true;
  }

  functionAt(key: FunctionKey, url: string): FunctionAgent {
    const known = this.#functions.find((one) => one.key.kid === key.kid && one.url === url);
    return known ?? new FunctionAgent(key, url, this.#deps);
  }

  async refresh(): Promise<void> {
    this.#readAtMs = this.#deps.clock();
    this.#stored = await selectPlaces(this.#deps.database);
    this.#functions = this.enrolled.flatMap((key) => {
      const url = this.#storedOf({ kind: 'function', name: key.agent })?.url ?? null;
      return url === null ? [] : [this.functionAt(key, url)];
    });
  }

  refreshIfStale(): void {
    const { clock, log } = this.#deps;
    if (Math.abs(clock() - this.#readAtMs) < STALE_MS) return;
    this.refresh().catch((error: unknown) =>
      log.warn({ err: error }, 'cannot read the external probes'),
    );
  }

  show(): BorrowedPlacesResource {
    const unused = { lastAskedAt: null, lastProblem: null, budget: 0 };
    return {
      globalping: { enabled: this.isRelaying, fixed: this.isFixed, ...this.globalping.use },
      functions: this.enrolled.map(({ agent, region, group }) => {
        const connected = this.#functions.find(({ key }) => key.agent === agent);
        return { agent, region, group, url: connected?.url ?? null, ...(connected?.use ?? unused) };
      }),
      jobKey: jwkOf(this.#deps.jobKey().publicKey),
    };
  }

  #storedOf({ kind, name }: PlaceId): StoredPlace | undefined {
    return this.#stored.find((place) => place.kind === kind && place.name === name);
  }

  #noteReached(id: PlaceId): void {
    const { database, log } = this.#deps;
    if (this.#storedOf(id)?.wasReached === true) return;
    notePlaceReached(database, id)
      .then(() => this.refresh())
      .catch((error: unknown) => log.debug({ err: error }, 'cannot note that a place was reached'));
  }
}
