/** Custom domains: every path on such a host maps into its page, which hides console and API. */
import type { IncomingMessage } from 'node:http';
import { domainListIn } from '../../../publishing/status-pages/definitions/certificates.ts';
import { STALE_MS } from '../../../publishing/status-pages/definitions/directory.ts';
import { type ApiContext, type Router } from '../../http/context.ts';
import { backgroundJob } from '../../../platform/runtime/background-job.ts';
import { runWhileOpen } from '../../http/run-while-open.ts';
import { hostnameOf } from '../../http/public-address.ts';
import { LONG_REST_MS, ONLY_SETTINGS } from '../../../platform/runtime/calm.ts';

const PLAN = {
  name: 'read-page-domains',
  level: 'debug',
  everyMs: STALE_MS,
  firstInMs: STALE_MS,
  mayOverlap: true,
} as const;

/** The id of the page whose domain the request came to. */
export function pageAtDomain(
  request: IncomingMessage,
  { directory, settings }: Pick<ApiContext, 'directory' | 'settings'>,
): string | undefined {
  const hostname = hostnameOf(request);
  const id = directory.idAt(hostname);
  return id === undefined || hostname === new URL(settings.publicUrl).hostname ? undefined : id;
}

export function serveDomains(app: Router, context: ApiContext): void {
  const { directory, settings, calm, log } = context;
  // Fastify's hooks run after routing, which is too late.
  app.server.prependListener('request', (request: IncomingMessage) => {
    const id = pageAtDomain(request, context);
    if (id !== undefined) request.url = `/status/${id}/${request.url?.slice(1) ?? ''}`;
  });
  if (settings.tls?.domainsFolder !== undefined) {
    const list = domainListIn(settings.tls.domainsFolder);
    directory.onDomains = (domains) =>
      list(domains).catch((err: unknown) =>
        log.warn({ err }, 'cannot list the domains that need a certificate'),
      );
  }
  app.addHook('onReady', async () => {
    await directory.refresh();
  });
  const rest = calm.rest(LONG_REST_MS, ONLY_SETTINGS);
  const reading = backgroundJob(log, { ...PLAN, rest }, () => directory.refresh());
  runWhileOpen(app, reading);
}
