/** Adds the subscribers in a table to a status page, and names each row that it leaves out. */
import { route } from '@trustmonitor/client';
import {
  readSubscribers,
  submitSubscribers,
  summariseColumns,
  type ColumnChoices,
  type SubscriberTable,
} from '@trustmonitor/import';
import { AddedSubscribers, PageComponentList, TrustMonitorError } from '@trustmonitor/protocol';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import type { ApiDataOptions } from '../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { plural } from '@trustmonitor/cli-base/output/words';
import { readSourceFile } from '../monitors/import/read-texts.ts';

export interface SubscriberOptions extends ApiDataOptions {
  readonly confirmed?: boolean;
  readonly allComponents?: boolean;
  readonly dryRun?: boolean;
  readonly consentColumn?: readonly string[];
  readonly optOutColumn?: readonly string[];
  readonly ignoreColumn?: readonly string[];
}

export async function addSubscribers(
  id: string,
  file: string,
  options: SubscriberOptions,
  { terminal, settings }: Context,
): Promise<void> {
  const { confirmed = false, allComponents = false, dryRun = false } = options;
  const source = await readSourceFile(file);
  const api = await connectApi(options, settings);
  const { components } = await api.get(
    route('/v1/status-pages/{id}/components', { id }),
    PageComponentList,
  );
  const names = components.flatMap(({ name, group }) => [name, group]);
  const table = readSubscribers(source, allComponents ? null : names, listChoices(options));
  if (confirmed) requireClearColumns(file, table);
  const { added, leftOut, warning } = await submitSubscribers(table, (subscribers, earlier) =>
    api.post(route('/v1/status-pages/{id}/subscribers', { id }), AddedSubscribers, {
      subscribers,
      confirmed,
      ...(dryRun && { dryRun, earlier }),
    }),
  );
  if (options.json === true) {
    terminal.json({ added, leftOut, columns: table.columns, dryRun, warning });
    return;
  }
  terminal.say(printable(summariseColumns(table.columns)));
  for (const { where, what } of leftOut) terminal.say(printable(`Left out ${where}: ${what}`));
  if (warning !== undefined) terminal.say(printable(`Warning: ${warning}`));
  const [who, rows] = [plural(added, 'subscriber'), plural(leftOut.length, 'row')];
  if (dryRun) {
    const rest = leftOut.length === 0 ? '' : `, and leave out ${rows}`;
    terminal.print(`Would add ${who} to ${id}${rest}. Nothing was changed.`);
    return;
  }
  const next = confirmed ? ' They are confirmed in your name.' : ' They get a mail to confirm.';
  const rest = leftOut.length === 0 ? '' : `, and left out ${rows}`;
  terminal.print(`Added ${who} to ${id}${rest}.${added === 0 ? '' : next}`);
}

const listChoices = (options: SubscriberOptions): ColumnChoices => [
  ...(options.ignoreColumn ?? []).map((name) => [name, 'ignore'] as const),
  ...(options.consentColumn ?? []).map((name) => [name, 'consent'] as const),
  ...(options.optOutColumn ?? []).map((name) => [name, 'opt-out'] as const),
];

/** Throws `input.invalid`: such a column may say who has declined. */
function requireClearColumns(file: string, { columns }: SubscriberTable): void {
  const names = columns.flatMap(({ name, isUnclear }) => (isUnclear ? `"${printable(name)}"` : []));
  const [first] = names;
  if (first === undefined) return;
  throw new TrustMonitorError(
    'input.invalid',
    `${file} has yes and no under ${names.join(' and ')}, which may say who has declined; nobody was added`,
    {
      hint: `Add --consent-column ${first} if yes means that they agreed, --opt-out-column if it means that they declined, or --ignore-column.`,
    },
  );
}
