/** `trustmonitor whoami` */
import { SessionResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { ApiClient } from '@trustmonitor/cli-base/api/client';
import { locateApi } from '@trustmonitor/cli-base/api/locate';
import { normalizeUrl } from '@trustmonitor/cli-base/api/logins';
import type { Context } from '@trustmonitor/cli-base/context';
import { instant } from '@trustmonitor/cli-base/output/words';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';

export function command({ settings, terminal }: Context): Command {
  return withApiData(new Command('whoami')).action(async (options: ApiDataOptions) => {
    const location = await locateApi(options, settings);
    const session = await new ApiClient(location).get('/v1/session', SessionResource);
    const url = normalizeUrl(location.url);
    if (options.json === true) {
      terminal.json({ url, ...session });
      return;
    }
    const { name, user, network, scopes, teams = [], expiresAt } = session;
    const roles = teams.map(({ id, role }) => `${role} in ${id}`);
    terminal.facts([
      { name: 'Server', text: `${url} (network ${network})` },
      { name: user === undefined ? 'Token' : 'Person', text: name },
      { name: 'Permissions', text: [...scopes, ...roles].join(', ') || 'none' },
      ...(expiresAt === null ? [] : [{ name: 'Session ends', text: instant(expiresAt) }]),
    ]);
  });
}
