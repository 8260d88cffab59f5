/** A rollout of one command, without the gate. It is recorded before it starts, so that it gets the blame for its own outage. */
import { route } from '@trustmonitor/client';
import {
  DeploymentResource,
  ERROR_CATALOGUE,
  MonitorResource,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { lasted } from '@trustmonitor/cli-base/output/words';
import { quoteForPasting } from '@trustmonitor/cli-base/quoted';
import { runProgram } from './user-command.ts';

export interface Release {
  readonly service: string;
  readonly version: string;
  readonly committedAt: string | undefined;
}

/** Returns the command's exit code. */
export async function rollOut(
  words: readonly string[],
  release: Release,
  api: ApiClient,
  { terminal, settings }: Context,
): Promise<number> {
  const { service, version } = release;
  const deployedAt = new Date().toISOString();
  const started = await api
    .post('/v1/deployments', DeploymentResource, { ...release, outcome: 'running' })
    .catch((error: unknown) => {
      // The rollout may be the fix for an outage. A wrong token or an invalid name is better found before it.
      if (!isTrustMonitorError(error) || !isTemporary(ERROR_CATALOGUE[error.code].http))
        throw error;
      terminal.say(`The start was not recorded, and the rollout goes on: ${error.message}`);
      return null;
    });
  const code = await runProgram(words, terminal);
  const outcome = code === 0 ? 'succeeded' : 'failed';
  const finishedAt = new Date().toISOString();
  try {
    await (started === null
      ? api.post('/v1/deployments', DeploymentResource, {
          ...release,
          outcome,
          deployedAt,
          finishedAt,
        })
      : api.post(route('/v1/deployments/{id}/finish', { id: started.id }), DeploymentResource, {
          outcome,
        }));
    terminal.say(`${service} ${version} ${outcome} after ${lasted(deployedAt, finishedAt, 0)}.`);
    if (await lacksMonitors(api, service)) {
      terminal.say(
        `No monitor has the label service: ${service}, so no incident counts against this deployment. Check the name.`,
      );
    }
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const later = started === null ? formatAdd(release, deployedAt) : `finish ${started.id}`;
    terminal.say(`The outcome was not recorded: ${error.message}`);
    terminal.say(
      `Record it with: ${settings.commandName} deployments ${later} --outcome ${outcome}`,
    );
  }
  return code;
}

function formatAdd({ service, version, committedAt }: Release, deployedAt: string): string {
  const committed = committedAt === undefined ? [] : ['--committed', committedAt];
  const words = [
    '--service',
    service,
    '--release',
    version,
    ...committed,
    '--deployed',
    deployedAt,
  ];
  return `add ${words.map(quoteForPasting).join(' ')}`;
}

/** False if that is unknown: a job's token need not read monitors. */
async function lacksMonitors(api: ApiClient, service: string): Promise<boolean> {
  try {
    const path = route('/v1/monitors', { label: [`service=${service}`] });
    return (await api.list(path, MonitorResource, { limit: 1 })).length === 0;
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    return false;
  }
}

const isTemporary = (status: number): boolean => status === 429 || status >= 500;
