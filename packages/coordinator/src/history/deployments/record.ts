/** Records a deployment. */
import type { DeploymentInput } from '@trustmonitor/protocol';
import { parseInstant } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import {
  insertDeployment,
  type NewDeployment,
  type StoredDeployment,
} from './deployments-table.ts';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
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

/** Throws `input.invalid` for impossible times. */
function deploymentOf(
  { service, version, committedAt, deployedAt, outcome = 'succeeded' }: DeploymentInput,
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
  return { service, version, outcome, createdBy, committedAt: committed, deployedAt: deployed };
}

/** Accepts any UTC offset. */
function timeOf(text: string, where: string): Date {
  const ms = parseInstant(text);
  if (ms === null) throw invalidInput(where, `${text} is not a time`);
  return new Date(ms);
}
