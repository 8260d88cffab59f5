/** Recipients of the weekly digest. */
import { WeeklyDigest, WeeklyDigestInput } from '@trustmonitor/protocol';
import { selectDigest } from '../../publishing/digest/digest-table.ts';
import { requireScope } from '../http/access/auth.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { acceptSpec } from '../http/written.ts';
import { setRecipients, turnDigestOff } from '../../publishing/digest/recipients.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

export function digestRoutes(app: Router, { database }: ApiContext): void {
  const api = endpoints(app, 'channels');
  api.get('/v1/digest', {
    scope: 'channels:read',
    summary: 'Show the recipients and latest deliveries of the weekly digest',
    response: { 200: WeeklyDigest },
    handler: () => selectDigest(database),
  });

  api.put('/v1/digest', {
    scope: 'channels:write',
    summary: 'Set the recipients of the weekly digest',
    description: 'Needs `monitors:read` too.',
    body: WeeklyDigestInput,
    response: { 200: WeeklyDigest },
    preValidation: acceptSpec,
    handler: (request) => {
      requireScope(request, 'monitors:read');
      return setRecipients(database, request.body, request.actor);
    },
  });

  api.delete('/v1/digest', {
    scope: 'channels:write',
    summary: 'Turn the weekly digest off',
    review: () =>
      describeAct('Turn off', 'weekly digest', null, ['Its recipients get it no more.']),
    handler: ({ actor }) => turnDigestOff(database, actor),
  });
}
