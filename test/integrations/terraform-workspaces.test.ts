/** The provider in workspaces that change, and that share a server. */
// @module-tag scenario
// @module-tag soak
import type { MonitorResource, RoutingResource } from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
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
  await api.call('PUT', '/v1/channels/pager', { id: 'pager', type: 'webhook', url });

  const monitor = (id: string, more = '', name = id) =>
    `resource "trustmonitor_monitor" "${name}" {\n id = "${id}"\n url = "${url}"\n${more}\n}\n`;

  test('a new for_each key needs a moved block, and a replacement does not', async () => {
    const keyed = (key: string, command = 'true') => `
      provider "trustmonitor" { owner = "keyed" }
      resource "terraform_data" "deploy" {
        triggers_replace = "${key}"
        provisioner "local-exec" { command = "${command}" }
      }
      ${monitor('keyed', `for_each = toset(["${key}"])\n name = "Key ${key}"\n depends_on = [terraform_data.deploy]`)}`;
    const at = (key: string) => `trustmonitor_monitor.keyed["${key}"]`;
    const { write, tofu, apply } = await initialise(keyed('a'));
    await apply();
    // The successor would never be created.
    await write('main.tf', keyed('b', 'exit 1'));
    expect(await apply(1)).toMatch(/would delete monitor keyed, .* moved \{ from = /);
    expect(await api.monitor('keyed')).toMatchObject({ name: 'Key a' });

    await write('main.tf', `${keyed('b')}moved {\n from = ${at('a')}\n to = ${at('b')}\n}\n`);
    expect(await apply()).toContain('1 changed');
    const replaced = '1 added, 0 changed, 1 destroyed';
    expect(await tofu('apply', '-auto-approve', `-replace=${at('b')}`)).toContain(replaced);
    await tofu('taint', at('b'));
    expect(await apply()).toContain(replaced);

    await write('main.tf', keyed('b') + monitor('keyed', '', 'copy'));
    expect(await apply(1)).toContain('two resources are monitor keyed');
    await write('main.tf', `${keyed('c')}import {\n to = ${at('c')}\n id = "keyed"\n}\n`);
    expect(await apply(1)).toContain('tofu state rm');
    expect(await api.monitor('keyed')).toMatchObject({ name: 'Key b' });
  });

  test('two workspaces without an owner leave each other alone, and an earlier state works', async () => {
    const first = await initialise(monitor('shared'));
    await first.apply();
    await first.tofu('taint', 'trustmonitor_monitor.shared');
    expect(await first.apply()).toContain('1 added, 0 changed, 1 destroyed');
    const second = await initialise(monitor('shared', 'name = "Second"'));
    expect(await second.run(1, 'tofu', 'plan')).toContain('monitor shared already exists');
    await second.tofu('import', 'trustmonitor_monitor.shared', 'shared');
    expect(await second.apply(1)).toContain('belongs to the owner "terraform/');
    await second.write('main.tf', '');
    expect(await second.apply()).toContain('monitor shared was not deleted');

    // Up to 0.6.0, every workspace had one owner, and the state had fewer attributes.
    const path = join(first.folder, 'terraform.tfstate');
    const { owner } = await api.monitor('shared');
    const state: unknown = JSON.parse(await readFile(path, 'utf8'), (key, value: unknown) => {
      if (['private', 'applied_as'].includes(key) || key.startsWith('plain_')) return undefined;
      return value === owner ? 'terraform' : value;
    });
    await first.write('terraform.tfstate', JSON.stringify(state));
    const monitors = [{ id: 'shared', url }];
    await api.call('POST', '/v1/apply', { owner: 'terraform', takeOver: true, monitors });
    await first.expectEmptyPlan();
    await first.write('main.tf', monitor('shared', 'name = "First"'));
    await first.apply();
    expect(await api.monitor('shared')).toMatchObject({ name: 'First', owner: 'terraform' });
  });

  test('the routing and the escalations of two workspaces make one tree', async () => {
    const escalation = (id: string) => `resource "trustmonitor_escalation" "${id}" {
      id     = "${id}"
      name   = "Team ${id}"
      notify = [data.trustmonitor_channel.pager.id]
    }\n`;
    const pager = 'data "trustmonitor_channel" "pager" { id = "pager" }\n';
    const routing = `resource "trustmonitor_routing" "all" {
      notify = ["pager"]
      routes = [{ name = "Rest", severity = ["info"], group_wait = "60s" }]
    }\n`;
    const listRules = async () =>
      (await api.call<RoutingResource>('GET', '/v1/routing')).body.routes?.map(({ name }) => name);
    const team = await initialise(pager + escalation('db'));
    await team.apply();
    const platform = await initialise(pager + routing + escalation('web'));
    await platform.apply();
    expect(await listRules()).toEqual(['Team web', 'Team db', 'Rest']);
    await team.write('main.tf', pager + escalation('db') + routing);
    expect(await team.run(1, 'tofu', 'plan')).toContain('the routing already exists');
    await platform.tofu('destroy', '-auto-approve');
    expect(await listRules()).toEqual(['Team db']);
  });

  test('a typed list may be unknown at first, and a number keeps its digits or is refused', async () => {
    const channel = (replacer: number) =>
      `resource "terraform_data" "channel" {\n input = "pager"\n triggers_replace = ${replacer}\n}\n`;
    const journey = (id: string) => `resource "trustmonitor_monitor" "bot" {
      name  = "Bot"
      type  = "journey"
      steps = [{ name = "Post", request = { url = "${url}", method = "POST", json = { id = ${id} } } }]
    }\n`;
    const before = monitor('typed', 'alerts = [{ notify = "pager" }]');
    const typed = 'alerts = tolist([{ notify = tostring(terraform_data.channel.output) }])';
    const exact = journey('[9007199254740991, 1 / 3]');
    const { write, run, apply, expectEmptyPlan } = await initialise(channel(1) + before + exact);
    await apply();
    await write('main.tf', channel(2) + monitor('typed', typed) + exact);
    await apply();
    await expectEmptyPlan();
    await write('main.tf', journey('1234567890123456789'));
    expect(await run(1, 'tofu', 'plan')).toMatch(
      /Invalid steps\[0\].request.json.id .* too large to be stored exactly. Put it in quotes/,
    );
  });

  test('a generated configuration has the plain headers, and its apply keeps the secrets', async () => {
    const http = { headers: { 'x-tier': 'gold' }, auth: { bearer: 'a-secret' } };
    await api.call('PUT', '/v1/monitors/manual', { url, http });
    const { revision } = await api.monitor('manual');
    const { folder, write, tofu, apply } = await initialise(
      'import {\n to = trustmonitor_monitor.manual\n id = "manual"\n}\n',
    );
    await tofu('plan', '-generate-config-out=generated.tf');
    const generated = await readFile(join(folder, 'generated.tf'), 'utf8');
    expect(generated).toMatch(/x-tier = "gold"/);
    await apply();
    expect(await api.monitor('manual')).toMatchObject({ revision });
    await write('generated.tf', generated.replace(/plain_headers += \{[^}]*\}/, ''));
    await apply();
    expect((await api.monitor('manual')).spec.http).toEqual({
      auth: { bearer: { secretRef: expect.any(String) } },
    });
  });

  test('500 monitors apply at the default parallelism', { tags: 'long' }, async () => {
    const { apply, expectEmptyPlan } = await initialise(
      monitor('many-${count.index}', 'count = 500\n interval = "1h"\n group = "Many"', 'many'),
    );
    expect(await apply()).toContain('500 added');
    await expectEmptyPlan();
    const { body } = await api.call<{ total: number; data: MonitorResource[] }>(
      'GET',
      '/v1/monitors?group=Many&total=true&limit=1',
    );
    expect(body.total).toBe(500);
  });
});
