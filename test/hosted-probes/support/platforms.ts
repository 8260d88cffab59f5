/** Runs a function's code as its platform does: a Worker in Cloudflare's `workerd`, a Lambda behind a function URL. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { freePort, startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { installNpmPackage, WORKERD } from '../../../scripts/judges/npm-packages.mjs';
import { startTable } from './dynamo.ts';

export interface Deployed {
  readonly url: string;
  /** Another instance of the same function. */
  readonly secondUrl: string;
  close(): Promise<void>;
}

interface Wrangler {
  readonly main: string;
  readonly compatibility_date: string;
  readonly compatibility_flags: readonly string[];
  readonly durable_objects: { bindings: [{ name: string; class_name: string }] };
}

/** By the folder's `wrangler.json`. The Worker can reach only this machine. */
export async function startWorker(folder: string): Promise<Deployed> {
  const wrangler = JSON.parse(await readFile(join(folder, 'wrangler.json'), 'utf8')) as Wrangler;
  const [port, secondPort] = [await freePort(), await freePort()];
  const [{ name, class_name: className }] = wrangler.durable_objects.bindings;
  await mkdir(join(folder, 'objects'), { recursive: true });
  const code = `modules = [(name = "worker", esModule = embed "${wrangler.main}")],
    compatibilityDate = "${wrangler.compatibility_date}",
    compatibilityFlags = ${JSON.stringify(wrangler.compatibility_flags)},
    bindings = [(name = "${name}", durableObjectNamespace = (className = "${className}", serviceName = "main"))]`;
  const config = `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (
      services = [
        (name = "main", worker = (${code},
          durableObjectNamespaces = [(className = "${className}", uniqueKey = "jobs", enableSql = true)],
          durableObjectStorage = (localDisk = "objects"))),
        (name = "second", worker = (${code})),
        (name = "objects", disk = (path = "objects", writable = true)),
        (name = "internet", network = (allow = ["127.0.0.0/8"], tlsOptions = (trustBrowserCas = true))),
      ],
      sockets = [(name = "http", address = "127.0.0.1:${port}", http = (), service = "main"),
        (name = "second", address = "127.0.0.1:${secondPort}", http = (), service = "second")]);`;
  await writeFile(join(folder, 'workerd.capnp'), config);
  const { default: binary } = createRequire(await installNpmPackage(WORKERD))('workerd') as {
    default: string;
  };
  const child = spawn(binary, ['serve', 'workerd.capnp'], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const ended = once(child, 'close');
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
  const url = `http://127.0.0.1:${port}/`;
  await until('workerd', async () =>
    child.exitCode !== null || (await fetch(url)).ok ? true : null,
  );
  if (child.exitCode !== null) throw new Error(`workerd ended: ${log}`);
  return {
    url,
    secondUrl: `http://127.0.0.1:${secondPort}/`,
    async close() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}

type Handler = (
  event: object,
) => Promise<{ statusCode: number; headers: Record<string, string>; body: string }>;

export async function startLambda(folder: string) {
  const table = await startTable();
  const file = pathToFileURL(join(folder, 'function/index.mjs')).href;
  const [first, second] = [await startInstance(file), await startInstance(`${file}?second`)];
  const close = async () => {
    await Promise.all([first.close(), second.close(), table.close()]);
  };
  return { url: first.url, secondUrl: second.url, table, close };
}

/** Requests become events of payload format 2.0, whose body is base64 unless its type is text. */
async function startInstance(file: string) {
  const { handler } = (await import(file)) as { handler: Handler };
  return startHttpTarget((request, response) => {
    const { method, url: path, headers } = request;
    const isText = /json|^text\//.test(headers['content-type'] ?? '');
    void buffer(request)
      .then((body) =>
        handler({
          version: '2.0',
          routeKey: '$default',
          rawPath: path,
          rawQueryString: '',
          headers,
          requestContext: { http: { method, path, protocol: 'HTTP/1.1', sourceIp: '127.0.0.1' } },
          ...(body.length > 0 && { body: body.toString(isText ? 'utf8' : 'base64') }),
          isBase64Encoded: body.length > 0 && !isText,
        }),
      )
      .then(
        (answer) => response.writeHead(answer.statusCode, answer.headers).end(answer.body),
        () => response.writeHead(502).end('Internal Server Error'),
      );
  });
}
