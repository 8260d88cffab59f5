/** `main.js ban-helper PORTS`: the nftables helper, for machines without the CLI. */
import { once } from 'node:events';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { openNftables } from './nftables.ts';
import { BAN_HELPER_SOCKET } from './protocol.ts';
import { startBanHelper } from './server.ts';

export async function runBanHelper([list = '']: readonly string[]): Promise<void> {
  const ports = list.split(',').map(Number);
  if (!ports.every((port) => Number.isInteger(port) && port >= 1 && port <= 65_535)) {
    throw new TrustMonitorError(
      'config.invalid',
      `"${list}" is not a list of ports, such as 80,443`,
    );
  }
  const helper = await startBanHelper({
    socket: BAN_HELPER_SOCKET,
    blocker: await openNftables([...new Set(ports)]),
    onError: (message) => void process.stderr.write(`Cannot apply bans: ${message}\n`),
  });
  await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
  await helper.stop();
}
