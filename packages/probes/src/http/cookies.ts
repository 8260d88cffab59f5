/** Cookies that are set on the way through redirects, and sent where they belong. */
import { CookieJar } from 'tough-cookie';
import type { ResponseHead } from './response-head.ts';

/** Shorter ones are languages and flags, and no credentials. */
const MIN_SECRET_CHARS = 8;

/** The cookie jar of a single attempt. */
export class Cookies {
  private jar: CookieJar | null = null;
  /** Values that may be credentials and must not appear in reports. */
  readonly secrets: string[] = [];

  take({ cookies }: ResponseHead, url: URL): void {
    if (cookies.length === 0) return;
    this.jar ??= new CookieJar(undefined, { looseMode: true });
    // Ignore cookies that browsers reject.
    for (const cookie of cookies) {
      const value = this.jar.setCookieSync(cookie, url.href, { ignoreError: true })?.value ?? '';
      if (value.length >= MIN_SECRET_CHARS) this.secrets.push(value);
    }
  }

  /** Null where none of that name is sent to `url`. */
  valueOf(name: string, url: URL | null): string | null {
    const set = url === null ? [] : (this.jar?.getCookiesSync(url.href) ?? []);
    return set.find(({ key }) => key === name)?.value ?? null;
  }

  /** For `url`, with those that the monitor sends itself; null for none. */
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
