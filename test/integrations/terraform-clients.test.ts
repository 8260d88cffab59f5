/** Clients in Terraform: declared ones, and those that the server works out. */
// @module-tag scenario
// @module-tag soak
import type { ClientResource } from '@trustmonitor/protocol';
import { afterAll, describe, expect, test } from 'vitest';
import { startNetwork } from '../support/network.ts';
import { startTarget } from '../support/target.ts';
import { hasTofu } from '../support/tofu.ts';
import { hostProviders } from './support/workspaces.ts';

describe('tofu', async () => {
  if (!hasTofu) {
    test('runs the provider', ({ skip }) => skip('tofu is not installed (conda-forge: opentofu)'));
    return;
  }
  const { api } = await startNetwork({ members: [{ region: 'eu', group: 'eu' }] });
  const initialise = await hostProviders(api);
  const target = await startTarget();
  afterAll(() => target.close());
  const { url } = target;
  const readClient = async (id: string) =>
    (await api.call<ClientResource>('GET', `/v1/clients/${id}`)).body;

  const OWN = 'trustmonitor_client.bakery.id';
  const declare = (name: string, clientOfSite = OWN) => `
    resource "trustmonitor_client" "bakery" {
      id   = "bakery"
      name = "${name}"
    }
    resource "trustmonitor_monitor" "cakes" {
      id     = "cakes"
      url    = "${url}"
      client = ${clientOfSite}
    }
    resource "trustmonitor_channel" "chat" {
      id     = "chat"
      type   = "webhook"
      url    = "${url}"
      client = ${OWN}
    }
    resource "trustmonitor_status_page" "page" {
      id     = "crumb"
      title  = "Crumb"
      client = ${OWN}
      groups = [{ name = "Sites", select = {} }]
    }
    resource "trustmonitor_sla" "terms" {
      name   = "Terms"
      client = ${OWN}
      selector {}
    }`;

  test('a client is created before its parts, renamed in place, and destroyed after them', async () => {
    const { write, tofu, apply } = await initialise(declare('Bakery'));
    expect(await apply()).toContain('5 added');
    const parts = { channels: ['chat'], statusPages: ['crumb'], slas: ['terms'] };
    expect(await readClient('bakery')).toMatchObject({ monitors: ['cakes'], ...parts });
    expect(await tofu('plan')).toContain('No changes');

    await write('main.tf', declare('Crumb & Co', '"bakeri"'));
    expect(await apply(1)).toContain('There is no client bakeri');
    await write('main.tf', declare('Crumb & Co', '""'));
    expect(await apply()).toContain('0 added, 2 changed, 0 destroyed');
    expect(await readClient('bakery')).toMatchObject({
      name: 'Crumb & Co',
      monitors: [],
      ...parts,
    });
    expect(await tofu('destroy', '-auto-approve')).toContain('5 destroyed');
  });

  test('a page for one group gets its client without one being declared', async () => {
    const { tofu, apply } = await initialise(`
      resource "trustmonitor_status_page" "florist" {
        id     = "roses"
        title  = "Roses"
        listed = false
        groups = [{ name = "Sites", select = { groups = ["Florist"] } }]
      }`);
    await apply();
    expect(await readClient('florist')).toMatchObject({ statusPages: ['roses'] });
    expect(await tofu('plan')).toContain('No changes');
  });
});
