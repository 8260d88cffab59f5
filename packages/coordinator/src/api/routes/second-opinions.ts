/** Borrowed places: Globalping and function agents. */
import {
  BorrowedPlacesResource,
  FunctionInput,
  FunctionResource,
  GlobalpingInput,
  GlobalpingResource,
  Slug,
  Strict,
} from '@trustmonitor/protocol';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import {
  connectFunction,
  disconnectFunction,
  switchGlobalping,
} from '../../fleet/second-opinions/switch.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

const Path = Strict({ agent: Slug });

export function borrowedRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'network');
  const { borrowed } = context;

  api.get('/v1/borrowed-places', {
    scope: 'agents:read',
    operationId: 'getBorrowedPlaces',
    summary: 'Show the places that verify failures and recoveries',
    response: { 200: BorrowedPlacesResource },
    handler: async () => {
      await borrowed.refresh();
      return borrowed.show();
    },
  });

  api.put('/v1/globalping', {
    scope: 'agents:write',
    operationId: 'switchGlobalping',
    summary: 'Switch Globalping on or off',
    description:
      'While it is on, the public targets of failing monitors appear in public measurements.',
    body: GlobalpingInput,
    response: { 200: GlobalpingResource },
    handler: async ({ body, actor }) => {
      await switchGlobalping(context, body.enabled, actor);
      return borrowed.show().globalping;
    },
  });

  api.put('/v1/functions/:agent', {
    scope: 'agents:write',
    operationId: 'connectFunction',
    summary: 'Connect a deployed function agent',
    params: Path,
    body: FunctionInput,
    response: { 200: FunctionResource },
    handler: async ({ params: { agent }, body: { url }, actor }) => {
      await connectFunction(context, { agent, url }, actor);
      const shown = borrowed.show().functions.find((one) => one.agent === agent);
      return found(shown, `function ${agent}`);
    },
  });

  api.delete('/v1/functions/:agent', {
    scope: 'agents:write',
    operationId: 'disconnectFunction',
    summary: 'Stop asking a function agent',
    params: Path,
    review: ({ params }) =>
      describeAct('Disconnect', 'function', params.agent, [
        'It is not asked for second opinions any more.',
      ]),
    handler: ({ params, actor }) => disconnectFunction(context, params.agent, actor),
  });
}
