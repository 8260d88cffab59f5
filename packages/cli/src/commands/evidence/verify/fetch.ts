/** A transport for the standalone verifier, using only Node.js built-ins. */
import { trustMachineAuthorities } from '@trustmonitor/outbound/authorities';
import { TrustMonitorError, type ErrorCode } from '@trustmonitor/protocol';
import type { Transport } from '@trustmonitor/cli-base/api/transport';

export interface Source {
  readonly url: string;
  readonly token: string | null;
}

const LIMIT_MS = 30_000;

const CODES: Readonly<Record<number, ErrorCode>> = {
  401: 'auth.refused',
  403: 'auth.forbidden',
  404: 'not_found',
  409: 'evidence.pending',
};

/** Throws `config.invalid` for an invalid URL, `api.unreachable`, or one of `CODES`. */
export function fetchFrom({ url, token }: Source): Transport {
  if (!URL.canParse(url) || !/^https?:/i.test(url)) {
    throw new TrustMonitorError('config.invalid', `"${url}" is not an http or https URL`, {
      where: '--url',
      hint: 'write it in full, such as https://monitor.example',
    });
  }
  if (/^https:/i.test(url)) trustMachineAuthorities();
  const base = url.replace(/\/+$/, '');
  return async ({ path }) => {
    const answer = await fetch(base + path, {
      signal: AbortSignal.timeout(LIMIT_MS),
      headers: token === null ? {} : { authorization: `Bearer ${token}` },
    }).catch((cause: unknown) => {
      throw new TrustMonitorError('api.unreachable', `${base} does not answer`, { cause });
    });
    const { status } = answer;
    if (status === 200) return new Uint8Array(await answer.arrayBuffer());
    throw new TrustMonitorError(
      CODES[status] ?? 'api.unreachable',
      `${base}${path} answered ${status}`,
    );
  };
}
