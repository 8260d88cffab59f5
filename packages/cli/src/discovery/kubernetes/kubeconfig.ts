/** Finds the cluster and its credentials as `kubectl` does: KUBECONFIG, the pod's account, or ~/.kube/config. */
import { readYamlValue, YamlProblem } from '@trustmonitor/import/yaml';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { delimiter, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Environment } from '@trustmonitor/import/monitors-file';
import { readTextFile } from '@trustmonitor/cli-base/read-within';
import { homeFolder } from '@trustmonitor/cli-base/settings';
import { Endpoint } from '../endpoint.ts';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const PLUGIN_LIMIT_MS = 60_000;
/** Also for credentials without an expiry, which may be revoked. */
const CREDENTIAL_KEPT_MS = 600_000;

/** A cluster, context or user. Its paths are relative to `folder`. */
interface Entry {
  readonly fields: Readonly<Record<string, unknown>>;
  readonly folder: string;
}

interface Plugin {
  readonly apiVersion?: string;
  readonly command: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
}

/** The `status` of an ExecCredential. */
interface Credential {
  readonly token?: string;
  readonly clientCertificateData?: string;
  readonly clientKeyData?: string;
  readonly expirationTimestamp?: string;
}

const invalid = (message: string, hint: string) =>
  new TrustMonitorError('config.invalid', message, { hint });

/** Throws `config.invalid`. */
export async function clusterEndpoint(
  env: Environment,
  context: string | undefined,
  signal?: AbortSignal,
): Promise<Endpoint> {
  const isInPod = !env['KUBECONFIG'] && context === undefined && env['KUBERNETES_SERVICE_HOST'];
  const { cluster, user } = isInPod ? podAccount(env) : await readContext(env, context);
  const server = textOf(cluster, 'server') ?? '';
  if (!/^https?:\/\//.test(server) || !URL.canParse(server)) {
    throw invalid('the cluster in the kubeconfig has no server', 'write server: https://HOST:PORT');
  }
  const all = { ...cluster.fields, ...user.fields };
  const unsupported = ['proxy-url', 'auth-provider', 'username', 'as'].find((name) => all[name]);
  if (unsupported !== undefined) {
    const hint =
      'use a token, a client certificate or an exec plugin, or go through `kubectl proxy`';
    throw invalid(`the kubeconfig's ${unsupported} is not supported`, hint);
  }
  const url = new URL(server);
  const fromPlugin = pluginOf(user, env);
  const connection = async (): Promise<RequestOptions> => {
    const given = await fromPlugin();
    const token = given.token ?? (await fileOf(user, 'tokenFile'))?.trim() ?? textOf(user, 'token');
    return {
      protocol: url.protocol,
      hostname: url.hostname.replace(/^\[|\]$/g, ''),
      port: url.port,
      path: url.pathname.replace(/\/$/, ''),
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      servername: textOf(cluster, 'tls-server-name'),
      rejectUnauthorized: cluster.fields['insecure-skip-tls-verify'] !== true,
      ca: await pemOf(cluster, 'certificate-authority'),
      cert: given.clientCertificateData ?? (await pemOf(user, 'client-certificate')),
      key: given.clientKeyData ?? (await pemOf(user, 'client-key')),
    };
  };
  return new Endpoint(`Kubernetes at ${url.origin}`, connection, signal);
}

function podAccount(env: Environment): { cluster: Entry; user: Entry } {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = env;
  const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  return {
    cluster: { folder: ACCOUNT, fields: { server, 'certificate-authority': 'ca.crt' } },
    user: { folder: ACCOUNT, fields: { tokenFile: 'token' } },
  };
}

