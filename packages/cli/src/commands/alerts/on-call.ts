/** `trustmonitor on-call`: the shifts of rotations, and their overrides. */
import { route } from '@trustmonitor/client';
import {
  OnCallResource,
  OverrideResource,
  PageOf,
  Rotation,
  RotationConversion,
  TrustMonitorError,
  findHandover,
  formatTimestamp,
  parseDuration,
  type ShiftResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { stringify } from 'yaml';
import { connectToChange } from '../../platform/ask-first.ts';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { timeOf } from '../../platform/input/times.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import { withVerbs } from '../../platform/verbs/noun.ts';

interface OverrideOptions extends ApiDataOptions {
  readonly from?: string;
  readonly for: string;
  readonly backup?: string;
}

export function command(context: Context): Command {
  return withVerbs(new Command('on-call'), {
    list: nowCommand(context),
    show: scheduleCommand(context),
    add: 'run `trustmonitor rotations add`, or for one shift `trustmonitor on-call override`',
    edit: 'run `trustmonitor rotations edit`, or for one shift `trustmonitor on-call override`',
    delete: 'run `trustmonitor rotations delete`, or for an override `trustmonitor on-call cancel`',
  })
    .addCommand(overrideCommand(context))
    .addCommand(cancelCommand(context))
    .addCommand(convertCommand(context));
}

async function readRotations(options: ApiDataOptions, { settings }: Context) {
  const api = await connectApi(options, settings);
  return (await api.get('/v1/on-call', PageOf(OnCallResource))).data;
}

function nowCommand(context: Context): Command {
  const { terminal } = context;
  return withApiData(new Command('list'))
    .description('show who is on call now and next')
    .action(async (options: ApiDataOptions) => {
      const all = await readRotations(options, context);
      if (options.json === true) {
        terminal.json(all);
        return;
      }
      if (all.length === 0) {
        terminal.say(
          `There are no rotations. Add one: ${context.settings.commandName} rotations add --help`,
        );
        return;
      }
      terminal.table(all, ROTATIONS);
      for (const rotation of all) printProblems(rotation, context);
    });
}

function scheduleCommand(context: Context): Command {
  const { terminal } = context;
  return withApiData(new Command('show'))
    .description("list a rotation's shifts and overrides of the next five weeks")
    .argument('<rotation>', 'its id or name')
    .action(async (id: string, options: ApiDataOptions) => {
      const rotation = (await readRotations(options, context)).find((one) => one.id === id);
      if (rotation === undefined) {
        const hint = '`trustmonitor on-call` lists existing ones.';
        throw new TrustMonitorError('not_found', `there is no rotation ${id}`, { hint });
      }
      if (options.json === true) {
        terminal.json(rotation);
        return;
      }
      terminal.table(rotation.shifts, SHIFTS);
      printProblems(rotation, context);
      if (rotation.overrides.length === 0) return;
      terminal.print('');
      terminal.table(rotation.overrides, OVERRIDES);
    });
}

function overrideCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('override'))
    .description('put somebody on call for a time')
    .argument('<rotation>', 'its id or name')
    .argument('<email>', 'the person')
    .requiredOption('--for <duration>', 'for how long (12h, 3d)')
    .option('--from <time>', 'when it begins, such as 2027-03-01T09:00+01:00 (default: now)')
    .option('--backup <email>', 'who is next meanwhile, such as the person who is replaced')
    .addHelpText(
      'after',
      '\nExample:\n  $ trustmonitor on-call override primary ben@example.com --for 12h',
    )
    .action(async (id: string, person: string, options: OverrideOptions) => {
      const from =
        options.from === undefined ? formatTimestamp(Date.now()) : timeOf(options.from, '--from');
      const body = {
        person,
        ...(options.backup !== undefined && { backup: options.backup }),
        from,
        until: formatTimestamp(Date.parse(from) + parseDuration(options.for, '--for')),
      };
      const api = await connectToChange(options, { settings, terminal });
      const made = await api.post(
        route('/v1/rotations/{id}/overrides', { id }),
        OverrideResource,
        body,
      );
      if (options.json === true) {
        terminal.json(made);
        return;
      }
      terminal.print(
        `${made.person} is on call in ${id} from ${instant(made.from)} until ${instant(made.until)}.`,
      );
      if (made.backup !== undefined) terminal.print(`${made.backup} is the backup.`);
      else if (options.from === undefined && (await isNobodyNext(api, id)))
        terminal.say(
          'Nobody is next meanwhile, so an escalation goes to the shared channels. To name somebody, add --backup.',
        );
      terminal.say(`To undo it: trustmonitor on-call cancel ${id} ${made.id}`);
    });
}

