/** `trustmonitor log audit|compare|continue` */
import { Command } from 'commander';
import { locateApi } from '@trustmonitor/cli-base/api/locate';
import { transportTo } from '@trustmonitor/cli-base/api/transport';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import {
  withApiData,
  type ApiDataOptions,
  knownRootOption,
} from '../../../platform/input/options.ts';
import { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { pinnedRoot } from '../pinned-root.ts';
import { renderAudit } from '@trustmonitor/auditor/audit/report';
import { auditLog } from '@trustmonitor/auditor/audit/run';
import { logCompareCommand } from './compare.ts';
import { continueCommand } from './continue.ts';
import { unblockCommand } from './unblock.ts';
import { recomputeReports } from './recompute.ts';

export function command(context: Context): Command {
  return new Command('log')
    .addCommand(auditCommand(context))
    .addCommand(logCompareCommand(context))
    .addCommand(continueCommand(context))
    .addCommand(unblockCommand(context));
}

interface AuditOptions extends ApiDataOptions {
  readonly root?: string;
  readonly report?: string;
  readonly monitor?: string;
}

function auditCommand(context: Context): Command {
  return withApiData(new Command('audit'))
    .description('download and verify the whole log, or recompute a report')
    .option(...knownRootOption)
    .option('--monitor <monitor>', 'list all incidents of one monitor; needs only evidence:ID:read')
    .option('--report <file>', "recompute a report (PDF or JSON) from the agents' signed results")
    .addHelpText(
      'after',
      '\nThe documents behind the leaves need a token that may read.\n' +
        'Exit codes: 0 passed, 1 a check failed, 2 usage or malformed input.\n' +
        'With --report: 0 the figures agree, 1 something is missing, 6 it cannot tell.\n',
    )
    .action(async (options: AuditOptions) => {
      if (options.report !== undefined) {
        context.exitCode = await recomputeReports(options.report, options, context);
        return;
      }
      const { terminal, settings } = context;
      const connect = async () => new LogClient(transportTo(await locateApi(options, settings)));
      const root = await pinnedRoot(options, settings, async () => (await connect()).keyRings());
      const progress = (leaves: number, size: number) =>
        terminal.progress(`${leaves} of ${size} leaves`);
      const report = await auditLog(await connect(), root, progress, options.monitor);
      if (options.json === true) terminal.json(report);
      else terminal.print(renderAudit(report, terminal.paint));
      if (!report.passed) context.exitCode = EXIT.failed;
    });
}
