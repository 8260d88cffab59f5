// Takes Node.js from its makers: an archive whose digest is in the list that a releaser has signed.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { StepFailed } from '../steps.mjs';

const run = promisify(execFile);
const MAKERS = {
  releases: 'https://nodejs.org/dist',
  /** From another host than the releases, as "Verifying binaries" in Node's README advises. */
  keyring: 'https://github.com/nodejs/release-keys/raw/HEAD/gpg/pubring.kbx',
};
const LIMIT_MS = 300_000;

/**
 * Returns the program's path in `folder` and its address, or null if the makers cannot be reached.
 * A wrong signature or digest throws: it must not lead to another source.
 */
export async function fetchSignedNode(version, platform, folder, from = MAKERS) {
  const base = `${from.releases}/v${version}`;
  const [sums, keyring] = await Promise.all(
    [`${base}/SHASUMS256.txt.asc`, from.keyring].map((url) => download(url).catch(() => null)),
  );
  if (sums === null || keyring === null) return null;
  await writeFile(join(folder, 'sums.asc'), sums);
  await writeFile(join(folder, 'keyring'), keyring);
  const verify = ['--keyring', join(folder, 'keyring'), '--output', 'sums', 'sums.asc'];
  await run('gpgv', verify, { cwd: folder }).catch((error) => {
    throw new StepFailed(`the signature of ${base} cannot be verified: ${error.message}`);
  });

  const stem = `node-v${version}-${platform}`;
  const name = platform.startsWith('win-') ? `${platform}/node.exe` : `${stem}.tar.gz`;
  const url = `${base}/${name}`;
  const bytes = await download(url);
  const line = `${createHash('sha256').update(bytes).digest('hex')}  ${name}`;
  if (!(await readFile(join(folder, 'sums'), 'utf8')).split(/\r?\n/).includes(line)) {
    throw new StepFailed(`${url} does not have the digest that was signed`);
  }
  await writeFile(join(folder, 'download'), bytes);
  if (name.endsWith('.exe')) return { path: join(folder, 'download'), url };
  await run('tar', ['-xzf', 'download', `${stem}/bin/node`], { cwd: folder });
  return { path: join(folder, stem, 'bin/node'), url };
}

async function download(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(LIMIT_MS) });
  if (!response.ok) throw new StepFailed(`${url} answered ${response.status}`);
  return Buffer.from(await response.arrayBuffer());
}
