/** The job that sends news to subscribers, with a mail queue of its own. */
import { MailQueue } from '../../src/recipients/channels/mail/queue.ts';
import { PageUpdates } from '../../src/publishing/status-pages/subscribers/page-updates.ts';

type Deps = Omit<ConstructorParameters<typeof PageUpdates>[0], 'mail'>;

export const openPageUpdates = (deps: Deps, mail = new MailQueue(deps)): PageUpdates =>
  new PageUpdates({ ...deps, mail });
