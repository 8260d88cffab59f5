/** Cookies set during redirects and journeys. */
import { CookieJar } from 'tough-cookie';
import type { ResponseHead } from './response-head.ts';

/** Shorter values are flags or language codes, not credentials. */
const MIN_SECRET_CHARS = 8;
/** Of one response. Chromium keeps no more for a site, and each is searched for in all that is reported. */
const MAX_COOKIES = 180;

/** The cookie jar of a single attempt. */
export class Cookies {
  private jar: CookieJar | null = null;
  /** Values that may be credentials and must not appear in reports. */
  readonly secrets: string[] = [];

  take({ cookies }: ResponseHead, url: URL): void {
    if (cookies.length === 0) return;
    this.jar ??= new CookieJar(undefined, { looseMode: true });
    // Ignore cookies that browsers reject.
    for (const cookie of cookies.slice(-MAX_COOKIES)) {
      const value = this.jar.setCookieSync(cookie, url.href, { ignoreError: true })?.value ?? '';
      if (value.length >= MIN_SECRET_CHARS) this.secrets.push(value);
    }
  }

  /** Null if no such cookie applies to `url`. */
  valueOf(name: string, url: URL | null): string | null {
    const set = url === null ? [] : (this.jar?.getCookiesSync(url.href) ?? []);
    return set.find(({ key }) => key === name)?.value ?? null;
  }

  /** The `cookie` header for `url`, merged with the monitor's own; null if empty. */
  headerFor(url: URL, own: string | null): string | null {
    const set = this.jar?.getCookiesSync(url.href) ?? [];
    if (set.length === 0) return own;
    const names = new Set(set.map(({ key }) => key));
    // A server's newer value replaces the monitor's.
    const kept = (own ?? '')
      .split(';')
      .map((pair) => pair.trim())
      .filter((pair) => pair !== '' && !names.has(pair.split('=', 1)[0] ?? ''));
    return [...kept, ...set.map((cookie) => cookie.cookieString())].join('; ');
  }
}
