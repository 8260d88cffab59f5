/** Options shared by several commands. */
import type { Delegation } from '@trustmonitor/protocol';
import { InvalidArgumentError, type Command, Option } from 'commander';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';

export const dataOption = ['--data <dir>', 'data folder of the local stack (TM_DATA_DIR)'] as const;
export const jsonOption = ['--json', 'print JSON'] as const;

export const CONTEXT_FLAGS = '--context <context>';

export const withApi = (command: Command): Command =>
  withAddress(command).addOption(
    new Option(CONTEXT_FLAGS, 'a server that `login` has saved').conflicts('url'),
  );

/** For a command whose `--context` is that of Kubernetes. */
export function withAddress(command: Command): Command {
  return command
    .option('--url <url>', 'address of the TrustMonitor server (TM_URL)')
    .option('--token-file <file>', 'file that holds the API token (TM_TOKEN_FILE)')
    .option(...dataOption);
}

/** For commands that print data from the API. */
export function withApiData(command: Command): Command {
  return withApi(command.option(...jsonOption));
}

export const votingGroupOption = (more = ''): Option =>
  new Option('--voting-group <name>', `its hosting company or network; each has one vote${more}`);

export interface JsonOption {
  readonly json?: boolean | undefined;
}

export type ApiDataOptions = ApiOptions & JsonOption;

export function positiveInteger(text: string): number {
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number from 1 to 999999.');
}

/** For an option that may be given several times. */
export const collect = (text: string, before: readonly string[] = []): string[] => [
  ...before,
  text,
];

export interface EnvFileOption {
  readonly envFile?: readonly string[];
}

export const withEnvFile = (command: Command): Command =>
  command.option(
    '--env-file <file>',
    'values for variables, as NAME=value; can be repeated',
    collect,
  );

export const pathsArgument = [
  '<path...>',
  'files, folders of *.yaml files, or - for stdin',
] as const;

/** A copy of the protocol's pattern, so that `--help` need not load that package. */
const OWNER_NAME = /^[a-z0-9](?:[a-z0-9._/-]{0,98}[a-z0-9])?$/;

export function ownerName(text: string): string {
  if (OWNER_NAME.test(text)) return text;
  throw new InvalidArgumentError(
    'It must be 1 to 100 lower-case letters, digits and . _ - /, such as acme/shop.',
  );
}

export const knownRootOption = [
  '--root <root>',
  'fingerprint, root file or dns:example.com, from a place that you trust',
] as const;

export const rootOption = [
  '--root <dir>',
  'use this folder as /: the server runs as a background process, not a service',
] as const;

export interface RootOption {
  readonly root?: string;
}

export type NewRegion = Delegation['regions'][number];

/** Parses and collects values such as `eu-west=hetzner@acme`. */
export function collectRegion(text: string, before: NewRegion[] = []): NewRegion[] {
  const match = /^([a-z0-9-]+)=([a-z0-9-]+)(?:@([a-z0-9-]+))?$/.exec(text);
  const [, region, group, operator] = match ?? [];
  if (region === undefined || group === undefined) {
    throw new InvalidArgumentError(
      'Write it as region=voting-group or region=voting-group@operator.',
    );
  }
  return [...before, { region, group, operator: operator ?? null }];
}
