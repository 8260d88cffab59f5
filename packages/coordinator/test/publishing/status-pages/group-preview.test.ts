/** The preview of a group's status page is the page that its visitors then get. */
import { makeClientPage } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const TITLE = 'Crumb & <b>Co</b> $&';
const LOGO =
  'data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';

/** Without links, and without the times and figures that move between two requests. */
const readBody = (html: string): string =>
  html
    .slice(html.indexOf('<body'))
    .replaceAll(/(<a\b[^>]*?) href="[^"]*"/g, '$1')
    .replaceAll(/[\d.]+/g, '0');

test('it shows only the group, notes nothing as published, and equals the saved page', async () => {
  await network.watch('cakes', { name: 'Cakes', group: 'Bakery' }, 'down');
  await network.watch('cases', { name: 'Cases', group: 'Law firm' }, 'down');
  await network.trigger(['cakes', 'cases']);
  await api.call('PUT', '/v1/operator', { body: { name: 'Northwind Web', logo: LOGO } });
  const query = new URLSearchParams({ group: 'Bakery', title: TITLE });
  const preview = await api.call('GET', `/v1/status-page-preview?${query.toString()}`);
  expect(preview.text).toContain('<bdi>Cakes</bdi> is down');
  expect(preview.text).not.toMatch(/cases|<b>Co|<script|<link/i);
  expect(await sql.rows('select from published_monitor')).toEqual([]);

  const body = makeClientPage({ selector: { groups: ['Bakery'] } }, 'crumb', TITLE);
  await api.call('PUT', '/v1/status-pages/crumb', { body });
  const saved = await api.call('GET', '/status/crumb/');
  expect(preview.text).toContain(LOGO);
  expect(readBody(preview.text)).toBe(readBody(saved.text.replace('operator.png', LOGO)));
  expect((await api.call('GET', '/status')).status).toBe(404);
});