/** Of several files, the first that defines a name wins. */
async function readContext(env: Environment, chosen: string | undefined) {
  const named = env['KUBECONFIG'] || join(homeFolder(), '.kube', 'config');
  const paths = named.split(delimiter).filter((path) => existsSync(path));
  if (paths.length === 0) throw invalid(`there is no kubeconfig at ${named}`, 'set KUBECONFIG');
  const files = await Promise.all(paths.map(readConfig));
  const find = (section: string, name: string | undefined): Entry => {
    for (const { fields, folder } of files) {
      const entries = [fields[`${section}s`]].flat() as (Entry['fields'] | null | undefined)[];
      const entry = entries.find((one) => one?.name === name && name !== undefined);
      if (entry) return { folder, fields: (entry[section] ?? {}) as Entry['fields'] };
    }
    throw invalid(`${named} has no ${section} "${name ?? ''}"`, 'name a context with --context');
  };
  const current = files.map((file) => textOf(file, 'current-context')).find(Boolean);
  const context = find('context', chosen ?? current);
  const user = textOf(context, 'user');
  return {
    cluster: find('cluster', textOf(context, 'cluster')),
    user: user === undefined ? { folder: '', fields: {} } : find('user', user),
  };
}

async function readConfig(path: string): Promise<Entry> {
  const text = await readText(path);
  try {
    const fields = (readYamlValue(text) ?? {}) as Entry['fields'];
    return { folder: dirname(resolve(path)), fields };
  } catch (error) {
    if (!(error instanceof YamlProblem)) throw error;
    // The parser's message may quote the file, which holds credentials.
    throw invalid(`${path}:${error.line} is not valid YAML`, 'fix the kubeconfig');
  }
}

function readText(path: string): Promise<string> {
  return readTextFile(path, (error: unknown) => {
    const { code } = error as NodeJS.ErrnoException;
    throw invalid(`${path} cannot be read: ${code}`, 'check the path and who may read it');
  });
}

function textOf({ fields }: Entry, name: string): string | undefined {
  const value = fields[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}

async function fileOf(entry: Entry, name: string): Promise<string | undefined> {
  const path = textOf(entry, name);
  return path === undefined ? undefined : readText(resolve(entry.folder, path));
}

async function pemOf(entry: Entry, name: string): Promise<string | undefined> {
  const data = textOf(entry, `${name}-data`);
  return data === undefined ? fileOf(entry, name) : Buffer.from(data, 'base64').toString();
}

/** Hosted clusters hand out short-lived credentials through a program. */
function pluginOf(user: Entry, env: Environment): () => Promise<Credential> {
  const plugin = user.fields['exec'] as Plugin | null | undefined;
  if (!plugin) return () => Promise.resolve({});
  let kept: Promise<Credential> | undefined;
  let untilMs = 0;
  const renew = async (): Promise<Credential> => {
    untilMs = Infinity;
    const credential = await runPlugin(plugin, user.folder, env).finally(() => (untilMs = 0));
    const expiresMs = Date.parse(credential.expirationTimestamp ?? '') || Infinity;
    untilMs = Math.min(Date.now() + CREDENTIAL_KEPT_MS, expiresMs - 30_000);
    return credential;
  };
  return () => (kept = kept !== undefined && Date.now() < untilMs ? kept : renew());
}

async function runPlugin(plugin: Plugin, folder: string, env: Environment): Promise<Credential> {
  const { apiVersion, command } = plugin;
  const asked = { apiVersion, kind: 'ExecCredential', spec: { interactive: false } };
  try {
    const own = Object.fromEntries((plugin.env ?? []).map(({ name, value }) => [name, value]));
    const program = /[\\/]/.test(command) ? resolve(folder, command) : command;
    const { stdout } = await promisify(execFile)(program, plugin.args ?? [], {
      env: { ...env, ...own, KUBERNETES_EXEC_INFO: JSON.stringify(asked) },
      timeout: PLUGIN_LIMIT_MS,
    });
    return (JSON.parse(stdout) as { status?: Credential }).status ?? {};
  } catch (error) {
    const { stderr, code } = error as { stderr?: string; code?: string | number };
    const why = stderr?.trim().slice(-300) || (code ?? 'it printed no credential');
    throw invalid(`the kubeconfig's plugin ${command} failed: ${why}`, 'check that kubectl works');
  }
}
