import Type from 'typebox';
import { badField } from '../../parsing/bad-field.ts';
import { builtInPlugin, decodeAs } from '../codec/index.ts';
import type { PluginCheck } from '../plugin.ts';
import type { Service } from '../service.ts';
import { serviceKind, TLS_FIELD, USUAL_TLS } from './service-kind.ts';

/** An agent lists this among its plugins if its owner has allowed a socket. */
export const CONTAINER_SOCKET_PLUGIN = builtInPlugin('container-socket');

const TLS_PORT = 2376;
/** Until it is known whether the address has a host. */
const NO_PORT = 0;
const CONTAINER = /^[A-Za-z0-9][\w.-]{0,252}$/;
const LOCAL = /^\w+:\/\/[^/:?]+\/?\??$/;
const FORMS =
  'write docker://web for a container beside the agent, or docker://host:2375/web for one elsewhere';

/** `docker://web` names no host: that is the container. */
function refine(service: Service): Service {
  const { endpoints, path, tls, options } = service;
  const [first] = endpoints;
  if (path === '') {
    if (first === undefined || first.port !== NO_PORT || !CONTAINER.test(first.host)) {
      throw badField('/url', `names no container: ${FORMS}`);
    }
    if (tls !== null) throw badField('/docker/tls', `is not used with a socket: ${FORMS}`);
    return { ...service, endpoints: [], path: first.host };
  }
  if (!CONTAINER.test(path)) throw badField('/url', `has no valid name of a container: ${FORMS}`);
  if ('socket' in options) throw badField('/docker/socket', `is not used with a host: ${FORMS}`);
  const usual = tls === null ? 2375 : TLS_PORT;
  return {
    ...service,
    endpoints: endpoints.map(({ host, port }) => ({ host, port: port === NO_PORT ? usual : port })),
    tls: tls ?? (first?.port === TLS_PORT && !('tls' in service.parameters) ? USUAL_TLS : null),
  };
}

const isOnSocket = (definition: PluginCheck): boolean =>
  LOCAL.test(decodeAs('docker', definition).service.url);

export const DOCKER = serviceKind('docker', {
  label: 'Container',
  hint: 'Docker or Podman',
  example: 'docker://web',
  schemes: { docker: 'off', podman: 'off' },
  port: () => NO_PORT,
  fields: {
    socket: Type.Optional(
      Type.String({
        pattern: '^/',
        patternErrorMessage: 'must be an absolute path, such as /var/run/docker.sock',
        maxLength: 1_024,
        examples: ['/var/run/docker.sock'],
        description: 'One of the agent’s TM_CONTAINER_SOCKETS. Default: the first.',
      }),
    ),
    ...TLS_FIELD,
  },
  labels: { socket: 'Socket' },
  refine,
  program: {
    isAmong: ({ plugins = [] }, check) =>
      !isOnSocket(check) || plugins.includes(CONTAINER_SOCKET_PLUGIN),
    describeLack: () =>
      'No region may use a container socket: list it in TM_CONTAINER_SOCKETS of the agent on that machine.',
  },
});
