/** `trustmonitor bans helper`: enforces an agent's bans with privileges that the agent lacks. */
import { once } from 'node:events';
import {
  BAN_HELPER_SOCKET,
  DENY_LIST_FORMATS,
  openDenyList,
  openNftables,
  startBanHelper,
  type DenyListFormat,
} from '@trustmonitor/agent';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';

interface Options {
  readonly socket: string;
  readonly nftables?: boolean;
  readonly ports: number[];
  readonly denyList?: string;
  readonly format: DenyListFormat;
  readonly reload?: string;
}

export function helperCommand(context: Context): Command {
  return new Command('helper')
    .description('enforce the bans of the agent on this machine')
    .addOption(
      new Option('--nftables', 'drop packets in the kernel').conflicts([
        'denyList',
        'format',
        'reload',
      ]),
    )
    .addOption(
      new Option('--ports <list>', 'ports that nftables closes')
        .argParser(portsOf)
        .default([80, 443], '80,443')
        .conflicts('denyList'),
    )
    .option('--deny-list <file>', 'write a deny list for the proxy')
    .addOption(
      new Option('--format <format>', 'format of the deny list')
        .choices(DENY_LIST_FORMATS)
        .default('nginx'),
    )
    .option('--reload <command>', 'shell command that reloads the proxy')
    .option('--socket <path>', 'socket for the agent', BAN_HELPER_SOCKET)
    .action(async (options: Options) => {
      const { terminal } = context;
      const { socket } = options;
      const blocker = await blockerOf(options);
      const onError = (message: string): void => terminal.say(`Cannot apply bans: ${message}`);
      const helper = await startBanHelper({ socket, blocker, onError });
      terminal.say(`Listening on ${socket}`);
      await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
      await helper.stop();
    });
}

function blockerOf({ nftables, ports, denyList: file, format, reload }: Options) {
  if (nftables === true) return openNftables(ports);
  if (file !== undefined && reload !== undefined) return openDenyList({ file, format, reload });
  throw new TrustMonitorError(
    'config.invalid',
    'the helper needs --nftables, or --deny-list with --reload',
    {
      hint: 'For example: --deny-list /etc/nginx/conf.d/bans.conf --reload "nginx -s reload"',
    },
  );
}

function portsOf(text: string): number[] {
  const ports = text.split(',').map(Number);
  if (ports.every((port) => Number.isInteger(port) && port >= 1 && port <= 65_535))
    return [...new Set(ports)];
  throw new InvalidArgumentError('Separate ports with commas, such as 80,443.');
}
