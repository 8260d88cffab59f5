/** Starts and cancels an upgrade of the agents. `upgrader.ts` carries it out. */
import {
  TrustMonitorError,
  isFunction,
  isPush,
  type AgentUpgradeInput,
} from '@trustmonitor/protocol';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { COORDINATOR_VERSION as VERSION } from '../../platform/runtime/version.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import { COORDINATOR_VERSION, selectCoordinatorsBelow } from '../../platform/store/upgrade.ts';
import { lockUpgrade, updateUpgrade } from './upgrade-table.ts';
import { hasWork, isHeld, planUpgrade, type SeenAgent, type Upgrade } from './upgrade.ts';

export interface UpgradeDeps extends TaskDeps {
  readonly keyRings: KeyRings;
  readonly roster: AgentRoster;
  readonly drains: { readonly agents: ReadonlySet<string> };
}

export function listSeenAgents({ keyRings, roster, drains }: UpgradeDeps): SeenAgent[] {
  const keys = keyRings.ring
    .trustedKeysOf('agent-vote')
    .filter((key) => !isPush(key) && !isFunction(key));
  return [...new Map(keys.map((key) => [key.agent, key])).values()].flatMap(
    ({ agent, region, group }) => {
      if (agent === null || region === null || group === null || roster.isForgotten(agent))
        return [];
      const { version = null, startedAtMs = 0, lastSeenAtMs = 0 } = roster.status(agent) ?? {};
      return {
        agent,
        region,
        group,
        version,
        startedAtMs,
        lastSeenAtMs,
        isAlive: roster.isAlive(agent),
        isDrained: drains.agents.has(agent),
        diagnostics: roster.readDiagnostics(agent),
      };
    },
  );
}

/** Returns only the plan if no agent can be upgraded, and the running upgrade if there is one. Throws `not_found`, `conflict`. */
export async function startUpgrade(
  { agents: names, dryRun }: AgentUpgradeInput,
  actor: Actor,
  deps: UpgradeDeps,
): Promise<Upgrade> {
  const all = listSeenAgents(deps);
  const find = (name: string) =>
    found(
      all.find(({ agent }) => agent === name),
      `agent ${name}`,
      '`trustmonitor agents` lists existing ones.',
    );
  const plan = planUpgrade(names === undefined ? all : [...new Set(names)].map(find), VERSION);
  if (dryRun === true) return plan;
  return deps.database.transaction(async (tx) => {
    const last = await lockUpgrade(tx);
    if (last?.state === 'running') {
      if (names === undefined) return last;
      throw new TrustMonitorError('conflict', 'an upgrade of the agents is running already', {
        hint: 'Follow it with `trustmonitor agents upgrade`, or end it with `--cancel`.',
      });
    }
    if (!hasWork(plan)) return plan;
    const older = await selectCoordinatorsBelow(tx, COORDINATOR_VERSION);
    if (older.length > 0) {
      throw new TrustMonitorError(
        'conflict',
        `agents could download an older release from ${listSome(older)}`,
        {
          hint: 'Upgrade all coordinators first.',
        },
      );
    }
    const keepsHold = names !== undefined && isHeld(last, VERSION);
    const started: Upgrade = { ...plan, keepsHold, state: 'running', startedAtMs: deps.clock() };
    await updateUpgrade(tx, started);
    await insertAudit(tx, {
      actor,
      action: 'agent_upgrade.started',
      subject: VERSION,
      detail: { agents: names },
    });
    return started;
  });
}

/** Also keeps the server from starting one to this version. An agent that was asked already goes on. */
export async function cancelUpgrade(actor: Actor, { database }: UpgradeDeps): Promise<void> {
  await database.transaction(async (tx) => {
    const last = await lockUpgrade(tx);
    const upgrade = last?.version === VERSION ? last : planUpgrade([], VERSION);
    if (upgrade.state === 'cancelled') return;
    await updateUpgrade(tx, { ...upgrade, state: 'cancelled', turn: null });
    await insertAudit(tx, { actor, action: 'agent_upgrade.cancelled', subject: VERSION });
  });
}
