/** The flags of lists that look back: a period, and CSV. */
import { Option, type Command } from 'commander';

export interface PeriodOptions {
  readonly from?: string;
  readonly to?: string;
  readonly csv?: true;
}

export function withPeriod(command: Command): Command {
  return command
    .option('--from <time>', 'such as 02:00 (local), 7d (ago), 2026-01-31 or 2026-01-31T12:00Z')
    .option('--to <time>', 'the end, in the same forms; a date includes that day (default: now)')
    .addOption(new Option('--csv', 'print CSV, for a spreadsheet').conflicts('json'));
}

/** A period or a file is asked for whole, unless `--limit` says otherwise. */
export function chooseLimit(options: PeriodOptions & { limit?: number }, usual: number): number {
  const isWhole = options.from !== undefined || options.csv === true;
  return options.limit ?? (isWhole ? Infinity : usual);
}
