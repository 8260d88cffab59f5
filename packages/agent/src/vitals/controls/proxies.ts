/** A monitor's proxy has a line and a resolver of its own, so its controls are asked through it. */
import { tryProxy, type Guard } from '@trustmonitor/probes';
import {
  checkKindOf,
  type CheckDefinition,
  type HttpProxy,
  type Secrets,
} from '@trustmonitor/protocol';
import type { CanaryTarget } from '../../config.ts';
import { isLocalAddress } from '../addresses.ts';
import { TIMEOUT_MS } from './control.ts';
import { locate, nameEndpoint, type AskEndpoint } from './endpoints.ts';
import { newWay, type Memory } from './memory.ts';
import { Way } from './way.ts';

export interface ProxiesOptions {
  readonly canaries: readonly CanaryTarget[];
  readonly memory: Memory;
  readonly guard: Guard;
}

interface Login {
  readonly proxy: HttpProxy;
  readonly secrets: Secrets;
}

/** That of the check's last request that has one. */
export const findProxy = (check: CheckDefinition): HttpProxy | undefined =>
  checkKindOf(check)
    .requestsOf?.(check)
    .findLast(({ http }) => http.proxy !== undefined)?.http.proxy;

export class Proxies {
  readonly #options: ProxiesOptions;
  readonly #ways = new Map<string, Way>();
  /** That of the last check through each proxy. */
  readonly #logins = new Map<string, Login>();

  constructor(options: ProxiesOptions) {
    this.#options = options;
  }

  /** By the proxy's URL. */
  get ways(): ReadonlyMap<string, Way> {
    return this.#ways;
  }

  getWay(login: Login): Way {
    const { canaries, memory } = this.#options;
    const { url } = login.proxy;
    this.#logins.set(url, login);
    const askEndpoint: AskEndpoint = (target) => this.#ask(this.#logins.get(url) ?? login, target);
    return this.#ways.getOrInsertComputed(
      url,
      () =>
        new Way({
          canaries: canaries.filter((one) => !isLocalAddress(locate(one).host)),
          isOnWay: () => true,
          askEndpoint,
          memory: (memory.known.proxies[url] ??= newWay()),
          onLearnt: memory.noteChange,
        }),
    );
  }

  async #ask({ proxy, secrets }: Login, target: CanaryTarget): ReturnType<AskEndpoint> {
    const miss = await tryProxy(proxy, locate(target), {
      deadlineAt: performance.now() + TIMEOUT_MS,
      signal: new AbortController().signal,
      guard: this.#options.guard,
      secrets,
    });
    if (miss === null) return null;
    if (miss.isDenied) return [];
    return [{ symptom: 'silent', detail: `${nameEndpoint(target)}: ${miss.detail}` }];
  }
}
