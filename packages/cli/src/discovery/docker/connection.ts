/** Finds the Docker daemon by the variables that the `docker` command reads. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import type { RequestOptions } from 'node:https';
import { join } from 'node:path';
import type { Environment } from '@trustmonitor/import/monitors-file';
import { homeFolder } from '@trustmonitor/cli-base/settings';
import { Endpoint } from '../endpoint.ts';

const USUAL_HOST =
  process.platform === 'win32' ? 'npipe:////./pipe/docker_engine' : 'unix:///var/run/docker.sock';

/** Throws `config.invalid`. */
export async function dockerEndpoint(env: Environment, signal?: AbortSignal): Promise<Endpoint> {
  const host = env['DOCKER_HOST'] || USUAL_HOST;
  const connection = await connectionTo(host, env);
  return new Endpoint(`Docker at ${host}`, () => Promise.resolve(connection), signal);
}

async function connectionTo(host: string, env: Environment): Promise<RequestOptions> {
  const [, socketPath] = /^(?:unix|npipe):\/\/(.+)$/.exec(host) ?? [];
  if (socketPath !== undefined) return { socketPath };
  const url = host.startsWith('tcp://') && URL.canParse(host) ? new URL(host) : null;
  if (url === null || url.hostname === '') {
    throw new TrustMonitorError('config.invalid', `DOCKER_HOST cannot be ${host}`, {
      hint: 'write unix:///PATH or tcp://HOST:PORT; for SSH, forward the socket with ssh -L',
    });
  }
  const isTls = Boolean(env['DOCKER_TLS_VERIFY']);
  const address = {
    hostname: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port || (isTls ? 2376 : 2375),
    path: url.pathname.replace(/\/$/, ''),
  };
  if (!isTls) return address;
  const folder = env['DOCKER_CERT_PATH'] || join(homeFolder(), '.docker');
  const read = (name: string) =>
    readFile(join(folder, name)).catch((cause: unknown) => {
      throw new TrustMonitorError('config.invalid', `${join(folder, name)} cannot be read`, {
        hint: 'set DOCKER_CERT_PATH to the folder with ca.pem, cert.pem and key.pem',
        cause,
      });
    });
  const [ca, cert, key] = [await read('ca.pem'), await read('cert.pem'), await read('key.pem')];
  return { ...address, protocol: 'https:', ca, cert, key };
}
