/** `trustmonitor alerts review` */
import { route } from '@trustmonitor/client';
import { AlertReview, formatSpan, REVIEW_CSV, type ReviewRow } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { withPeriod, type PeriodOptions } from '../../platform/input/period.ts';
import { periodQuery } from '../../platform/input/times.ts';
import { printCsv } from '../../platform/output/csv.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';

interface Options extends ApiDataOptions, PeriodOptions {
  readonly by: AlertReview['by'];
}

export function reviewCommand({ terminal, settings }: Context): Command {
  return withPeriod(withApiData(new Command('review')))
    .description('count who was paged, and by what (default: the last 30 days)')
    .addOption(
      new Option('--by <what>', 'the rows of the table')
        .choices(['monitor', 'person'])
        .default('monitor'),
    )
    .action(async (options: Options) => {
      const timezone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
      const query = { ...periodQuery(options), by: options.by, timezone };
      const api = await connectApi(options, settings);
      const review = await api.get(route('/v1/alert-review', query), AlertReview);
      if (options.json === true) {
        terminal.json(review);
        return;
      }
      if (options.csv === true) printCsv(terminal, REVIEW_CSV, review.data);
      else if (review.data.length > 0) terminal.table(review.data, listColumns(review));
      for (const line of [summarise(review), ...review.notes]) terminal.say(line);
    });
}

const figure = (title: string, read: (row: ReviewRow) => number | string): Column<ReviewRow> => ({
  title,
  cell: (row) => String(read(row)),
  align: 'right',
});

function nameRow({ id, name, monitor, isDeleted, kind }: ReviewRow): string {
  const named = monitor ?? (kind === 'slo' || kind === 'source' ? id : name);
  return isDeleted ? `${named} (deleted)` : named;
}

const listColumns = ({ by }: AlertReview): Column<ReviewRow>[] => [
  { title: by.toUpperCase(), cell: nameRow },
  figure('PAGES', ({ pages }) => pages),
  figure('AT NIGHT', ({ atNight }) => atNight),
  figure('UNANSWERED', ({ unanswered }) => unanswered),
  figure('FALSE ALARM PAGES', ({ falseAlarms }) => falseAlarms ?? ''),
  figure('INCIDENTS', ({ incidents }) => incidents),
  figure('DOWNTIME', ({ downMs }) => (downMs === 0 ? '' : formatSpan(downMs))),
  figure('TIME TO ANSWER', ({ answerMs }) => (answerMs === null ? '' : formatSpan(answerMs))),
  ...(by === 'person'
    ? [{ title: 'TIME ZONE', cell: (row: ReviewRow) => row.timezone ?? '' }]
    : []),
];

function summarise({ from, to, pages, atNight, unanswered }: AlertReview): string {
  const period = `from ${instant(from)} to ${instant(to)}`;
  if (pages === 0) return `No pages ${period}.`;
  return `${pages} ${pages === 1 ? 'page' : 'pages'} ${period}: ${atNight} at night, and ${unanswered} ended unanswered.`;
}
