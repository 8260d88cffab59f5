/** Points each agent at a test DNS server, using a separate mount namespace. */
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNameServer, withResolver, type NameAnswer } from '@trustmonitor/testkit/targets';
import { afterAll } from 'vitest';

export interface NameServers {
  /** The command prefix that makes a region's agent use its test DNS server. */
  wrapper(region: string): readonly string[];
  set(region: string, answer: NameAnswer): void;
}

/** Why this is unsupported here, or null if it works. Needs root and mount namespaces. */
export function whyNoOwnNames(): string | null {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'it needs Linux and root';
  const { status } = spawnSync('unshare', [
    '--mount',
    'mount',
    '--bind',
    '/etc/hosts',
    '/etc/hosts',
  ]);
  return status === 0 ? null : 'this kernel, or container, makes no mount namespaces';
}

/** Call at the top level of a test file, outside hooks. Cleanup is automatic. */
export async function startNames(regions: readonly string[]): Promise<NameServers> {
  const answers = new Map<string, NameAnswer>(regions.map((region) => [region, ['127.0.0.1']]));
  const undo: (() => unknown)[] = [];
  afterAll(async () => {
    for (const step of undo) await step();
  });
  const folder = await mkdtemp(join(tmpdir(), 'tm-faults-names-'));
  undo.push(() => rm(folder, { recursive: true, force: true }));
  for (const [i, region] of regions.entries()) {
    // resolv.conf cannot specify a port, so each server needs an address that no other run uses.
    const address = `127.77.${process.pid % 250}.${i + 1}`;
    const server = await startNameServer(() => answers.get(region)!, { host: address, port: 53 });
    undo.push(() => server.close());
    await writeFile(join(folder, region), `nameserver ${address}\noptions timeout:1 attempts:1\n`);
  }
  return {
    wrapper: (region) => (answers.has(region) ? withResolver(join(folder, region)) : []),
    set: (region, answer) => answers.set(region, answer),
  };
}
