/** Status pages: the operators' API and the visitors' routes. */
import type { ApiContext, Router } from '../../http/context.ts';
import { unlockRoutes } from './access.ts';
import { declaredRoutes } from './declared.ts';
import { definitionRoutes } from './definitions.ts';
import { serveDomains } from './domains.ts';
import { fileRoutes } from './files.ts';
import { requireLinkKeys } from './link-keys.ts';
import { previewRoutes } from './preview.ts';
import { subscribeRoutes } from './subscribe.ts';
import { subscriberRoutes } from './subscribers.ts';
import { updateRoutes } from './updates.ts';
import { readForms } from './visit.ts';
import { formerMonitorRoutes } from './former-monitors.ts';

export function statusPageRoutes(app: Router, context: ApiContext): void {
  definitionRoutes(app, context);
  previewRoutes(app, context);
  subscriberRoutes(app, context);
  formerMonitorRoutes(app, context);
  declaredRoutes(app, context);
  updateRoutes(app, context);
  serveDomains(app, context);
  // A separate Fastify scope, since the API accepts no HTML forms.
  void app.register((visited, _options, done) => {
    readForms(visited);
    requireLinkKeys(visited, context);
    fileRoutes(visited, context);
    unlockRoutes(visited, context);
    subscribeRoutes(visited, context);
    done();
  });
}
