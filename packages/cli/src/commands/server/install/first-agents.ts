/** The last step of `server install`: prints join commands and waits for the first verdict. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { CheckPrinter } from '../../monitors/check/print.ts';
import { targetFrom } from '../../monitors/check/target.ts';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import type { Plan } from '@trustmonitor/supervisor/server/plan';

/** The lifetime of a join token. */
const WAIT_MS = 3_600_000;
const POLL_MS = 1_000;

/** Prints a join command for each region without an agent, and returns those regions. */
export async function printJoinCommands(
  { regions }: Plan,
  api: ApiClient,
  terminal: Terminal,
): Promise<string[]> {
  const joined = new Set((await api.agents()).map(({ region }) => region));
  const empty = regions.map(({ region }) => region).filter((region) => !joined.has(region));
  if (empty.length > 0)
    terminal.say('\nRun one command on a machine in each region, within an hour:');
  for (const region of empty) {
    const { install } = await api.invite({ region });
    terminal.print(`\n# ${region}\n${install}`);
  }
  return empty;
}

/** The first check is of the server itself: the one target that every agent is known to reach. */
export async function waitForRegions(
  regions: readonly string[],
  { url, ports }: Plan,
  api: ApiClient,
  terminal: Terminal,
): Promise<void> {
  if (regions.length === 0) return;
  terminal.say('\nWaiting for the agents. Ctrl-C leaves the server running.');
  const missing = new Set(regions);
  const deadline = performance.now() + WAIT_MS;
  while (missing.size > 0 && performance.now() < deadline) {
    await pause(POLL_MS);
    for (const { region, state } of await api.agents()) {
      if (state === 'alive' && missing.delete(region)) terminal.say(`${region} has joined`);
    }
  }
  if (missing.size > 0) {
    terminal.say(
      `No agent in ${[...missing].join(', ')}. For a new command: trustmonitor agents add --region REGION`,
    );
    return;
  }
  // An agent takes jobs a moment after its first keepalive.
  await pause(POLL_MS);
  const target = `tcp://${url.hostname}:${ports.https}`;
  const printer = new CheckPrinter(terminal.paintStderr, false);
  for await (const event of api.check(targetFrom(target))) {
    const line = printer.render(event);
    terminal.say(event.type === 'check.verdict' ? `First verdict: ${line}` : line);
  }
}
