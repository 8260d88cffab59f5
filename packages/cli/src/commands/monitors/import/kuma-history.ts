/** `trustmonitor import uptime-kuma-history FILE` */
import { importKuma, placeHistories, readKumaHistory } from '@trustmonitor/import';
import { ImportedHistory, MonitorResource, TrustMonitorError } from '@trustmonitor/protocol';
import { route } from '@trustmonitor/client';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { plural } from '@trustmonitor/cli-base/output/words';
import { readKuma } from './kuma-source.ts';

export function kumaHistoryCommand(context: Context): Command {
  return withApiData(new Command('uptime-kuma-history'))
    .description('add the history of Uptime Kuma to the monitors that were imported from it')
    .argument('<file>', 'kuma.db, or a dump of its MariaDB')
    .action(async (file: string, options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const { imported, histories } = await readKuma(file, async (source, visitRows) => {
        const found = importKuma(source, Date.now());
        return { imported: found, histories: await readKumaHistory(visitRows, found, Date.now()) };
      });
      if (histories.size === 0) {
        const hint = 'name data/kuma.db or a dump: a JSON backup has none';
        throw new TrustMonitorError('input.malformed', `${file} has no history`, {
          where: file,
          hint,
        });
      }
      const api = await connectApi(options, settings);
      const existing = await api.list('/v1/monitors', MonitorResource);
      const { placed, refused } = placeHistories(histories, imported.monitors, existing);
      for (const why of refused) terminal.say(printable(`${why}; apply the imported file first`));
      if (refused.length > 0) context.exitCode = EXIT.failed;
      for (const { id, history } of placed) {
        await api.put(
          route('/v1/monitors/{id}/imported-history', { id }),
          ImportedHistory,
          history,
        );
      }
      const added = placed.map(({ id, history }) => ({ monitor: id, days: history.days.length }));
      if (options.json === true) terminal.json(added);
      else terminal.print(`Imported the history of ${plural(added.length, 'monitor')}.`);
    });
}
