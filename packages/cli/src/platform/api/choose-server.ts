/** Settles which server a command talks to, before its action. The action then sees a saved login as it would see `--url`. */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Login } from '@trustmonitor/cli-base/api/logins';
import type { Context } from '@trustmonitor/cli-base/context';
import { CONTEXT_FLAGS } from '../input/options.ts';

type Options = ApiOptions & { readonly context?: string };

/** People read the output of these commands in a pipeline's log, which does not show its variables. */
const REVIEWED = new Set(['plan', 'apply']);

export async function chooseServer(command: Command, context: Context): Promise<void> {
  if (!command.options.some(({ flags }) => flags === CONTEXT_FLAGS)) return;
  const options = command.optsWithGlobals<Options>();
  const login = await findLogin(options, context);
  if (login !== undefined) {
    command.setOptionValue('url', login.url);
    if (options.context !== undefined) command.setOptionValue('savedToken', login.token);
  }
  const { terminal } = context;
  // A script that has named its server itself gets no further output.
  const isScript = login === undefined && terminal.progressColumns() === null;
  if (isScript && !REVIEWED.has(command.name())) return;
  let isSaid = false;
  command.setOptionValue('onWrite', ({ origin, pathname }: URL) => {
    const url = origin + pathname.replace(/\/$/, '');
    if (!isSaid) terminal.say(`Server: ${login ? `${login.name} (${url})` : url}`);
    isSaid = true;
  });
}

async function findLogin(options: Options, { settings }: Context): Promise<Login | undefined> {
  const { url = settings.apiUrl, data, context: name } = options;
  const isChosen = url !== null || data !== undefined || settings.hasDataFolder;
  if (name === undefined && (isChosen || !existsSync(settings.loginsFile))) return undefined;
  const { chooseLogin, readLogins } = await import('@trustmonitor/cli-base/api/logins');
  const logins = await readLogins(settings);
  return name === undefined ? logins[0] : chooseLogin(logins, name);
}
