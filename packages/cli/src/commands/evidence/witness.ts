/** `trustmonitor witness serve`: cosigns the logs of other networks. */
import { startStandaloneWitness } from '@trustmonitor/agent';
import { parseVkey } from '@trustmonitor/evidence';
import { WITNESS_ALGORITHMS, type WitnessAlgorithm } from '@trustmonitor/evidence/node';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command, InvalidArgumentError, Option } from 'commander';
import { once } from 'node:events';
import { resolve } from 'node:path';
import pino from 'pino';
import type { Context } from '@trustmonitor/cli-base/context';

interface Options {
  readonly name?: string;
  readonly algorithm?: WitnessAlgorithm;
  readonly log?: string[];
  readonly listen: { readonly host: string; readonly port: number };
  readonly data: string;
}

export function command(context: Context): Command {
  return new Command('witness').addCommand(serveCommand(context));
}

function serveCommand(context: Context): Command {
  return new Command('serve')
    .description('cosign the logs of other installations (c2sp.org/tlog-witness)')
    .option('--name <name>', 'name of its key: your domain, such as witness.example/1')
    .option(
      '--log <vkey...>',
      'key of a log that it watches, as `keys witness list` prints it there',
    )
    .addOption(
      new Option('--algorithm <name>', 'algorithm of a new key; ed25519 by default').choices(
        WITNESS_ALGORITHMS,
      ),
    )
    .option('--listen <host:port>', 'address to listen on', addressOf, addressOf('127.0.0.1:7079'))
    .option('--data <dir>', 'folder for its key and state: back it up', 'trustmonitor-witness')
    .action(async ({ name, algorithm, log = [], listen, data }: Options) => {
      if (name === undefined || log.length === 0) throw incomplete(name);
      const { terminal, settings } = context;
      const level = settings.environment['TM_LOG_LEVEL'] ?? 'info';
      const witness = await startStandaloneWitness({
        dataDirectory: resolve(data),
        name,
        algorithm,
        logs: log.map(parseVkey),
        address: listen,
        log: pino({ level }, pino.destination(2)),
      });
      terminal.say(
        `Listening on ${witness.url}: put a TLS proxy in front of it. The other network runs:`,
      );
      terminal.print(
        `trustmonitor keys witness add '${witness.vkey}' --address https://YOUR-PROXY`,
      );
      await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
      await witness.close();
    });
}

function incomplete(name: string | undefined): TrustMonitorError {
  return name === undefined
    ? new TrustMonitorError('config.invalid', 'the witness needs a name', {
        where: '--name',
        hint: 'use your domain, such as --name witness.example/1',
      })
    : new TrustMonitorError('config.invalid', 'the witness needs a log to watch', {
        where: '--log',
        hint: 'ask the other network for its log’s key: trustmonitor keys witness list',
      });
}

function addressOf(text: string): Options['listen'] {
  const [, host, port] = /^(?:\[?([^\]]+)\]?):(\d{1,5})$/.exec(text) ?? [];
  if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) };
  throw new InvalidArgumentError('Write it as host:port, such as 127.0.0.1:7079.');
}
