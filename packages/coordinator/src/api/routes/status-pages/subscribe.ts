/** "Get updates": visitors subscribe, confirm and unsubscribe. */
import { Strict, TrustMonitorError, type StatusPage } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { readComponents } from '../../../publishing/status-pages/view/components.ts';
import { requireStatusPage } from '../../../publishing/status-pages/definitions/directory.ts';
import {
  CONFIRMATION_SENT,
  CONFIRMED,
  EXPIRED,
  UNSUBSCRIBE,
  UNSUBSCRIBED,
  confirmForm,
  subscribeForm,
} from '../../../publishing/status-pages/render/forms.ts';
import { isPrivate } from '../../../publishing/status-pages/definitions/passwords.ts';
import {
  asOffered,
  readDestination,
} from '../../../publishing/status-pages/definitions/subscriber-kinds.ts';
import {
  confirmSubscription,
  deleteSubscription,
  selectSubscription,
} from '../../../publishing/status-pages/tables/subscribers-table.ts';
import { admit } from './access.ts';
import { formOf, sendForm, type PagePath } from './visit.ts';
import { guessPublicClient } from '../../http/caller.ts';
import { FORM_BODY } from '../../http/body/rules.ts';
import { PUBLIC_PAGE } from '../../http/browser.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { askToConfirm } from '../../../publishing/status-pages/subscribers/ask-to-confirm.ts';
import { publicIdOf } from '../../../publishing/status-pages/view/rows.ts';

/** Validation rejects text that PostgreSQL cannot take. */
const SecretPath = Strict({ id: Type.String(), secret: Type.String() });
const LINK = { ...PUBLIC_PAGE, schema: { hide: true, params: SecretPath } };
/** Its form may choose thousands of components. */
const CHOICE = { ...LINK, config: { ...LINK.config, body: FORM_BODY } };

export function subscribeRoutes(app: Router, context: ApiContext): void {
  const { database, directory, secretBox } = context;

  app.get<PagePath>('/status/:id/subscribe', PUBLIC_PAGE, async ({ params }, reply) => {
    const stored = await directory.get(params.id);
    if (!(await admit(reply, stored, 'subscribe', context))) return reply;
    return sendForm(reply, stored.page, subscribeForm(await asOffered(database, stored.page)));
  });
  app.post<PagePath>('/status/:id/subscribe', PUBLIC_PAGE, async (request, reply) => {
    // Not from the cache: a subscription would outlast the access that has just ended.
    const stored = await directory.hideDraft(await requireStatusPage(database, request.params.id));
    if (!(await admit(reply, stored, 'subscribe', context))) return reply;
    const page = await asOffered(database, stored.page);
    if (isPrivate(page) && (request.headers['sec-fetch-site'] ?? 'same-origin') !== 'same-origin') {
      throw new TrustMonitorError('auth.forbidden', 'another site sent this form');
    }
    const destination = readDestination(formOf(request), page, secretBox);
    if ('fault' in destination)
      return sendForm(reply.status(400), page, subscribeForm(page, destination.fault));
    const limit = await askToConfirm(context, page, destination, guessPublicClient(request));
    if (limit !== null) return sendForm(reply.status(429), page, subscribeForm(page, 'tooMany'));
    return sendForm(reply, page, CONFIRMATION_SENT);
  });

  confirmRoutes(app, context);

  // The subscribers of a page that became a draft can still leave.
  const pageFor = async ({ id, secret }: Static<typeof SecretPath>): Promise<StatusPage> => {
    const stored = await directory.get(id);
    return (
      (await selectSubscription(database, id, secret)) ? stored : await directory.hideDraft(stored)
    ).page;
  };
  app.get('/status/:id/unsubscribe/:secret', LINK, async ({ params }, reply) =>
    sendForm(reply, await pageFor(params), UNSUBSCRIBE),
  );
  app.post('/status/:id/unsubscribe/:secret', LINK, async ({ params }, reply) => {
    const page = await pageFor(params);
    await deleteSubscription(database, page.id, params.secret);
    return sendForm(reply, page, UNSUBSCRIBED);
  });
}

/** The link that confirms a subscription also chooses its components, then and later. */
function confirmRoutes(app: Router, { database, directory }: ApiContext): void {
  const read = async ({ id, secret }: Static<typeof SecretPath>) => {
    const { page } = await directory.hideDraft(await directory.get(id));
    const known = await selectSubscription(database, id, secret);
    return {
      page,
      choice: known && { ...known, components: await readComponents(database, page) },
    };
  };
  app.get('/status/:id/confirm/:secret', LINK, async ({ params }, reply) => {
    const { page, choice } = await read(params);
    if (choice === null) return sendForm(reply.status(404), page, EXPIRED);
    return sendForm(reply, page, confirmForm(choice));
  });
  app.post('/status/:id/confirm/:secret', CHOICE, async (request, reply) => {
    const { page, choice } = await read(request.params);
    if (choice === null) return sendForm(reply.status(404), page, EXPIRED);
    const ticked = new Set(formOf(request).getAll('component'));
    const chosen = choice.components
      .filter((one) => ticked.has(publicIdOf(one)))
      .map(({ id }) => id);
    if (chosen.length < ticked.size) {
      return sendForm(reply.status(400), page, confirmForm(choice, 'badComponents'));
    }
    await confirmSubscription(
      database,
      page.id,
      request.params.secret,
      chosen.length === 0 ? null : chosen,
    );
    return sendForm(reply, page, CONFIRMED);
  });
}
