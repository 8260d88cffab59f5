/** The first lines of `trustmonitor status`: the monitors that are not up. */
import type { IncidentResource, MonitorResource } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { stateOf, type MonitorState } from '../../platform/input/monitor-filter.ts';
import { renderTable } from '@trustmonitor/cli-base/output/table';
import { COLOUR_OF_VERDICT, lasted, plural } from '@trustmonitor/cli-base/output/words';

const MAX_ROWS = 20;
const MAX_ROUNDS = 100;
const MAX_REASON_CHARACTERS = 120;

/** The worst first, each with its meaning, for a monitor that has no better reason. */
const TROUBLES = [
  ['down', 'its last check failed'],
  ['partial', 'it fails in part'],
  ['unknown', 'too few regions voted'],
  ['degraded', 'it is slow, or fails at times'],
] as const;

export interface Watched {
  readonly monitors: readonly MonitorResource[];
  /** The open ones. */
  readonly incidents: readonly IncidentResource[];
}

interface Row {
  readonly id: string;
  readonly name: string;
  readonly state: (typeof TROUBLES)[number][0];
  readonly reason: string;
  readonly since: string | undefined;
  readonly isPlanned: boolean;
}

function listRows({ monitors, incidents }: Watched): Row[] {
  const open = new Map(incidents.map((one) => [one.monitor, one]));
  const rows = TROUBLES.flatMap(([state, meaning]) =>
    monitors
      .filter((one) => stateOf(one) === state)
      .map(({ id, name, planned, unable, unknownReason, openAnomalies, regionStates = [] }) => {
        const [incident, [anomaly]] = [open.get(id), openAnomalies];
        const failing = regionStates.filter((one) => one.state === 'down');
        const where = failing.map(({ region }) => region).join(', ');
        const seen = anomaly?.summary ?? (where === '' ? meaning : `it fails from ${where}`);
        const reason = unable ?? unknownReason ?? incident?.reason ?? seen;
        const since = incident ? incident.beganAt : (anomaly ?? failing[0])?.since;
        return { id, name, state, reason, since, isPlanned: planned === true };
      })
      // The newest is the likeliest to be news.
      .toSorted((a, b) => (b.since ?? '').localeCompare(a.since ?? '')),
  );
  return rows.toSorted((a, b) => Number(a.isPlanned) - Number(b.isPlanned));
}

/** Without an incident or an anomaly, only its latest rounds tell how long a monitor has had its state. */
async function readDuration(api: ApiClient, { id, state, since }: Row): Promise<string> {
  if (since !== undefined) return lasted(since, null, Date.now());
  const rounds = await api.rounds(id, { limit: MAX_ROUNDS }).catch(() => []);
  const other = rounds.findIndex(({ verdict }) => verdict !== state);
  const first = (other === -1 ? rounds : rounds.slice(0, other)).at(-1);
  if (first === undefined) return '-';
  const isLonger = other === -1 && rounds.length === MAX_ROUNDS;
  return `${isLonger ? 'over ' : ''}${lasted(first.openedAt, null, Date.now())}`;
}

/** Without an incident, only its latest round tells whether addresses fail, and not regions. */
async function readReason(
  api: ApiClient,
  { id, state, reason }: Row,
  { incidents }: Watched,
): Promise<string> {
  if (state !== 'partial' || incidents.some(({ monitor }) => monitor === id)) return reason;
  const [last] = await api.rounds(id, { limit: 1 }).catch(() => []);
  return last?.culprit ?? reason;
}

function summarise(monitors: readonly MonitorResource[], notUp: number): string {
  const count = (state: MonitorState) => monitors.filter((one) => stateOf(one) === state).length;
  const of = (some: number) =>
    `${some} of ${plural(monitors.length, 'monitor')} ${some === 1 ? 'is' : 'are'}`;
  if (monitors.length === 0) return 'There are no monitors yet.';
  if (notUp > 0) return `${of(notUp)} not up:`;
  const rest = [
    [count('pending'), 'waiting for a first check'],
    [count('paused'), 'paused'],
  ] as const;
  const others = rest.flatMap(([some, what]) => (some === 0 ? [] : `, ${some} ${what}`));
  return `${of(count('up'))} up${others.join('')}.`;
}

const shorten = (text: string): string =>
  text.length > MAX_REASON_CHARACTERS ? `${text.slice(0, MAX_REASON_CHARACTERS - 1)}…` : text;

export async function printNotUp(
  api: ApiClient,
  watched: Watched,
  { terminal, settings }: Context,
): Promise<void> {
  const rows = listRows(watched);
  terminal.print(terminal.paint('bold', summarise(watched.monitors, rows.length)));
  if (rows.length === 0) return;
  const shown = await Promise.all(
    rows.slice(0, MAX_ROWS).map(async (row) => ({
      ...row,
      duration: await readDuration(api, row),
      reason: await readReason(api, row, watched),
    })),
  );
  const table = renderTable(
    shown,
    [
      { title: 'MONITOR', cell: ({ id }) => id },
      { title: 'NAME', cell: ({ name }) => name },
      {
        title: 'STATE',
        cell: ({ state, isPlanned }) =>
          isPlanned ? `maintenance (${state})` : { text: state, colour: COLOUR_OF_VERDICT[state] },
      },
      { title: 'FOR', cell: ({ duration }) => duration },
      { title: 'REASON', cell: ({ reason }) => shorten(reason) },
    ],
    terminal.paint,
  );
  // Indented, so that a monitor called `database` is not taken for the line of that name.
  terminal.print(table.replaceAll(/^/gm, '  '));
  if (rows.length <= MAX_ROWS) return;
  const states = [...new Set(rows.map(({ state }) => state))].join(',');
  terminal.print(
    `  and ${rows.length - MAX_ROWS} more: ${settings.commandName} monitors list --state ${states}`,
  );
}
