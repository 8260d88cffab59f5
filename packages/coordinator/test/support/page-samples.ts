/** One call for each route of status pages and the weekly digest. */
import type { DeclaredIncident } from '@trustmonitor/protocol';
import { afterAll } from 'vitest';
import type { testNetwork } from './network.ts';
import { startSmtp } from './smtp.ts';

const at =
  (path: string, status = 200, body?: object) =>
  () => ({ path, status, body });

export async function pageSamples({ api, sql }: Awaited<ReturnType<typeof testNetwork>>) {
  const smtp = await startSmtp();
  afterAll(smtp.close);
  await api.call('POST', '/v1/channels', { body: smtp.channel });
  const path = '/v1/status-pages/sample';
  const page = {
    id: 'sample',
    title: 'Shop',
    groups: [{ name: 'All', select: {} }],
    updates: { channel: smtp.channel.id },
  };
  await api.call('PUT', path, { body: page });
  const [subscriber] = await sql.rows<{ id: string }>(
    `insert into status_page_subscriber (secret, page, address)
     values ('sample', 'sample', 'ada@example.com') returning id`,
  );
  await sql.rows(
    `with shown as (insert into published_monitor values ('sample', 'left', 'Left', 'public', false, now())),
          removed as (insert into maintenance_window (id, definition, planned_until, removed_at) values ('over', '{}', now(), now()))
     insert into maintenance_occurrence (id, window_id, definition, starts_at, ends_at, monitors)
     values (uuid7(), 'over', '{"selector": {}, "reason": "Over"}', now() - interval '2 h', now() - interval '1 h', '{left}')`,
  );
  const body = { page: 'sample', title: 'Refunds are late' };
  const declared = (await api.call<DeclaredIncident>('POST', '/v1/declared-incidents', { body }))
    .body;
  const [incident, update] = [declared.id, declared.updates[0]!.id];
  const monitor = { id: 'shown', name: 'Shown', group: null, labels: {} };
  return {
    'POST /v1/declared-incidents': at('/v1/declared-incidents', 201, body),
    'GET /v1/mail-shortfalls': at('/v1/mail-shortfalls'),
    'GET /v1/declared-incidents': at('/v1/declared-incidents'),
    'POST /v1/status-updates': at('/v1/status-updates', 201, { incident, text: 'We know why.' }),
    'PATCH /v1/status-updates/{id}': at(`/v1/status-updates/${update}`, 200, { text: 'Sorry.' }),
    'DELETE /v1/status-updates/{id}': at(`/v1/status-updates/${update}`, 204),
    'POST /v1/status-updates/preview': at('/v1/status-updates/preview', 200, { text: '**Yes**' }),
    'GET /v1/status-updates': at(`/v1/status-updates?incident=${incident}`),
    'GET /v1/status-updates/postmortem-draft': at(
      `/v1/status-updates/postmortem-draft?incident=${incident}`,
    ),
    'PATCH /v1/declared-incidents/{id}': at(`/v1/declared-incidents/${incident}`, 200, {
      title: 'Late',
    }),
    'GET /v1/declared-incidents/{id}': at(`/v1/declared-incidents/${incident}`),
    'DELETE /v1/declared-incidents/{id}': at(`/v1/declared-incidents/${incident}`, 204),
    'POST /v1/public-places': at('/v1/public-places', 200, monitor),
    'POST /v1/public-monitors': at('/v1/public-monitors', 200, { selectors: [{}] }),
    'GET /v1/status-pages/{id}/components': at(`${path}/components`),
    'GET /v1/status-pages/{id}/former-monitors': at(`${path}/former-monitors`),
    'DELETE /v1/status-pages/{id}/former-monitors/{monitor}': at(
      `${path}/former-monitors/left`,
      204,
    ),
    'GET /v1/public-incidents': at('/v1/public-incidents'),
    'GET /v1/status-pages/{id}/certificate': at(`${path}/certificate`),
    'PUT /v1/status-pages/{id}': at(path, 200, { ...page, title: 'The shop' }),
    'GET /v1/status-page-preview': at('/v1/status-page-preview?group=Shop&title=Shop'),
    'GET /v1/status-pages': at('/v1/status-pages'),
    'GET /v1/status-pages/{id}': at(path),
    'GET /v1/status-pages/{id}/files': at(`${path}/files?base=https://status.example/`),
    'GET /v1/status-pages/{id}/subscribers': at(`${path}/subscribers`),
    'POST /v1/status-pages/{id}/subscribers': at(`${path}/subscribers`, 200, {
      subscribers: [{ email: 'ben@example.com' }],
      confirmed: true,
    }),
    'DELETE /v1/status-pages/{id}/subscribers/{subscriber}': at(
      `${path}/subscribers/${subscriber!.id}`,
      204,
    ),
    'DELETE /v1/status-pages/{id}': at(path, 204),
    'PUT /v1/digest': at('/v1/digest', 200, { channel: smtp.channel.id, to: ['ada@example.com'] }),
    'GET /v1/digest': at('/v1/digest'),
    'DELETE /v1/digest': at('/v1/digest', 204),
  };
}
