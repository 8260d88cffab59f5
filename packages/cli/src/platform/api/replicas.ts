/** Queries the readiness of each coordinator of the local stack. */
import type { Settings } from '@trustmonitor/cli-base/settings';
import {
  readStackFile,
  type CoordinatorDescription,
} from '@trustmonitor/cli-base/data-folder/stack-file';
import { readinessAt } from '@trustmonitor/cli-base/api/client';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';

export interface Replica extends CoordinatorDescription {
  readonly ready: boolean;
  /** Its shards, or its failing checks. */
  readonly detail: string;
}

/** Empty if an API URL is given. */
export async function queryReplicas(options: ApiOptions, settings: Settings): Promise<Replica[]> {
  if (options.url !== undefined || settings.apiUrl !== null) return [];
  const stack = await readStackFile(localPaths(options, settings));
  return Promise.all((stack?.coordinators ?? []).map((one) => ask(one)));
}

async function ask({ url, pid }: CoordinatorDescription): Promise<Replica> {
  const health = await readinessAt(url);
  if (health === null) return { url, pid, ready: false, detail: 'does not answer' };
  const ready = health.status === 'ok';
  const relevant = health.checks.filter(({ name, ok }) => (ready ? name === 'lease' : !ok));
  return { url, pid, ready, detail: relevant.map(({ detail }) => detail).join('; ') };
}
