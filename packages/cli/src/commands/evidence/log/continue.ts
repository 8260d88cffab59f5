/** `trustmonitor log continue`: has the root sign the gap that a restore left in the log. */
import { isOfUnknownSize } from '@trustmonitor/evidence';
import {
  LogGapResource,
  MovedStartsResource,
  TrustMonitorError,
  isTrustMonitorError,
  type LogGap,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import { locateApi } from '@trustmonitor/cli-base/api/locate';
import { transportTo } from '@trustmonitor/cli-base/api/transport';
import { waitForStart } from '../../../platform/wait-for-start.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { lostIncidentLine, lostIncidents } from '@trustmonitor/auditor/log/lost';
import { openSaved } from '@trustmonitor/auditor/log/saved';
import { changeRing } from '../keys/change.ts';
import { isDeferred, withRoot, type ChangeOptions } from '../keys/options.ts';
import { declaring } from './declare-gap.ts';

/** Agents reconnect within seconds, and renew an expired credential within half a minute. */
const WAIT_MS = 60_000;
/** For agents that joined after the backup: the server cannot know whether there are any. */
const LATE_AGENTS_MS = 15_000;
const POLL_MS = 500;

export function continueCommand(context: Context): Command {
  return withRoot(new Command('continue'))
    .description('continue the log after a restore, with a signed record of what was lost')
    .addHelpText('after', NOTES)
    .action(async (options: ChangeOptions) => {
      await waitForStart(options, context);
      await declareMovedStarts(options, context);
      await continueLog(options, context);
    });
}

const NOTES = `
All later evidence shows that entries are missing. If a newer copy of the database exists, restore that instead.
It also declares the true start of each incident whose records leave out a signed failure.`;

async function declareMovedStarts(options: ChangeOptions, context: Context): Promise<void> {
  const api = await connectApi(options, context.settings);
  const { declared } = await api.post('/v1/log/moved-starts', MovedStartsResource);
  for (const { incident, monitor, beganAt } of declared) {
    context.terminal.say(
      `Late results had moved the start of incident ${incident} of ${monitor} past a signed failure. Its records now state that it began at ${beganAt}.`,
    );
  }
}

/** Does nothing if the witnesses agree with the log. Throws `evidence.pending` if too few answer. */
export async function continueLog(options: ChangeOptions, context: Context): Promise<void> {
  const { settings, terminal } = context;
  const gap = await declareMissingEntries(options, context);
  if (gap === null) {
    terminal.say('The witnesses have seen nothing that the log lacks: no entries are missing.');
    return;
  }
  if (isDeferred(options)) return;
  const client = new LogClient(transportTo(await locateApi(options, settings)));
  if (await growsBeyond(client, gap.kept.size)) {
    terminal.say('The witnesses have cosigned the continued log. Evidence is available again.');
    return;
  }
  terminal.say('The witnesses have not cosigned the continued log yet. Each agent’s log says why.');
  context.exitCode = EXIT.failed;
}

/** Null if none are missing. */
export async function declareMissingEntries(
  options: ChangeOptions,
  context: Context,
): Promise<LogGap | null> {
  const { settings, terminal } = context;
  const found = await askWitnesses(await connectApi(options, settings));
  const { gap, outdated, external, recovered } = found;
  if (recovered !== undefined) {
    terminal.say(
      `The witnesses gave back the key ring up to version ${recovered.to}; the backup had ${recovered.from - 1}.`,
    );
  }
  for (const line of stepsToRepeat(found, settings.commandName)) terminal.say(line);
  if (gap === null) return null;
  const client = new LogClient(transportTo(await locateApi(options, settings)));
  for (const lost of await lostIncidents(client, gap.records)) {
    terminal.say(`The witnesses gave back ${lostIncidentLine(lost)}`);
  }
  if (gap.records.length > 0) {
    terminal.say(
      'If an incident was open in the backup, signed reports count all the missing time as down for it. Uptime ends it where the witnesses did.',
    );
  }
  await changeRing(options, context, ({ ring }) => {
    const { leftOut, ...change } = declaring(gap, ring, recovered);
    for (const line of leftOut) terminal.say(line);
    return change;
  });
  if (isOfUnknownSize(gap)) {
    terminal.say(
      'No witness has seen more than the backup holds. Incidents since then are lost, and agents that joined since must join again.',
    );
  }
  if (outdated.length > 0)
    terminal.say(`To cosign again, ${outdated.join(', ')} must be upgraded.`);
  if (external.length > 0) {
    terminal.say(`Ask the operators of ${external.join(', ')} to reset their state for this log.`);
  }
  return gap;
}

function stepsToRepeat(
  { unknownAgents, revokedKeys, recovered }: LogGapResource,
  command: string,
): string[] {
  return [
    ...(recovered?.lostKeys ?? []).map(
      (role) =>
        `The ${role} key was rotated after the backup, and the new one is lost. Replace it: ${command} keys rotate ${role}`,
    ),
    ...unknownAgents.map(
      ({ agent, region }) =>
        `${agent} joined after the backup, and must join again: ${command} agents add --region ${region} --agent ${agent}`,
    ),
    ...revokedKeys.map(
      (kid) =>
        `A key that was revoked after the backup counts again. Revoke it: ${command} keys revoke ${kid}`,
    ),
  ];
}

async function askWitnesses(api: ApiClient): Promise<LogGapResource> {
  const startedAt = performance.now();
  for (;;) {
    const found = await api.post('/v1/log/gap', LogGapResource);
    const { gap, hasQuorum, outdated, silent } = found;
    const waitedMs = performance.now() - startedAt;
    const mayLearnMore = gap !== null && isOfUnknownSize(gap) && waitedMs < LATE_AGENTS_MS;
    if (hasQuorum && !mayLearnMore) return found;
    if (mayLearnMore || (silent.length > 0 && waitedMs < WAIT_MS)) {
      await sleep(POLL_MS);
      continue;
    }
    const steps = [
      ...(outdated.length === 0 ? [] : [`upgrade ${outdated.join(', ')}`]),
      ...(silent.length === 0
        ? []
        : [
            `bring ${silent.join(', ')} online (if they run, they may know the server by a later name than the backup's: repeat \`trustmonitor server rename\`)`,
          ]),
    ];
    throw new TrustMonitorError(
      'evidence.pending',
      'too few witnesses can say what they have seen',
      {
        hint: `${steps.join(' and ')}, then run this again. If they cannot come back, run "${['trustmonitor log unblock', ...silent].join(' ')}"`,
      },
    );
  }
}

async function growsBeyond(client: LogClient, size: number): Promise<boolean> {
  const deadline = performance.now() + WAIT_MS;
  while (performance.now() < deadline) {
    const note = await client.checkpoint().catch((error: unknown) => {
      // The backup had no checkpoint yet.
      if (size === 0 && isTrustMonitorError(error)) return null;
      throw error;
    });
    if (note !== null && openSaved('the network', note).size > size) return true;
    await sleep(POLL_MS);
  }
  return false;
}
