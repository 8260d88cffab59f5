/** Checks a service as an agent does. */
import type { MonitorInput } from '@trustmonitor/protocol';
import { expect } from 'vitest';
import { probeAt, type Options } from './probing.ts';
import { PASSWORD } from './real-services.ts';
import type { Service } from './servers.ts';

type More = Omit<MonitorInput, 'name' | 'url'>;

async function attemptAt(url: string, more: More, options: Options) {
  const attempt = await probeAt({ url, timeout: '30s', ...more }, { withinMs: 30_000, ...options });
  expect(JSON.stringify(attempt)).not.toContain(PASSWORD);
  return attempt;
}

/** `up`, or the vote with its class and reason. */
export async function ask(url: string, more: More = {}, options: Options = {}): Promise<string> {
  const { outcome, failure } = await attemptAt(url, more, options);
  return failure === null ? outcome : `${outcome} ${failure.class}: ${failure.detail}`;
}

export const soon = (
  url: string,
  more: More = {},
  options: Options = {},
): ReturnType<typeof expect.poll<string>> =>
  expect.poll(() => ask(url, more, options), { interval: 200 });

export const SHORTLY = { withinMs: 500 };

export async function expectDownWhileFrozen(service: Pick<Service, 'frozen'>, url: string) {
  expect(await service.frozen(() => ask(url, {}, SHORTLY))).toMatch(/^down read_timeout/);
}

/** `trusting` has the CA. Without it, `url` must be refused for its certificate. */
export async function expectTls(url: string, trusting: More): Promise<void> {
  expect(await attemptAt(url, trusting, {})).toMatchObject({
    failure: null,
    response: { tlsVerified: true },
    findings: [{ code: 'cert_validity', values: { name: ['server'] } }],
  });
  expect(await ask(url)).toMatch(/^down tls_(?:cert_untrusted|missing_intermediate)/);
}
