/** A real kube-apiserver with RBAC, and its etcd, on loopback. There are no nodes or controllers. */
import { spawn, type ChildProcess } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { freePort, makeAuthority } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { onTestFinished } from 'vitest';
import { reapAtExit } from './reaper.ts';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    [more: string]: unknown;
  };
  readonly [more: string]: unknown;
}

export function pathOf({ apiVersion, kind, metadata }: Manifest): string {
  const isGlobal = /^(?:Cluster|Custom|Namespace)/.test(kind);
  const scope = isGlobal ? '' : `/namespaces/${metadata.namespace ?? 'default'}`;
  const plural = `${kind.toLowerCase().replace(/cy$/, 'cie').replace(/ss$/, 'sse')}s`;
  return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${scope}/${plural}/${metadata.name}`;
}

async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL') === true) await once(child, 'exit');
}

export class KubeCluster {
  readonly adminToken = randomUUID();
  /** Issues the client certificates that the server accepts. */
  readonly authority = makeAuthority();
  readonly #folder: string;
  readonly #port: number;
  readonly #etcdUrl: string;
  #server: ChildProcess | undefined;

  private constructor(folder: string, port: number, etcdUrl: string) {
    this.#folder = folder;
    this.#port = port;
    this.#etcdUrl = etcdUrl;
  }

  /** It stops after the test. */
  static async start(): Promise<KubeCluster> {
    const folder = await mkdtemp(join(tmpdir(), 'tm-kube-'));
    reapAtExit(folder);
    const [client, peer] = [await freePort(), await freePort()].map(
      (port) => `http://127.0.0.1:${port}`,
    );
    const cluster = new KubeCluster(folder, await freePort(), client!);
    const etcd = cluster.#spawn('etcd', [
      ...[`--data-dir=${folder}/etcd`, `--listen-client-urls=${client}`],
      ...[`--advertise-client-urls=${client}`, `--listen-peer-urls=${peer}`],
      ...[`--initial-advertise-peer-urls=${peer}`, `--initial-cluster=default=${peer}`],
    ]);
    onTestFinished(async () => {
      await Promise.all([cluster.stopServer(), kill(etcd)]);
      await rm(folder, { recursive: true });
    });
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    await writeFile(
      join(folder, 'account.key'),
      privateKey.export({ type: 'sec1', format: 'pem' }),
    );
    await writeFile(join(folder, 'tokens.csv'), `${cluster.adminToken},admin,1,system:masters\n`);
    await writeFile(join(folder, 'clients.crt'), cluster.authority.certificate);
    await cluster.startServer();
    return cluster;
  }

  async startServer(): Promise<void> {
    const key = join(this.#folder, 'account.key');
    const server = this.#spawn('kube-apiserver', [
      ...[`--etcd-servers=${this.#etcdUrl}`, `--cert-dir=${this.#folder}`],
      ...[
        '--bind-address=127.0.0.1',
        '--advertise-address=127.0.0.1',
        `--secure-port=${this.#port}`,
      ],
      ...[
        '--authorization-mode=RBAC',
        '--token-auth-file=tokens.csv',
        '--client-ca-file=clients.crt',
      ],
      ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
      ...['--service-account-issuer=https://issuer.invalid', '--endpoint-reconciler-type=none'],
      '--service-cluster-ip-range=10.0.0.0/24',
    ]);
    this.#server = server;
    const isReady = async () => (await this.#send('GET', '/readyz')).resume().statusCode === 200;
    await until(
      'kube-apiserver',
      async () => server.exitCode !== null || (await isReady()) || null,
      undefined,
      500,
    );
    if (server.exitCode === null) return;
    throw new Error(
      (await readFile(join(this.#folder, 'kube-apiserver.log'), 'utf8')).slice(-2_000),
    );
  }

  stopServer(): Promise<void> {
    return kill(this.#server);
  }

  /** The environment for a client that acts as this user. */
  async envOf(user: object): Promise<{ KUBECONFIG: string }> {
    const server = `https://127.0.0.1:${this.#port}`;
    const config = {
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      clusters: [{ name: 'test', cluster: { server, 'certificate-authority': 'apiserver.crt' } }],
      users: [{ name: 'test', user }],
    };
    const KUBECONFIG = join(this.#folder, `${randomUUID()}.json`);
    await writeFile(KUBECONFIG, JSON.stringify(config));
    return { KUBECONFIG };
  }

  /** Server-side apply, which refuses unknown fields. A new kind takes a moment to be served. */
  async apply(...manifests: readonly Manifest[]): Promise<void> {
    for (const manifest of manifests) {
      const path = `${pathOf(manifest)}?fieldManager=test&force=true&fieldValidation=Strict`;
      await until(path, () => this.call('PATCH', path, manifest), undefined, 250);
    }
  }

  /** As the administrator. Throws for an error status. */
  async call<T = unknown>(method: string, path: string, body?: unknown): Promise<T> {
    const response = await this.#send(method, path, body);
    const answer = await json(response);
    if (response.statusCode! < 300) return answer as T;
    throw new Error(`${method} ${path}: ${JSON.stringify(answer)}`);
  }

  async #send(method: string, path: string, body?: unknown): Promise<IncomingMessage> {
    const ca = await readFile(join(this.#folder, 'apiserver.crt'));
    const type = method === 'PATCH' ? 'application/apply-patch+yaml' : 'application/json';
    const headers = { authorization: `Bearer ${this.adminToken}`, 'content-type': type };
    const options = {
      host: '127.0.0.1',
      port: this.#port,
      method,
      path,
      headers,
      ca,
      agent: false,
    };
    return new Promise((resolve, reject) => {
      request(options, resolve).on('error', reject).end(JSON.stringify(body));
    });
  }

  #spawn(program: string, args: readonly string[]): ChildProcess {
    const log = openSync(join(this.#folder, `${program}.log`), 'w');
    const env = { PATH: process.env['PATH'] };
    return spawn(program, args, { cwd: this.#folder, env, stdio: ['ignore', log, log] });
  }
}
