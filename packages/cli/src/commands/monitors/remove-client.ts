/** `trustmonitor clients remove CLIENT` */
import { route } from '@trustmonitor/client';
import {
  CLIENT_KIND,
  ClientRemoval,
  ReportEmailOutcome,
  Strict,
  TrustMonitorError,
  type ClientResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { join } from 'node:path';
import { access, constants } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import Type from 'typebox';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { connectToChange } from '../../platform/ask-first.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { isConfirmed, isInteractive } from '../../platform/input/confirm.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { writeOutput } from '../../platform/output/write-output.ts';
import { whenWitnessed } from '../evidence/evidence.ts';

interface Options extends ApiDataOptions {
  readonly deleteMonitors?: boolean;
  readonly includeOwned?: boolean;
  readonly emailReport?: boolean;
  readonly saveReport?: string;
  readonly dryRun?: boolean;
}

/** A report can be signed so long after its end. */
const SETTLE_MS = 4_000;
const INCLUDE_OWNED =
  'add --include-owned, and take the client out of that file before it is applied again';
const Deliveries = Strict({ deliveries: Type.Array(ReportEmailOutcome) });

export const removeCommand = (context: Context): Command =>
  withApiData(new Command('remove'))
    .description("end a client's status page, channel, SLA and shared links")
    .argument('<name>', 'the client’s id, or the name of its group')
    .option('--delete-monitors', 'also delete its monitors, which otherwise stay without a client')
    .option('--include-owned', 'also remove what a monitors file owns')
    .option('--email-report', 'email the last report to those who got the monthly one')
    .option('--save-report <folder>', 'save the last report there as a PDF')
    .option('--dry-run', 'say what would go and stay, and change nothing')
    .addHelpText(
      'after',
      '\nExamples:\n  $ trustmonitor clients remove Bakery --delete-monitors --email-report',
    )
    .action((name: string, options: Options) => remove(name, options, context));

function printParts({ removed, kept, dryRun }: ClientRemoval, { terminal }: Context): void {
  for (const [heading, parts] of [
    [dryRun ? 'This goes:' : 'Removed:', removed],
    ['This stays:', kept],
  ] as const) {
    if (parts.length > 0) terminal.print(heading);
    for (const { summary, owner } of parts)
      terminal.print(
        printable(`  ${summary}${owner === null ? '' : ` (in the file of ${owner})`}`),
      );
  }
}

/** Refuses before anything is removed. */
async function requirePossible(removal: ClientRemoval, options: Options): Promise<void> {
  const refuse = (where: string, message: string, hint: string) =>
    new TrustMonitorError('input.invalid', message, { where, hint });
  if (options.emailReport === true && removal.email === null)
    throw refuse(
      '--email-report',
      'nobody gets a monthly report of this client',
      'use --save-report . instead',
    );
  const { saveReport: folder } = options;
  if (folder !== undefined) {
    await access(`${folder}/.`, constants.W_OK).catch(() => {
      throw refuse(
        '--save-report',
        `${folder} is not a folder that you can write to`,
        'such as --save-report .',
      );
    });
  }
  const held = describeHeld(removal, options);
  if (held !== null && options.dryRun !== true)
    throw new TrustMonitorError('input.invalid', held, { hint: INCLUDE_OWNED });
}

/** Null unless a file's part stands in the way. */
function describeHeld({ removed, kept }: ClientRemoval, { includeOwned }: Options): string | null {
  const held = [...removed, ...kept].find(({ owner }) => owner !== null);
  if (held === undefined || includeOwned === true) return null;
  return `the ${held.kind.replace('_', ' ')} ${held.id} is in the file of ${held.owner}`;
}

async function remove(name: string, options: Options, context: Context): Promise<void> {
  const [{ terminal }, { deleteMonitors, includeOwned, dryRun = false, json }] = [context, options];
  const api = await connectToChange(options, context);
  const clients = (await api.section(CLIENT_KIND)) as ClientResource[];
  const client = clients.find(({ id }) => id === name) ?? clients.find((one) => one.name === name);
  const ask = (isDry: boolean) =>
    api.post('/v1/client-removals', ClientRemoval, {
      ...(client === undefined ? { group: name } : { client: client.id }),
      deleteMonitors,
      includeOwned,
      dryRun: isDry,
    });
  const preview = await ask(true);
  await requirePossible(preview, options);
  const removal = dryRun ? preview : await ask(false);
  if (json === true) terminal.json(removal);
  else printParts(removal, context);
  terminal.say(
    dryRun
      ? 'This was a dry run: nothing was changed.'
      : printable(`The client ${name} is removed.`),
  );
  const held = describeHeld(removal, options);
  if (held !== null) terminal.say(printable(`Because ${held}, ${INCLUDE_OWNED}.`));
  if (dryRun) return;
  const emailReport =
    options.emailReport === true ||
    (removal.email !== null &&
      isInteractive(terminal) &&
      (await isConfirmed(
        terminal,
        printable(`Email the last report to ${removal.email.to.join(', ')}?`),
      )));
  await deliverReports(api, name, removal, { ...options, emailReport }, context);
}

async function deliverReports(
  api: ApiClient,
  given: string,
  { client, lastReports, email }: ClientRemoval,
  { emailReport, saveReport }: Options,
  context: Context,
): Promise<void> {
  const { terminal, settings } = context;
  const subject = client === null ? { group: given } : { client };
  const flag = client === null ? `--group ${JSON.stringify(given)}` : `--client ${client}`;
  for (const { from, to, timezone } of lastReports) {
    const flags = `${flag} --from ${from} --to ${to} --timezone ${timezone}`;
    terminal.say(
      printable(
        `Until the name is used again, its last report is: ${settings.commandName} report ${flags} -o last.pdf`,
      ),
    );
  }
  if (emailReport !== true && saveReport === undefined) return;
  await sleep(SETTLE_MS);
  for (const { month, ...period } of lastReports) {
    const choice = { ...subject, ...period };
    if (saveReport !== undefined) {
      const pdf = await whenWitnessed(() => api.bytes(route('/v1/reports/pdf', choice)), context);
      const name =
        given
          .toLowerCase()
          .match(/[a-z0-9]+/g)
          ?.join('-') ?? 'group';
      await writeOutput(join(saveReport, `uptime-${name}-${month}.pdf`), pdf, context);
    }
    if (emailReport !== true || email === null) continue;
    const sending = () => api.post('/v1/report-emails', Deliveries, { ...choice, email });
    const { deliveries } = await whenWitnessed(sending, context);
    for (const { recipient, error } of deliveries)
      terminal.say(
        printable(
          error === null
            ? `Sent the report of ${month} to ${recipient}.`
            : `Not sent to ${recipient}: ${error}`,
        ),
      );
    if (deliveries.some(({ error }) => error !== null)) context.exitCode = EXIT.failed;
  }
}
