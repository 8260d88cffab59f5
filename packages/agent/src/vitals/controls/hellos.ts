/**
 * The control of the TLS hello of browsers, which takes two packets. A firewall or a wrong MTU on the agent's side can
 * break it for every site. A server or canary has a say only if it takes the plain hello, and not the large one.
 */
import { isIP } from 'node:net';
import { compareHellos, type Guard, type HelloWatch, type TlsServer } from '@trustmonitor/probes';
import { within } from '@trustmonitor/timeouts';
import type { CanaryTarget } from '../../config.ts';
import { isLocalAddress } from '../addresses.ts';
import { TIMEOUT_MS } from './control.ts';
import { locate, nameEndpoint, type AskEndpoint } from './endpoints.ts';
import { newWay } from './memory.ts';
import { getFamily } from './suspects.ts';
import { Way } from './way.ts';

export interface HellosOptions {
  readonly canaries: Readonly<Record<'internet' | 'local' | 'proxy', readonly CanaryTarget[]>>;
  readonly guard: Guard;
}

/** Checks go on meanwhile, and each test costs the servers two handshakes. */
const RETEST_MS = 60_000;
const MAX_NAMES = 1_000;

export class HelloControl implements HelloWatch {
  readonly #options: HellosOptions;
  /** By the proxy's URL, the address family, or `local`. Each has the latest login of its proxy. */
  readonly #ways = new Map<string, { readonly way: Way; via: TlsServer['via'] }>();
  /** The name that each witness was asked for. */
  readonly #names = new Map<string, string>();

  constructor(options: HellosOptions) {
    this.#options = options;
  }

  /** Why it is failing on some way, or null. */
  get fault(): string | null {
    return (
      this.#ways
        .values()
        .map(({ way }) => way.control.fault)
        .find(Boolean) ?? null
    );
  }

  retest(afterMs = RETEST_MS): void {
    for (const { way } of this.#ways.values()) way.control.retest(afterMs);
  }

  isBlocked(server: TlsServer): boolean {
    if (this.fault === null) return false;
    const way = this.#getWay(server);
    if (way.control.fault === null) return false;
    // Keeps the fault from being forgotten, and lets a new server show that it is over.
    void way.judge({ beganAt: performance.now(), addresses: [], symptom: 'silent' });
    way.noteServer(server.host, () => this.#remember(server));
    return true;
  }

  notePass(server: TlsServer, beganAt: number): void {
    this.#getWay(server).noteUp(beganAt, server.host, () => this.#remember(server));
  }

  async judge(server: TlsServer, beganAt: number, withinMs: number): Promise<boolean> {
    const way = this.#getWay(server);
    way.noteServer(server.host, () => this.#remember(server));
    const judged = way.judge({ beganAt, addresses: [server.host], symptom: 'silent' });
    const isOwn = judged.then(({ state }) => state === 'failed');
    return within(withinMs, isOwn, () => way.control.fault !== null);
  }

  /** Returns its port. */
  #remember({ host, port, name }: TlsServer): number {
    if (this.#names.size >= MAX_NAMES) this.#names.clear();
    this.#names.set(host, name);
    return port;
  }

  #getWay({ host, via }: TlsServer): Way {
    const kind = via ? 'proxy' : isLocalAddress(host) ? 'local' : 'internet';
    const key = via?.proxy.url ?? (kind === 'local' ? kind : getFamily(host));
    const known = this.#ways.getOrInsertComputed(key, () => ({
      via,
      way: new Way({
        canaries: this.#options.canaries[kind],
        isOnWay: (address) =>
          isLocalAddress(address) === (kind === 'local') &&
          (kind !== 'internet' || getFamily(address) === key),
        askEndpoint: (target, isOnWay) => this.#ask(target, isOnWay, this.#ways.get(key)?.via),
        // The plain hello has shown that the way itself works.
        memory: { ...newWay(), hasWorked: true },
        onLearnt: () => undefined,
      }),
    }));
    known.via = via;
    return known.way;
  }

  async #ask(
    target: CanaryTarget,
    isOnWay: (address: string) => boolean,
    via: TlsServer['via'],
  ): ReturnType<AskEndpoint> {
    const { host, port } = locate(target);
    if (isIP(host) !== 0 && !isOnWay(host)) return [];
    const server = { host, port, name: this.#names.get(host) ?? host, ...(via && { via }) };
    const outcome = await compareHellos(server, TIMEOUT_MS, { guard: this.#options.guard });
    if (outcome === 'passes') return null;
    return outcome === 'differs' ? [{ symptom: 'silent', detail: nameEndpoint(target) }] : [];
  }
}
