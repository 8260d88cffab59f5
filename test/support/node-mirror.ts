/** A local server with the layout of nodejs.org/dist. */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

export async function startNodeMirror() {
  const files = new Map<string, Buffer>();
  const requests: string[] = [];
  let checksums = '';
  const server = createServer(({ url = '' }, response) => {
    const name = url.replace(`/${process.version}/`, '');
    requests.push(name);
    const body = name === 'SHASUMS256.txt' ? checksums : files.get(name);
    response.writeHead(body === undefined ? 404 : 200).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    /** Publishes `program` as Node.js for `platform`. `sha256` lists another checksum than the archive's. */
    async publish(platform: string, program: string, sha256?: string): Promise<void> {
      const stem = `node-${process.version}-${platform}`;
      const name = `${stem}.tar.gz`;
      const folder = await mkdtemp(join(tmpdir(), 'tm-mirror-'));
      await cp(program, join(folder, stem, 'bin/node'));
      await promisify(execFile)('tar', ['-I', 'gzip -1', '-cf', name, stem], { cwd: folder });
      const archive = await readFile(join(folder, name));
      await rm(folder, { recursive: true });
      files.set(name, archive);
      checksums += `${sha256 ?? hash('sha256', archive)}  ${name}\n`;
    },
    close: () => server[Symbol.asyncDispose](),
  };
}
