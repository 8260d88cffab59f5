/** `verify --url`: checks a verified file for later records, newer key rings and a forked log. */
import { route } from '@trustmonitor/client';
import {
  gapInWords,
  mayExplain,
  parseTlogProof,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { Bundle, parserOf, TrustMonitorError, type RootFile } from '@trustmonitor/protocol';
import { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { compareSaved, fetchConsistency, openSaved } from '@trustmonitor/auditor/log/saved';
import { logKeyOf, trustedRing } from '@trustmonitor/auditor/log/trust';
import { plural } from '@trustmonitor/cli-base/output/words';
import { fetchFrom, type Source } from './fetch.ts';

export interface NetworkCheck {
  readonly code: 'network.keyrings' | 'network.log' | 'network.records';
  readonly ok: boolean;
  readonly detail: string;
}

/** The fields used from a verified bundle or report. */
type Verified = Pick<Bundle, 'keyrings' | 'tlogProof'> &
  Partial<Pick<Bundle, 'chain' | 'incident'>>;

const bundleParser = parserOf(Bundle, 'message.malformed');

/** Throws `api.unreachable`, or the API's error. */
export async function askNetwork(
  bytes: Uint8Array,
  root: RootFile,
  source: Source,
  incident: string | null,
): Promise<NetworkCheck[]> {
  const file = JSON.parse(new TextDecoder().decode(bytes)) as Verified;
  const send = fetchFrom(source);
  const client = new LogClient(send);
  const served = trustedRing(await client.keyRings(), root);
  const checks = [checkRings(trustedRing(file.keyrings, root), served)];
  if (file.tlogProof !== null) checks.push(await checkLog(file.tlogProof, served, client));
  // The network may not know an incident that it lost in a gap.
  const isLost = served.document.gaps !== undefined && checks.some(({ ok }) => !ok);
  if (incident === null || isLost) return checks;
  const path = route('/v1/incidents/{id}/evidence', { id: incident });
  return [...checks, checkRecords(file, await send({ method: 'GET', path }).catch(hidden))];
}

function checkRings(known: TrustedKeyRing, served: TrustedKeyRing): NetworkCheck {
  const code = 'network.keyrings';
  const same = served.at(known.version);
  if (same === undefined) {
    const detail = `the network has version ${served.version}, the file version ${known.version}`;
    return { code, ok: false, detail };
  }
  if (same.digest !== known.digest) {
    return { code, ok: false, detail: `the network has another version ${known.version}` };
  }
  const later = served.version - known.version;
  const gaps = (served.document.gaps ?? []).slice(known.document.gaps?.length ?? 0);
  const since = gaps.map((gap) => `; ${gapInWords(gap)}`).join('');
  return {
    code,
    ok: true,
    detail: later === 0 ? 'the newest' : `${plural(later, 'version')} later${since}`,
  };
}

async function checkLog(
  tlogProof: string,
  ring: TrustedKeyRing,
  client: LogClient,
): Promise<NetworkCheck> {
  const code = 'network.log';
  const then = openSaved('the file', parseTlogProof(tlogProof).checkpoint);
  const now = openSaved('the network', await client.checkpoint());
  const log = logKeyOf(ring, then.origin);
  if (log === null) return { code, ok: false, detail: `no key ring names the log ${then.origin}` };
  const [older, newer] = [then.size, now.size].toSorted((a, b) => a - b) as [number, number];
  const proof = older === newer ? null : await fetchConsistency(client, older, newer);
  const found = compareSaved([then, now], log, proof);
  const ok = found === 'same' || found === 'consistent';
  const gap = ok ? undefined : ring.document.gaps?.find((one) => mayExplain(one, then));
  if (gap !== undefined)
    return { code, ok, detail: `the file is among the missing entries: ${gapInWords(gap)}` };
  return { code, ok, detail: `${found}: ${then.size} entries then, ${now.size} now` };
}

function checkRecords({ chain = [] }: Verified, newest: Uint8Array | null): NetworkCheck {
  const code = 'network.records';
  if (newest === null) {
    const detail = 'not asked: the network shows records only with a token (--token-file)';
    return { code, ok: true, detail };
  }
  const served = bundleParser.parseJson(new TextDecoder().decode(newest), 'the evidence');
  const later = served.chain.length - chain.length;
  if (later <= 0) return { code, ok: true, detail: 'the newest' };
  const detail = `the network has ${plural(later, 'later record')}: get the file again`;
  return { code, ok: false, detail };
}

/** Evidence is not public, unless a status page shows it. */
function hidden(error: unknown): null {
  const codes = ['auth.missing', 'auth.refused', 'auth.forbidden'];
  if (error instanceof TrustMonitorError && codes.includes(error.code)) return null;
  throw error;
}
