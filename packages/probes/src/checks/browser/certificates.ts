/** The certificates of a browser's pages, for warnings. Its TLS is opaque to the agent, which shakes hands once more. */
import { checkKindOf, type BrowserCheck } from '@trustmonitor/protocol';
import { connectTls } from '../../net/connect.ts';
import { tlsProfile } from '../../net/tls-profile.ts';
import { joinExpiring } from '../../net/validity.ts';
import { Run } from '../../run.ts';

const MAX_ORIGINS = 8;
const HANDSHAKE_MS = 3_000;
/** The browser has judged them. */
const ANY = { verify: false, serverName: null, ca: null, client: null };

/** Never fails the check. */
export async function noteCertificates(
  check: BrowserCheck,
  lastUrl: string,
  run: Run,
): Promise<void> {
  const origins = [...(checkKindOf(check).urlsOf?.(check) ?? []), lastUrl]
    .filter((url) => url.startsWith('https:') && URL.canParse(url))
    .map((url) => new URL(url).origin);
  const shakeHands = async (origin: string): Promise<Run> => {
    const { hostname, port } = new URL(origin);
    const host = hostname.replace(/^\[|\]$/g, '');
    const endpoint = { host, port: Number(port || 443), ipFamily: check.browser.ipFamily };
    const own = new Run(run.context, Math.min(HANDSHAKE_MS, run.remainingMs() / 2));
    await connectTls(own, endpoint, tlsProfile(ANY, null), []).catch(() => undefined);
    own.close();
    return own;
  };
  const all = await Promise.all([...new Set(origins)].slice(0, MAX_ORIGINS).map(shakeHands));
  for (const { answer } of all)
    run.answer.expiring = joinExpiring(run.answer.expiring, answer.expiring);
  run.seen.certificates = all[0]?.seen.certificates ?? [];
}
