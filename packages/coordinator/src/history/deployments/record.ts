/** Records a deployment, and the end of its rollout. */
import type { DeploymentFinish, DeploymentInput, Uuid7 } from '@trustmonitor/protocol';
import { parseInstant } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import {
  insertDeployment,
  selectDeployment,
  updateFinished,
  type NewDeployment,
  type StoredDeployment,
} from './deployments-table.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import type { Database } from '../../platform/store/database.ts';

/** How far the client's clock may be ahead. */
const MAX_AHEAD_MS = 5 * 60_000;

export async function recordDeployment(
  database: Database,
  input: DeploymentInput,
  actor: Actor,
  nowMs: number,
): Promise<StoredDeployment> {
  const deployment = deploymentOf(input, actor.name, nowMs);
  return database.transaction(async (tx) => {
    const written = await insertDeployment(tx, deployment);
    const { id, version, outcome, service } = written;
    const detail = { id, version, outcome };
    await insertAudit(tx, { actor, action: 'deployment.added', subject: service, detail });
    return written;
  });
}

/** Idempotent. Throws `not_found`, or `input.invalid` if it has another outcome already. */
export function finishDeployment(
  database: Database,
  { id, outcome }: DeploymentFinish & { readonly id: Uuid7 },
  actor: Actor,
  nowMs: number,
): Promise<StoredDeployment> {
  return database.transaction(async (tx) => {
    const finished = await updateFinished(tx, id, outcome, new Date(nowMs));
    if (finished !== null) {
      const detail = { id, version: finished.version, outcome };
      await insertAudit(tx, {
        actor,
        action: 'deployment.finished',
        subject: finished.service,
        detail,
      });
      return finished;
    }
    const stored = found(await selectDeployment(tx, id), `deployment ${id}`);
    if (stored.outcome === outcome) return stored;
    throw invalidInput(
      '/outcome',
      `the deployment has the outcome ${stored.outcome} already`,
      'To record a rollback, add a deployment of the same version with the outcome rolled_back.',
    );
  });
}

/** Throws `input.invalid` for impossible times. */
function deploymentOf(
  { service, version, committedAt, deployedAt, finishedAt, outcome = 'succeeded' }: DeploymentInput,
  createdBy: string,
  nowMs: number,
): NewDeployment {
  const deployed = deployedAt === undefined ? new Date(nowMs) : timeOf(deployedAt, '/deployedAt');
  const committed = committedAt === undefined ? null : timeOf(committedAt, '/committedAt');
  if (deployed.getTime() > nowMs + MAX_AHEAD_MS) {
    throw invalidInput('/deployedAt', `${deployed.toISOString()} is in the future`);
  }
  if (committed !== null && committed > deployed) {
    throw invalidInput('/committedAt', 'the change was committed after it was deployed');
  }
  const finished = finishedAt === undefined ? null : timeOf(finishedAt, '/finishedAt');
  if (finished !== null && outcome === 'running') {
    throw invalidInput('/finishedAt', 'a rollout that is running has no end yet');
  }
  if (finished !== null && (finished < deployed || finished.getTime() > nowMs + MAX_AHEAD_MS)) {
    throw invalidInput('/finishedAt', 'the end of the rollout must be between its start and now');
  }
  const times = { committedAt: committed, deployedAt: deployed, finishedAt: finished };
  return { service, version, outcome, createdBy, ...times };
}

/** Accepts any UTC offset. */
function timeOf(text: string, where: string): Date {
  const ms = parseInstant(text);
  if (ms === null) throw invalidInput(where, `${text} is not a time`);
  return new Date(ms);
}
