/** The two steps that prepare for the loss of the server: the recovery file, and the dead man's switch. */
import {
  DeadManSwitchInput,
  RecoveryFileRequest,
  RecoveryFileResource,
  RecoveryProof,
  RecoveryResource,
} from '@trustmonitor/protocol';
import { isLossNoticed } from '@trustmonitor/protocol/diagnosis';
import { rootKeyState } from '../../../fleet/regions/root-key.ts';
import {
  confirmRecoveryFile,
  handOutRecoveryFile,
  showRecoveryFile,
} from '../../../notifying/self-monitoring/recovery/recovery-file.ts';
import {
  readStoredSwitch,
  removeSwitch,
  storeSwitch,
} from '../../../notifying/self-monitoring/recovery/stored-switch.ts';
import { afterCommit } from '../../../platform/store/held-commit.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

export function recoveryRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'health');
  const write = { scope: 'admin', config: { changes: () => null } } as const;
  const reload = () => afterCommit(() => context.lastResort.run());

  api.get('/v1/recovery', {
    scope: 'read',
    summary: 'Show whether the loss of the server would be noticed, and could be undone',
    response: { 200: RecoveryResource },
    handler: () => showRecovery(context),
  });

  api.post('/v1/recovery/file', {
    ...write,
    summary: 'Download the recovery file, until it is confirmed',
    body: RecoveryFileRequest,
    response: { 200: RecoveryFileResource },
    handler: ({ body, actor }, reply) => {
      void reply.header('cache-control', 'no-store');
      return handOutRecoveryFile(body.passphrase, actor, context);
    },
  });

  api.post('/v1/recovery/confirmation', {
    ...write,
    summary: 'Confirm that the recovery file is stored off the server',
    body: RecoveryProof,
    response: { 200: RecoveryResource },
    handler: async ({ body, actor }) => {
      await confirmRecoveryFile(body, actor, context);
      return showRecovery(context);
    },
  });

  api.post('/v1/recovery/dead-man-switch', {
    ...write,
    summary: 'Set the dead man’s switch, if it accepts a test ping',
    body: DeadManSwitchInput,
    response: { 200: RecoveryResource },
    handler: async ({ body, actor }) => {
      await storeSwitch(body.url, actor, context);
      await reload();
      return showRecovery(context);
    },
  });

  api.delete('/v1/recovery/dead-man-switch', {
    ...write,
    summary: 'Remove the dead man’s switch',
    review: () =>
      describeAct('Remove', 'dead man’s switch', null, [
        'Its service gets no more pings: turn off its check there, or it raises an alarm. It then cannot notify you if this server stops.',
      ]),
    handler: async ({ actor }) => {
      await removeSwitch(actor, context);
      await reload();
    },
  });
}

async function showRecovery(context: ApiContext): Promise<RecoveryResource> {
  const { database, secretBox, settings, lastResort } = context;
  const file = await showRecoveryFile(context);
  const target = settings.deadMan ?? (await readStoredSwitch(database, secretBox));
  const isNoticed = isLossNoticed({ hasDeadManSwitch: target !== null, agents: lastResort.agents });
  return {
    isFinished: isNoticed && (file === null || file.state === 'confirmed'),
    file,
    deadManSwitch: target && {
      host: new URL(target.url).host,
      isSetting: settings.deadMan !== null,
    },
    rootKey: rootKeyState(context),
  };
}
