/** The provider of the bundled program, between a real OpenTofu and a real coordinator. */
// @module-tag scenario
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { startNetwork } from '../support/network.ts';
import { startTarget } from '../support/target.ts';
import { hasTofu, openWorkspace, startWorkspace } from '../support/tofu.ts';
import { hostProviders } from './support/workspaces.ts';

const ROOT = new URL('../../', import.meta.url);
const EXAMPLE = await readFile(new URL('deploy/terraform/main.tf', ROOT), 'utf8');
const SECRET = 'a-secret-of-the-shop';

describe('tofu', async () => {
  if (!hasTofu) {
    test('runs the provider', ({ skip }) => skip('tofu is not installed (conda-forge: opentofu)'));
    return;
  }
  const { api } = await startNetwork({ members: [{ region: 'eu', group: 'eu' }] });
  const target = await startTarget();
  afterAll(() => target.close());

  async function call(method: string, path: string, body?: unknown) {
    const answer = await api.call<Record<string, unknown>>(method, `/v1/${path}`, body);
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300);
    return answer.body;
  }

  const initialise = await hostProviders(api);

  const monitor = (id: string, more = '') =>
    `resource "trustmonitor_monitor" "${id}" {\n id = "${id}"\n url = "${target.url}"\n${more}\n}\n`;

  test('creates, repairs, changes, imports and destroys one of each resource', async () => {
    const email = 'on-call@example.com';
    const { folder, write, tofu, apply, expectEmptyPlan } = await initialise(EXAMPLE);
    const variables = {
      shop_url: target.url,
      webhook_url: `${target.url}?${SECRET}`,
      shop_token: SECRET,
      on_call: email,
    };
    await write('terraform.tfvars.json', JSON.stringify(variables));
    const resources = [...EXAMPLE.matchAll(/^resource "(\w+)" "(\w+)"/gm)];
    const created = await apply();
    expect(created).toContain(`${resources.length} added`);
    expect(created).not.toContain(SECRET);
    expect(await tofu('output', '-raw', 'backup_ping_url')).toBe(
      (await api.monitor('backup')).pingUrl,
    );
    await call('POST', 'apply', {
      owner: 'default',
      prune: true,
      pruneChannels: true,
      monitors: [],
      channels: [],
      slos: [],
      maintenance: [],
      statusPages: [],
      rotations: [],
    });
    await expectEmptyPlan();

    // The console saves the `spec` that it was shown.
    await call('PUT', 'monitors/shop', { ...(await api.monitor('shop')).spec, interval: '5m' });
    await call('PUT', 'status-pages/public', {
      ...(await call('GET', 'status-pages/public')),
      title: 'Other',
    });
    expect((await api.call('DELETE', '/v1/slos/checkout?owner=other')).status).toBe(412);
    await call('DELETE', 'slos/checkout?owner=acme/web');
    const repaired = await apply();
    expect(repaired).toContain('~ interval = "5m" -> "120s"');
    expect(repaired).toContain('~ title = "Other" -> "Shop status"');
    expect(repaired).toContain('1 added, 2 changed, 0 destroyed');
    expect(repaired).not.toContain('bearer');

    await write(
      'main.tf',
      EXAMPLE.replace('"Shop"', '"Store"')
        .replace('99.9', '99.5')
        .replace('"30m"', '"1h"')
        .replace('"7d"', '"1d"')
        .replace('= var.webhook_url', '= var.shop_url'),
    );
    expect(await apply()).toContain('0 added, 5 changed, 0 destroyed');
    expect(await api.monitor('shop')).toMatchObject({
      name: 'Store',
      intervalMs: 120_000,
      owner: 'acme/web',
    });

    const { revision } = await api.monitor('shop');
    const IDS: Record<string, string> = { on_call: email };
    await rm(join(folder, 'terraform.tfstate'));
    await write(
      'import.tf',
      resources
        .map(([, type, name]) => ({ to: `${type}.${name}`, id: IDS[name!] ?? name }))
        .map(({ to, id }) => `import {\n to = ${to}\n id = "${id}"\n}\n`)
        .join(''),
    );
    expect(await apply()).toContain(`${resources.length} imported, 0 added`);
    expect(await api.monitor('shop')).toMatchObject({ revision });
    await expectEmptyPlan();

    expect(await tofu('destroy', '-auto-approve')).toContain(`${resources.length} destroyed`);
    for (const path of [
      'monitors',
      'channels',
      'slos',
      'maintenance',
      'status-pages',
      'rotations',
      'teams',
      'personal-channels',
    ]) {
      expect(await call('GET', path)).toMatchObject({ data: [] });
    }
  });

  test('errors point at their attribute, and change nothing', async () => {
    const { write, run, tofu, apply, expectEmptyPlan } = await initialise(
      monitor('a', 'alerts = [{ notify = "x", remind_evry = "1h" }]') +
        monitor('b', 'http {\n max_redirects = -1\n}'),
    );
    const invalid = await run(1, 'tofu', 'validate');
    expect(invalid).toMatch(
      /Invalid alerts\[0\].remind_evry .* 4: alerts = .* did you mean "remind_every"/,
    );
    expect(invalid).toMatch(/Invalid http.max_redirects .* 10: max_redirects = -1/);
    await write('main.tf', monitor('a'));
    await apply();
    await write('main.tf', monitor('a', 'alerts = [{ notify = "nowhere" }]'));
    expect(await run(1, 'tofu', 'plan')).toMatch(
      /Invalid alerts\[0\].notify .* 4: alerts = .*There is no channel nowhere/,
    );
    await write('main.tf', monitor('a', 'labels = { escalation = "nosuch" }'));
    expect(await tofu('plan')).toMatch(
      /Warning: 1 monitor has the label escalation=nosuch, .* chooses nothing \(a\)/,
    );
    await write('main.tf', monitor('a'));
    await expectEmptyPlan();
  });

  test('neither overwrites nor deletes what a monitors file owns', async () => {
    const file = { owner: 'acme/shop', monitors: [{ id: 'filed', url: target.url }] };
    await call('POST', 'apply', file);
    const { write, tofu, apply } = await initialise(monitor('filed'));
    expect(await apply(1)).toContain('monitor filed already exists');
    await tofu('import', 'trustmonitor_monitor.filed', 'filed');
    expect(await apply(1)).toContain('belongs to the owner "acme/shop"');
    await write('provider.tf', 'provider "trustmonitor" { take_over = true }');
    expect(await apply()).toContain('owner = "acme/shop" -> (known after apply)');
    expect((await api.call('POST', '/v1/apply', file)).body.code).toBe('monitor.owned');
    await call('POST', 'apply', { ...file, takeOver: true });
    expect(await tofu('destroy', '-auto-approve')).toContain('monitor filed was not deleted');
    expect((await api.monitor('filed')).owner).toBe('acme/shop');
  });

  test('takes computed and free-form values, and sees a replaced secret', async () => {
    // In the gate too, this provider is the program that `terraform install` names.
    const { apply, expectEmptyPlan } = await startWorkspace(
      api,
      `
      resource "terraform_data" "later" { input = "Known later" }
      resource "trustmonitor_monitor" "journey" {
        name    = terraform_data.later.output
        type    = "journey"
        timeout = tostring(null)
        labels  = { cost_centre = 7, unset = null }
        steps = [{
          name       = "Order"
          assertions = toset(["status == 200"])
          request    = { url = "${target.url}", method = "POST", max_redirects = null, json = { max_redirects = 0.1, userId = null } }
        }]
        slo { target = 99.95 }
      }
      resource "trustmonitor_maintenance" "past" {
        id     = "past"
        reason = "Over"
        from   = "2020-01-01T00:00:00Z"
        until  = "2020-01-01T01:00:00Z"
        selector { monitors = [trustmonitor_monitor.journey.id] }
      }
      resource "trustmonitor_status_page" "private" {
        id       = "private"
        title    = "Private"
        access   = "password"
        password = "${SECRET}"
        groups   = tolist([{ name = terraform_data.later.output }])
      }
      ${monitor('keyed', `http {\n headers = { X-Key = { secret = "${SECRET}" } }\n}`)}`,
    );
    const created = await apply();
    expect(created).toContain('past is in the past');
    expect(created).not.toContain(SECRET);
    const { labels, check } = await api.monitor('known-later');
    expect(labels).toEqual({ cost_centre: '7' });
    expect(JSON.stringify(check).replaceAll('\\', '')).toContain(
      '{"max_redirects":0.1,"userId":null}',
    );
    await expectEmptyPlan();
    await call('PUT', 'monitors/keyed', {
      url: target.url,
      http: { headers: { 'X-Key': { secret: 'another' } } },
    });
    await call('PUT', 'status-pages/private', {
      ...(await call('GET', 'status-pages/private')),
      password: 'another password',
    });
    expect(await apply()).toContain('0 added, 2 changed');
  });

  test('holds the SLA of a client', async () => {
    const client = (credit: number) => `${monitor('bread', 'group = "Bakery"')}
      provider "trustmonitor" { owner = "acme/clients" }
      resource "trustmonitor_sla" "bakery" {
        id      = "bakery"
        name    = "Bakery"
        credits = [{ below = 99.9, credit = ${credit} }]
        selector { groups = [trustmonitor_monitor.bread.group] }
      }`;
    const { write, tofu, apply, expectEmptyPlan } = await initialise(client(10));
    expect(await apply()).toContain('2 added');
    await expectEmptyPlan();
    await write('main.tf', client(25));
    expect(await apply()).toContain('0 added, 1 changed');
    expect(await call('GET', 'slas/bakery')).toMatchObject({
      monitors: ['bread'],
      spec: { credits: [{ below: 99.9, credit: 25 }] },
    });
    await tofu('state', 'rm', 'trustmonitor_sla.bakery');
    await tofu('import', 'trustmonitor_sla.bakery', 'bakery');
    await expectEmptyPlan();
    expect(await tofu('destroy', '-auto-approve')).toContain('2 destroyed');
    expect(await call('GET', 'slas')).toMatchObject({ data: [] });
  });

  test('installs and runs the archive for a registry', async () => {
    const { folder, write, run, tofu } = await openWorkspace(api);
    const output = join(folder, 'mirror/terraform.local/trustmonitor/trustmonitor');
    await mkdir(output, { recursive: true });
    // Compressing Node.js itself would take most of the test's time.
    await write('node', `#!/bin/sh\nexec '${process.execPath}' "$@"\n`);
    await write(
      'pack.mjs',
      `import * as archives from '${ROOT.href}scripts/release/terraform-archives.mjs';
      await archives.packProvider('${output}', '1.2.3', '${process.platform}-${process.arch}', 'node');
      await archives.writeProviderIndex('${output}', '1.2.3');`,
    );
    await run(0, process.execPath, 'pack.mjs');
    expect(
      await readFile(join(output, 'terraform-provider-trustmonitor_1.2.3_SHA256SUMS'), 'utf8'),
    ).toMatch(/^\w{64} {2}\S+\.zip\n\w{64} {2}\S+_manifest\.json\n$/);
    await write('main.tf', EXAMPLE);
    await tofu('init', '-plugin-dir=mirror');
    expect(await tofu('validate')).toContain('Success');
  });
});