async function isNobodyNext(api: ApiClient, rotation: string): Promise<boolean> {
  const listed = await api.get('/v1/on-call', PageOf(OnCallResource)).catch(() => null);
  return listed?.data.find(({ id }) => id === rotation)?.next === null;
}

function cancelCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('cancel'))
    .description('remove an override')
    .argument('<rotation>', 'its id or name')
    .argument('<override>', 'as `on-call show` lists it')
    .action(async (id: string, override: string, options: ApiDataOptions) => {
      const api = await connectToChange(options, { settings, terminal });
      await api.delete(route('/v1/rotations/{id}/overrides/{override}', { id, override }));
      if (options.json !== true) terminal.print(`Removed override ${override}.`);
    });
}

function convertCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('convert'))
    .description("show the turns that a rotation's calendar follows, to replace that calendar")
    .argument('<rotation>', 'its id or name')
    .option('--save', 'replace the calendar with these turns')
    .action(async (id: string, options: ApiDataOptions & { readonly save?: boolean }) => {
      const api = await connectToChange(options, { settings, terminal });
      const plan = await api.get(
        route('/v1/rotations/{id}/conversion', { id }),
        RotationConversion,
      );
      const { rotation, comparedUntil, owner, problem } = plan;
      if (rotation === null) {
        throw new TrustMonitorError(
          'input.invalid',
          `rotation ${id} cannot be converted: ${problem ?? ''}`,
        );
      }
      const isSaved = options.save === true;
      if (isSaved) await api.put(route('/v1/rotations/{id}', { id }), Rotation, rotation);
      if (options.json === true) {
        terminal.json(plan);
        return;
      }
      for (const line of stringify({ rotations: [rotation] })
        .trimEnd()
        .split('\n'))
        terminal.print(line);
      terminal.say(`This matches the calendar until ${instant(comparedUntil)}.`);
      terminal.say(isSaved ? 'Saved. The calendar is no longer read.' : 'To use it, add --save.');
      if (owner !== null)
        terminal.say(
          'Put it into your monitors file too, or the next apply restores the calendar.',
        );
    });
}

function printProblems(
  { id, warning, routed, calendar }: OnCallResource,
  { terminal }: Context,
): void {
  if (warning !== null) terminal.say(`Warning: ${printable(warning)}.`);
  for (const event of calendar?.skipped ?? [])
    terminal.say(`Skipped in the calendar of ${id}: ${printable(event)}.`);
  if (!routed) terminal.say(`No routing rule names rotation:${id}, so it gets no alerts.`);
}

function who(shift: ShiftResource | null): string {
  if (shift?.offHours === true) return 'off hours';
  const names = shift?.people.map(({ name }) => name).join(', ') ?? '';
  return names === '' ? 'nobody' : `${names}${shift?.override === true ? ' (override)' : ''}`;
}

const ROTATIONS: Column<OnCallResource>[] = [
  { title: 'ROTATION', cell: ({ id }) => id },
  { title: 'NOW', cell: ({ now }) => who(now) },
  { title: 'UNTIL', cell: ({ now }) => (now.people.length === 0 ? '' : instant(now.until)) },
  {
    title: 'NEXT',
    cell: (rotation) => {
      const [{ now, next }, handover] = [rotation, findHandover(rotation)];
      return [
        handover && `${who(handover)} from ${instant(handover.from)}`,
        now.override && next && `backup: ${who({ ...next, override: false })}`,
      ]
        .filter(Boolean)
        .join('; ');
    },
  },
];

const TIMES: Column<{ from: string; until: string }>[] = [
  { title: 'FROM', cell: ({ from }) => instant(from) },
  { title: 'UNTIL', cell: ({ until }) => instant(until) },
];
const SHIFTS: Column<ShiftResource>[] = [...TIMES, { title: 'ON CALL', cell: who }];
const OVERRIDES: Column<OverrideResource>[] = [
  ...TIMES,
  { title: 'PERSON', cell: ({ person }) => person },
  { title: 'BACKUP', cell: ({ backup = '' }) => backup },
  { title: 'OVERRIDE', cell: ({ id }) => id },
];
