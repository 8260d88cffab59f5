/** Sites and monitors files for the tests of `check --file`. */
import { writeFile } from 'node:fs/promises';
import type { IncomingMessage, RequestListener } from 'node:http';
import { join } from 'node:path';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';
import { scratchFolder } from './harness.ts';

/** `/500` answers with that status. Every page holds its own address. */
const echo: RequestListener = ({ url = '', headers }, response) =>
  response.writeHead(url === '/500' ? 500 : 200).end(`http://${headers.host}${url}`);

export async function openSite(handler = echo) {
  const seen: Pick<IncomingMessage, 'method' | 'url'>[] = [];
  const site = await startHttpTarget((request, response) => {
    seen.push({ method: request.method, url: request.url });
    handler(request, response);
  });
  onTestFinished(() => site.close());
  return { url: site.url, seen };
}

/** The first monitor is on line 3, and each has one line. */
export async function writeMonitors(monitors: readonly object[]): Promise<string> {
  const file = join(await scratchFolder(), 'monitors.yaml');
  const lines = monitors.map((monitor) => `  - ${JSON.stringify(monitor)}\n`);
  await writeFile(file, `apiVersion: trustmonitor/v1\nmonitors:\n${lines.join('')}`);
  return file;
}
