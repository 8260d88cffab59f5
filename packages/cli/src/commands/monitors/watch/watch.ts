/** `trustmonitor watch [MONITOR...]` */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { ApiClient } from '@trustmonitor/cli-base/api/client';
import { locateApi, type ApiLocation } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { mentionSharedMachines } from '../../../platform/output/shared-machines.ts';
import { listenForStop } from '@trustmonitor/supervisor/stack/stop-request';
import { boardOf, LiveBoard, type Board } from './board.ts';
import { follow, type Following, type Notice } from './follow.ts';
import { frameOf, Screen } from './frame.ts';
import { Presence } from './presence.ts';
import { eventLine } from './words.ts';

const HELP = `
On a terminal each monitor is one line, redrawn in place: its verdict, the votes of the newest round
(✓ up, ✗ down, ? no vote, · not asked or silent), how long the newest probe took, and the incident.
Elsewhere, and with --json, each event is one line. Ctrl-C ends it.
`;

/** The shell convention: 128 + SIGINT. */
const INTERRUPTED = 130;

export function command(context: Context): Command {
  return withApiData(new Command('watch'))
    .argument('[monitors...]', 'monitors to watch (all)')
    .addHelpText('after', HELP)
    .action(async (monitors: string[], options: ApiDataOptions) => {
      const stop = listenForStop(() => process.exit(INTERRUPTED));
      await watch(monitors, options, context, stop).finally(() => stop.dispose());
    });
}

/** Fast enough to look immediate. */
const DRAW_EVERY_MS = 100;
/** No event announces added, paused or deleted monitors. */
const READ_EVERY_MS = 30_000;

/** Runs until aborted. Throws `not_found` for an unknown monitor. */
export async function watch(
  names: readonly string[],
  options: ApiDataOptions,
  context: Context,
  { signal, retryMs }: Pick<Following, 'signal' | 'retryMs'>,
): Promise<void> {
  const locate = () => locateApi(options, context.settings);
  const monitor = names.length === 1 ? (names[0] ?? null) : null;
  const first = await readBoard(await locate(), names, new Map());
  requireAll(names, first);
  if (options.json !== true) {
    const shown = [...first.values()].flatMap(({ regions }) => regions);
    await mentionSharedMachines(new ApiClient(await locate()), context.terminal, shown);
  }
  const notices = follow({ locate, monitor, signal, retryMs });
  const { stdoutIsTerminal } = context.terminal;
  if (options.json !== true && stdoutIsTerminal) {
    const live = new LiveBoard(first, async (before) => readBoard(await locate(), names, before));
    await redraw(notices, live, context);
  } else await printEvents(notices, new Set(names), options.json === true, context);
}

async function printEvents(
  notices: AsyncIterable<Notice>,
  wanted: ReadonlySet<string>,
  asJson: boolean,
  { terminal }: Context,
): Promise<void> {
  const presence = new Presence(Date.now());
  const silence = setInterval(() => {
    const text = presence.news(Date.now());
    if (text !== null) terminal.say(text);
  }, 1_000);
  try {
    for await (const notice of notices) {
      presence.note(notice, Date.now());
      const text = presence.news(Date.now());
      if (text !== null) terminal.say(text);
      if (notice.type === 'reset') terminal.say('events are missing here: they are no longer kept');
      if (notice.type !== 'event') continue;
      const { id, event } = notice;
      if (wanted.size > 0 && !('monitor' in event && wanted.has(event.monitor))) continue;
      terminal.print(asJson ? JSON.stringify({ id, ...event }) : eventLine(event, terminal.paint));
    }
  } finally {
    clearInterval(silence);
  }
}

/** One line for each monitor, redrawn in place. */
async function redraw(
  notices: AsyncIterable<Notice>,
  live: LiveBoard,
  { terminal }: Context,
): Promise<void> {
  const presence = new Presence(Date.now());
  const screen = new Screen(terminal);
  const draw = (): void => {
    const status = presence.status(Date.now());
    screen.draw(frameOf(live.board, status, terminal.size(), terminal.paint));
  };
  const drawing = setInterval(draw, DRAW_EVERY_MS);
  const reading = setInterval(() => void live.reload(), READ_EVERY_MS);
  let wasLost = false;
  try {
    draw();
    for await (const notice of notices) {
      presence.note(notice, Date.now());
      if (notice.type === 'event') live.apply(notice.event);
      if (notice.type === 'reset' || (notice.type === 'open' && wasLost)) void live.reload();
      if (notice.type === 'open' || notice.type === 'lost') wasLost = notice.type === 'lost';
    }
  } finally {
    clearInterval(drawing);
    clearInterval(reading);
    draw();
  }
}

async function readBoard(
  location: ApiLocation,
  names: readonly string[],
  before: Board,
): Promise<Board> {
  const api = new ApiClient(location);
  const all = await api.monitors();
  const wanted = names.length === 0 ? all : all.filter(({ id }) => names.includes(id));
  // The token may only cover monitors and events: regions then appear as they vote.
  const regions = await api.regions().catch(() => []);
  return boardOf(wanted, regions, before);
}

function requireAll(names: readonly string[], board: Board): void {
  const missing = names.find((name) => !board.has(name));
  if (missing === undefined) return;
  throw new TrustMonitorError('not_found', `there is no monitor ${missing}`, {
    hint: '`trustmonitor monitors` lists the available monitors',
  });
}
