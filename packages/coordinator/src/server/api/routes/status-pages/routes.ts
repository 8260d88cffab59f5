/** Status pages: the operators' API and the visitors' routes. */
import { PageDirectory } from '../../../status-page/directory.ts';
import type { ApiContext, Router } from '../../context.ts';
import { unlockRoutes } from './access.ts';
import { definitionRoutes } from './definitions.ts';
import { serveDomains } from './domains.ts';
import { fileRoutes } from './files.ts';
import { subscribeRoutes } from './subscribe.ts';
import { subscriberRoutes } from './subscribers.ts';
import { readForms } from './visit.ts';

export function statusPageRoutes(app: Router, api: ApiContext): void {
  const context = { ...api, directory: new PageDirectory(api.database, api.clock) };
  definitionRoutes(app, context);
  subscriberRoutes(app, context);
  serveDomains(app, context);
  // A separate Fastify scope, since the API accepts no HTML forms.
  void app.register((visited, _options, done) => {
    readForms(visited);
    fileRoutes(visited, context);
    unlockRoutes(visited, context);
    subscribeRoutes(visited, context);
    done();
  });
}
