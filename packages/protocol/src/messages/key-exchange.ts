/** The key exchange of a TLS handshake. A result that is up has it as a finding, which every released reader accepts. */
import type { Finding, Result } from './result.ts';

export const KEY_EXCHANGE_FINDING = 'key_exchange';

export const keyExchangeFinding = (name: string): Finding => ({
  code: KEY_EXCHANGE_FINDING,
  detail: name,
  values: {},
});

/** Such as `X25519MLKEM768`; null if the result does not say. */
export function findKeyExchange(result: Result): string | null {
  const findings = result.v === 1 ? [] : (result.findings ?? []);
  return findings.find(({ code }) => code === KEY_EXCHANGE_FINDING)?.detail ?? null;
}

export const isPostQuantum = (keyExchange: string): boolean => keyExchange.includes('MLKEM');
