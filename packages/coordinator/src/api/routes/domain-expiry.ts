/** Routes for the registration of monitored domains. */
import { DomainResource, PageOf, PageQuery } from '@trustmonitor/protocol';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { paginate } from '../http/pagination.ts';
import { selectDomains, type StoredDomain } from '../../alerting/domain-expiry/domains-table.ts';

const BY_NAME = { key: 'domain', pattern: /^[\w.-]{1,253}$/ } as const;

export function domainRoutes(app: Router, { database }: ApiContext): void {
  endpoints(app, 'warnings').get('/v1/domains', {
    scope: 'monitors:read',
    summary: 'List the registered domains that monitors use, with what their registries report',
    querystring: PageQuery,
    response: { 200: PageOf(DomainResource) },
    handler: ({ query }) =>
      paginate(query, BY_NAME, async (after, limit) =>
        (await selectDomains(database, after, limit)).map(showDomain),
      ),
  });
}

function showDomain(stored: StoredDomain): DomainResource {
  const { domain, state, expiresAt, holds, checkedAt, error } = stored;
  return {
    domain,
    state,
    expiresAt: expiresAt?.toISOString() ?? null,
    holds,
    checkedAt: checkedAt?.toISOString() ?? null,
    error,
  };
}
