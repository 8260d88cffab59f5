/**
 * Coordinators hear each other through the broker, because their leases end with the database. Messages are sealed
 * with the secret key that they share, so one that opens was written by a coordinator.
 */
import type { Bus } from '@trustmonitor/bus';
import { peerSubject } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { FiringNotice } from '../self-monitoring/notices/notices.ts';
import type { News } from './news.ts';

/** A release that changes the messages changes this. It is then not heard, which at worst doubles pages. */
const SEAL = ['(peers)', 'v1'] as const;
/** Even at three bytes each and in base64, well below the broker's limit of 1 MiB for a message. */
const MAX_CHARS = 100_000;

export interface Presence {
  readonly id: string;
  readonly shards: readonly number[];
  readonly isWritable: boolean;
  /** Whether it checks and routes in memory. */
  readonly isInMemory: boolean;
  /** Its notices of a lost database that still need their recovery. */
  readonly notices: readonly FiringNotice[];
}

interface Said {
  readonly from: Presence;
  readonly news: readonly News[];
  /** It stops or reloads, so the others must not wait for its messages. */
  readonly isLeaving?: true;
}

interface Deps {
  readonly bus: Bus;
  readonly secretBox: SecretBox;
  readonly log: Logger;
  readonly describeSelf: () => Presence;
  readonly onNews: (news: News) => void;
  /** Called for a peer that is new or has changed its store, and so may have missed news. */
  readonly onJoined: () => void;
  readonly onLost: (peer: Presence) => void;
}

export class Peers {
  readonly #deps: Deps;
  readonly #silenceMs: number;
  readonly #heard = new Map<string, { readonly peer: Presence; readonly at: number }>();
  #subscription: { unsubscribe(): void } | null = null;

  constructor(deps: Deps, silenceMs: number) {
    this.#deps = deps;
    this.#silenceMs = silenceMs;
  }

  start(): void {
    this.#subscription = this.#deps.bus.subscribe(peerSubject, ({ data }) => {
      try {
        const text = this.#deps.secretBox.open(...SEAL, Buffer.from(data).toString());
        this.#hear(JSON.parse(text) as Said);
      } catch (err) {
        this.#deps.log.debug({ err }, 'cannot read a message of another coordinator');
      }
    });
  }

  stop(): void {
    this.#subscription?.unsubscribe();
    this.#publish([], true);
  }

  /** Those that are still heard. */
  list(): Presence[] {
    for (const [id, { peer, at }] of this.#heard) {
      if (performance.now() - at < this.#silenceMs) continue;
      this.#heard.delete(id);
      this.#deps.onLost(peer);
    }
    return [...this.#heard.values()].map(({ peer }) => peer);
  }

  /** At most once. Without news, it only says that this coordinator is there. */
  tell(all: readonly News[] = []): void {
    const part: News[] = [];
    let chars = 0;
    for (const news of this.#heard.size === 0 ? [] : all) {
      part.push(news);
      chars += JSON.stringify(news).length;
      if (chars < MAX_CHARS) continue;
      this.#publish(part.splice(0));
      chars = 0;
    }
    this.#publish(part);
  }

  #publish(news: readonly News[], isLeaving = false): void {
    const { bus, secretBox, describeSelf, log } = this.#deps;
    const said: Said = { from: describeSelf(), news, ...(isLeaving && { isLeaving }) };
    try {
      bus.publish(peerSubject, Buffer.from(secretBox.seal(...SEAL, JSON.stringify(said))));
    } catch (err) {
      log.warn({ err }, 'cannot reach the other coordinators; they may page too');
    }
  }

  #hear({ from, news, isLeaving }: Said): void {
    const { describeSelf, onNews, onJoined } = this.#deps;
    if (from.id === describeSelf().id) return;
    const before = this.#heard.get(from.id)?.peer;
    this.#heard.set(from.id, { peer: from, at: isLeaving ? -Infinity : performance.now() });
    for (const one of news) onNews(one);
    if (before?.isInMemory !== from.isInMemory) onJoined();
  }
}
