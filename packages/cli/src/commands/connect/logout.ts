/** `trustmonitor logout` */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { chooseLogin, readLogins, writeLogins } from '@trustmonitor/cli-base/api/logins';
import type { Context } from '@trustmonitor/cli-base/context';
import { endSession } from './saved.ts';

export function command({ settings, terminal }: Context): Command {
  return new Command('logout')
    .option('--context <context>', 'the server to sign out of (default: the current one)')
    .action(async (options: { readonly context?: string }) => {
      const logins = await readLogins(settings);
      const login = chooseLogin(logins, options.context);
      const rest = logins.filter((one) => one !== login);
      await writeLogins(settings, rest);
      if (rest[0] !== undefined && login === logins[0])
        terminal.say(`The current context is now ${rest[0].name} (${rest[0].url}).`);
      const hasEnded = await endSession(login).catch((cause: unknown) => {
        const message = `${login.name} is forgotten here, but its session at ${login.url} could not be ended`;
        const hint = 'end it in the console, under Your account';
        throw new TrustMonitorError('api.unreachable', message, { hint, cause });
      });
      terminal.say(`Logged out of ${login.url}.`);
      if (!hasEnded) terminal.say('Its API token stays valid until you revoke it.');
    });
}
