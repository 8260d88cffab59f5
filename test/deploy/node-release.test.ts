/** The Node.js of archives, from a local site that is signed as nodejs.org is. */
// @module-tag scenario
// @module-tag soak
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';

const SCRIPT = join(import.meta.dirname, '../../scripts/release/node-release.mjs');
const { fetchSignedNode } = (await import(SCRIPT)) as {
  fetchSignedNode: (...args: unknown[]) => Promise<{ path: string } | null>;
};
const isMissing = ['gpg', 'gpgv'].some((name) => spawnSync(name, ['--version']).status !== 0);

test.skipIf(because('gpg is not installed', isMissing))(
  'only a signed archive is taken, and only a site that is away allows another source',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tm-node-'));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const env = { PATH: process.env['PATH'], GNUPGHOME: folder };
    const sh = (script: string) =>
      execFileSync('sh', ['-ec', script], { cwd: folder, env, stdio: 'pipe' });
    sh(`mkdir -p v1 node-v1-linux-x64/bin; printf program > node-v1-linux-x64/bin/node
      tar -czf v1/node-v1-linux-x64.tar.gz node-v1-linux-x64
      gpg --batch --passphrase '' --quick-generate-key releaser ed25519 sign
      (cd v1; sha256sum *.gz | gpg --clearsign > SHASUMS256.txt.asc); gpgconf --kill all`);
    const site = createServer(({ url = '' }, response) => {
      readFile(join(folder, url)).then(
        (bytes) => response.end(bytes),
        () => response.writeHead(404).end(),
      );
    }).listen(0, '127.0.0.1');
    await once(site, 'listening');
    onTestFinished(() => void site.close());
    const releases = `http://127.0.0.1:${(site.address() as AddressInfo).port}`;
    const from = { releases, keyring: `${releases}/pubring.kbx` };
    const take = async (version = '1') =>
      fetchSignedNode(version, 'linux-x64', await mkdtemp(join(folder, 'to-')), from);

    expect(await readFile((await take())?.path ?? '', 'utf8')).toBe('program');
    expect(await take('2')).toBeNull();
    sh('echo >> v1/node-v1-linux-x64.tar.gz');
    await expect(take()).rejects.toThrow('does not have the digest that was signed');
    sh(`sed -i 's/linux-x64/linux-x65/' v1/SHASUMS256.txt.asc`);
    await expect(take()).rejects.toThrow('cannot be verified');
  },
);
