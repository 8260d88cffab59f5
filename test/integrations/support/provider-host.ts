/**
 * As a program, serves a new provider for each connection. It reads the certificate of Terraform up to a NUL, and answers
 * with the provider's handshake.
 */
import { createServer, type AddressInfo } from 'node:net';

export const PROVIDER_HOST = import.meta.filename;

if (import.meta.main) {
  const { readSettings } = await import('../../../packages/cli-base/src/settings.ts');
  const { servePlugin } = await import('../../../packages/cli/src/terraform/plugin.ts');
  const { createProvider } = await import('../../../packages/cli/src/terraform/provider.ts');
  const settings = readSettings(process.env, '0.0.0', PROVIDER_HOST);
  // Each provider listens for SIGINT.
  process.setMaxListeners(0);

  const server = createServer((socket) => {
    let received = '';
    socket.on('error', () => undefined);
    socket.setEncoding('utf8').on('data', (text: string) => {
      received += text;
      if (!received.endsWith('\0')) return;
      const env = { PLUGIN_CLIENT_CERT: received.slice(0, -1) };
      const announce = (line: string) => socket.write(`${line}\n`);
      void servePlugin(createProvider(settings), env, announce).then(() => socket.end());
    });
  }).listen(0, '127.0.0.1', () => {
    process.stdout.write(`port ${(server.address() as AddressInfo).port}\n`);
  });
}
