/** Runs as Terraform's plugin: gRPC on loopback with mutual TLS, announced by one line on stdout. */
import { Server, ServerCredentials, type handleUnaryCall } from '@grpc/grpc-js';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { makeCertificate } from '@trustmonitor/servers';
import { X509Certificate } from 'node:crypto';
import { promisify } from 'node:util';
import protobuf from 'protobufjs';
import { MESSAGES, type Handlers } from './messages.ts';

const PARENT_POLL_MS = 1_000;

/** Resolves when Terraform is done with it, or gone. */
export async function servePlugin(
  provider: Handlers,
  env: Readonly<NodeJS.ProcessEnv>,
  announce: (line: string) => void,
): Promise<void> {
  const client = env['PLUGIN_CLIENT_CERT'];
  if (client === undefined) {
    throw new TrustMonitorError(
      'config.invalid',
      'only Terraform or OpenTofu can start the provider',
      {
        hint: 'run `trustmonitor terraform install`, then `tofu init`; leave TF_DISABLE_PLUGIN_TLS unset',
      },
    );
  }
  // Ctrl-C reaches the whole process group, and Terraform still wants the results of running writes.
  process.on('SIGINT', () => undefined);

  const server = new Server({ 'grpc.max_receive_message_length': -1 });
  const { root } = protobuf.parse(MESSAGES);
  register(server, 'tfplugin6', root.lookupService('Provider'), provider);
  const ended = new Promise<void>((resolve) => {
    const parent = process.ppid;
    setInterval(() => {
      if (process.ppid !== parent) resolve();
    }, PARENT_POLL_MS).unref();
    register(server, 'plugin', root.lookupService('GRPCController'), {
      Shutdown() {
        resolve();
        return {};
      },
    });
  });

  const { certificate, key } = makeCertificate({ commonName: 'localhost', names: ['localhost'] });
  const pair = { cert_chain: Buffer.from(certificate), private_key: Buffer.from(key) };
  const credentials = ServerCredentials.createSsl(Buffer.from(client), [pair], true);
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', credentials);
  const unpadded = new X509Certificate(certificate).raw.toString('base64').replaceAll('=', '');
  announce(`1|6|tcp|127.0.0.1:${port}|grpc|${unpadded}`);
  await ended;
  await promisify(server.tryShutdown.bind(server))();
}

function register(
  server: Server,
  scope: string,
  service: protobuf.Service,
  handlers: Handlers,
): void {
  for (const { name, requestType, responseType } of service.methodsArray) {
    const handle: handleUnaryCall<unknown, object> = ({ request }, respond) => {
      Promise.resolve(request as never)
        .then(handlers[name])
        .then(
          (response) => respond(null, response),
          (error: unknown) => respond({ details: String(error) }),
        );
    };
    server.register<unknown, object>(
      `/${scope}.${service.name}/${name}`,
      handle,
      (response) => Buffer.from(service.lookupType(responseType).encode(response).finish()),
      (bytes) => service.lookupType(requestType).decode(bytes),
      'unary',
    );
  }
}
