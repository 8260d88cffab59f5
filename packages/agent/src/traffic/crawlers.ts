/** Tells search engines from their imitators by forward-confirmed reverse DNS. */
import { Resolver } from 'node:dns/promises';
import { reverseName } from '@trustmonitor/probes';
import ipaddr from 'ipaddr.js';
import { errnoOf } from '../errors.ts';

const USER_AGENTS = /Google|bingbot|BingPreview|Applebot|Yandex|Baiduspider|Slurp/;
/** Not googleusercontent.com: any rented machine has a name there. */
const DOMAINS = [
  'googlebot.com',
  'google.com',
  'search.msn.com',
  'applebot.apple.com',
  'yandex.com',
  'yandex.net',
  'yandex.ru',
  'baidu.com',
  'baidu.jp',
  'crawl.yahoo.net',
];
const TIMEOUT_MS = 2_000;
const CACHE_MS = 600_000;

export const claimsToCrawl = (userAgent: string | null): boolean =>
  userAgent !== null && USER_AGENTS.test(userAgent);

/** `unknown`: the name servers failed. */
export type CrawlerVerdict = 'genuine' | 'fake' | 'unknown';

export class Crawlers {
  readonly #resolver: Resolver;
  readonly #known = new Map<string, CrawlerVerdict>();
  #clearedAtMs = 0;

  constructor(resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 1 })) {
    this.#resolver = resolver;
  }

  async verify(address: string, nowMs: number): Promise<CrawlerVerdict> {
    if (nowMs - this.#clearedAtMs > CACHE_MS) {
      this.#known.clear();
      this.#clearedAtMs = nowMs;
    }
    try {
      const verdict = this.#known.get(address) ?? (await this.#lookUp(ipaddr.process(address)));
      this.#known.set(address, verdict);
      return verdict;
    } catch {
      return 'unknown';
    }
  }

  async #lookUp(address: ipaddr.IPv4 | ipaddr.IPv6): Promise<CrawlerVerdict> {
    const names = await this.#resolver.resolvePtr(reverseName(address.toString())).catch(noRecords);
    const name = names.find((one) =>
      DOMAINS.some((domain) => one.toLowerCase().endsWith(`.${domain}`)),
    );
    if (name === undefined) return 'fake';
    const forward =
      address.kind() === 'ipv4' ? this.#resolver.resolve4(name) : this.#resolver.resolve6(name);
    const found = await forward.catch(noRecords);
    return found.some((one) => ipaddr.parse(one).toString() === address.toString())
      ? 'genuine'
      : 'fake';
  }
}

function noRecords(error: unknown): string[] {
  const code = errnoOf(error);
  if (code === 'ENOTFOUND' || code === 'ENODATA') return [];
  throw error;
}
