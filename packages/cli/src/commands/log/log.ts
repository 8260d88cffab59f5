/** `trustmonitor log audit|compare` */
import { Command } from 'commander';
import type { Context } from '../../context.ts';
import { logAuditCommand } from './audit/audit.ts';
import { logCompareCommand } from './compare.ts';

export function command(context: Context): Command {
  return new Command('log')
    .addCommand(logAuditCommand(context))
    .addCommand(logCompareCommand(context));
}
