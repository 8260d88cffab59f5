/** `trustmonitor agent` and `trustmonitor agent join` */
import { joinNetwork, nameOfMachine, resumeMembership } from '@trustmonitor/agent';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Context } from '@trustmonitor/cli-base/context';
import { askOrRead, firstLineOf } from '../../platform/input/secrets.ts';
import { agentScript, runScript } from '@trustmonitor/supervisor/stack/scripts';
import { hideFromGit } from '@trustmonitor/cli-base/data-folder/files';
import { quoted } from '@trustmonitor/cli-base/quoted';

const DEFAULT_DATA = 'trustmonitor-agent';
/** The data folder of the packaged service, used if one of `UNITS` exists. */
const SERVICE_DATA = '/var/lib/trustmonitor-agent';
const UNITS = ['/etc/systemd/system', '/usr/lib/systemd/system', '/lib/systemd/system'].map(
  (folder) => `${folder}/trustmonitor-agent.service`,
);

const agentData = [
  '--data <dir>',
  `the agent’s data folder (TM_DATA_DIR, else the service’s, else ${DEFAULT_DATA})`,
] as const;

interface JoinOptions {
  readonly url?: string;
  readonly tokenFile?: string;
  readonly name?: string;
  readonly data?: string;
}

export function command(context: Context): Command {
  return new Command('agent')
    .option(...agentData)
    .action(async (options: { data?: string }) => {
      const { environment } = context.settings;
      const TM_DATA_DIR = folderOf(options.data, context);
      context.exitCode = await runScript(agentScript(), { ...environment, TM_DATA_DIR });
    })
    .addCommand(joinCommand(context));
}

function joinCommand(context: Context): Command {
  return new Command('join')
    .description('create an agent’s keys on this machine, and enrol them')
    .option('--token-file <file>', 'file with the join token (default: prompt or standard input)')
    .option('--url <url>', 'the coordinator’s API (TM_URL, or the address in the token)')
    .option('--name <name>', 'name of the agent (default: the host name)')
    .option(...agentData)
    .action(async (_own: unknown, command: Command) => {
      // The parent also has --data, and consumes it.
      const options = command.optsWithGlobals<JoinOptions>();
      const { terminal, settings } = context;
      const dataDirectory = folderOf(options.data, context);
      const warnings: string[] = [];
      const request = {
        apiUrl: urlOf(options.url ?? settings.apiUrl),
        token: await tokenOf(options),
        agent: options.name ?? nameOfMachine(),
        dataDirectory,
        onWarning: (warning: string) => void warnings.push(warning),
      };
      const kept = await resumeMembership(request);
      if (kept === null) {
        const { agent, region, group, network, voteKey } = await joinNetwork(request);
        terminal.say(`${agent} has joined ${network} in region ${region} (voting group ${group}).`);
        terminal.say(
          `Its vote key is ${voteKey}. Compare it with \`trustmonitor keys list\` on the server.`,
        );
      } else {
        terminal.say(
          `${kept.agent} has joined ${kept.region} before: it keeps its keys, and the token is not used.`,
        );
      }
      for (const warning of warnings) terminal.say(warning);
      await hideFromGit(dataDirectory);
      if (settings.isInContainer) {
        terminal.say(
          `Its keys are in ${dataDirectory}. Its container needs this volume, and runs:`,
        );
      } else terminal.say(`Its keys are in ${dataDirectory}. Run it with:`);
      terminal.print(
        dataDirectory === SERVICE_DATA
          ? 'systemctl enable --now trustmonitor-agent'
          : `${settings.commandName} agent --data ${quoted(dataDirectory)}`,
      );
    });
}

async function tokenOf({ tokenFile }: JoinOptions): Promise<string> {
  if (tokenFile !== undefined) return firstLineOf(tokenFile, '--token-file');
  const token = (await askOrRead('Join token: ')).trim();
  if (token !== '') return token;
  throw new TrustMonitorError('config.invalid', 'a join token is needed', {
    where: '--token-file',
    hint: 'name a file that holds it, or write it to standard input',
  });
}

function folderOf(given: string | undefined, { settings }: Context): string {
  const usual = UNITS.some((unit) => existsSync(unit)) ? SERVICE_DATA : DEFAULT_DATA;
  return resolve(given ?? settings.environment['TM_DATA_DIR'] ?? usual);
}

function urlOf(text: string | null): string | null {
  if (text === null || (URL.canParse(text) && /^https?:/i.test(text))) return text;
  throw new TrustMonitorError(
    'config.invalid',
    'the address of the coordinator’s API is not a URL',
    {
      where: '--url (TM_URL)',
      hint: 'write it in full, such as https://monitor.example',
    },
  );
}
