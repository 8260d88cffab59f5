/** Upgrades the agents to the server's version: see `manage/agent-upgrades/upgrade.ts`. */
import { AgentUpgradeInput, AgentUpgradeResource, formatTimestamp } from '@trustmonitor/protocol';
import { selectUpgrade } from '../../../manage/agent-upgrades/upgrade-table.ts';
import { planUpgrade, type Upgrade } from '../../../manage/agent-upgrades/upgrade.ts';
import { cancelUpgrade, startUpgrade } from '../../../manage/agent-upgrades/verbs.ts';
import { COORDINATOR_VERSION } from '../../../platform/runtime/version.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

export function agentUpgradeRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'agents');
  api.get('/v1/agent-upgrade', {
    scope: 'agents:read',
    summary: 'Show the latest upgrade of the agents',
    response: { 200: AgentUpgradeResource },
    handler: async () =>
      show((await selectUpgrade(context.database)) ?? planUpgrade([], COORDINATOR_VERSION)),
  });
  api.post('/v1/agent-upgrade', {
    scope: 'agents:write',
    summary: 'Upgrade the agents to the server’s version',
    description:
      'Agents with `auto-upgrade` take turns, one voting group after another. The upgrade halts at ' +
      'the first that does not vote again. If one is running already, that is returned.',
    body: AgentUpgradeInput,
    response: { 200: AgentUpgradeResource },
    handler: async ({ body, actor }) => show(await startUpgrade(body, actor, context)),
  });
  api.delete('/v1/agent-upgrade', {
    scope: 'agents:write',
    summary: 'Cancel the upgrade of the agents',
    description: 'The server then starts none to this version by itself.',
    review: () =>
      describeAct('Cancel', 'upgrade', `to ${COORDINATOR_VERSION}`, [
        'The remaining agents keep their version until you start another upgrade.',
      ]),
    handler: ({ actor }) => cancelUpgrade(actor, context),
  });
}

function show({ version, state, startedAtMs, steps }: Upgrade): AgentUpgradeResource {
  return {
    version,
    state,
    startedAt: startedAtMs === null ? null : formatTimestamp(startedAtMs),
    steps,
  };
}
