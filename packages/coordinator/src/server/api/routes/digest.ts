/** Recipients of the weekly digest. */
import { WeeklyDigest, WeeklyDigestInput } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { replaceRecipients, selectDigest } from '../../../digest/digest-table.ts';
import { insertAudit } from '../../../store/audit.ts';
import { requireScope } from '../access/auth.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT } from '../page.ts';
import { requireEmailChannel } from '../../errors.ts';

const tags = ['channels'];
const WRITE = { scope: 'channels:write' as const };

export function digestRoutes(app: Router, { database }: ApiContext): void {
  app.get(
    '/v1/digest',
    {
      config: { scope: 'channels:read' },
      schema: {
        summary: 'Show the recipients and latest deliveries of the weekly digest',
        tags,
        response: { 200: WeeklyDigest },
      },
    },
    () => selectDigest(database),
  );

  app.put(
    '/v1/digest',
    {
      config: WRITE,
      // Also accept the whole GET response.
      preValidation: (request, _reply, done) => {
        const read = request.body as Partial<WeeklyDigest> | null | undefined;
        request.body = read?.spec ?? request.body;
        done();
      },
      schema: {
        summary: 'Set the recipients of the weekly digest',
        description: 'Needs `monitors:read` too.',
        tags,
        body: WeeklyDigestInput,
        response: { 200: WeeklyDigest },
      },
    },
    async (request) => {
      const { body, actor } = request;
      requireScope(request, 'monitors:read');
      await requireEmailChannel(database, body.channel, '/channel');
      return database.transaction(async (tx) => {
        const before = await selectDigest(tx);
        await replaceRecipients(tx, body);
        const after = await selectDigest(tx);
        if (isDeepStrictEqual(before.spec, after.spec)) return after;
        await insertAudit(tx, { actor, action: 'digest.written', subject: 'digest', detail: body });
        return after;
      });
    },
  );

  app.delete(
    '/v1/digest',
    {
      config: WRITE,
      schema: { summary: 'Turn the weekly digest off', tags, response: { 204: NO_CONTENT } },
    },
    async ({ actor }, reply) => {
      await database.transaction(async (tx) => {
        await replaceRecipients(tx, null);
        await insertAudit(tx, { actor, action: 'digest.deleted', subject: 'digest' });
      });
      return reply.status(204).send(null);
    },
  );
}
