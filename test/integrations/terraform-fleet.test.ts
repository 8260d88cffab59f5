/** A region, its machine and its agent in one `apply` of a real OpenTofu. A provisioner stands for the machine's boot. */
// @module-tag soak
import { readFile, rename } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { hasTofu, startWorkspace } from '../support/tofu.ts';

const stack = await startStack('terraform-fleet', CLI, {}, ['--no-demo']);
afterAll(() => stack.end());
const api = new ApiClient(
  stack.url,
  (await readFile(stack.at('stack/admin.token'), 'utf8')).trim(),
);

const REGIONS = `
resource "trustmonitor_region" "office" {
  id      = "office"
  private = true
}
resource "trustmonitor_region" "eu" {
  id           = "eu-west"
  voting_group = "hetzner"
}`;

// The monitor does not depend on the machine, so it has to wait for the agent.
const MAIN = `${REGIONS}
resource "trustmonitor_join_token" "office" {
  region = trustmonitor_region.office.id
}
resource "terraform_data" "machine" {
  triggers_replace = trustmonitor_join_token.office.id
  provisioner "local-exec" {
    command     = "echo $JOIN | '${process.execPath}' '${CLI}' agent join --name office-1 --data '${stack.at('agent')}'"
    environment = { JOIN = trustmonitor_join_token.office.token }
  }
}
resource "trustmonitor_monitor" "printer" {
  id      = "printer"
  url     = "${stack.url}/healthz"
  regions = [trustmonitor_region.office.id]
}
resource "trustmonitor_api_token" "ci" {
  name   = "ci"
  scopes = ["read"]
}
output "ci" {
  value     = trustmonitor_api_token.ci.token
  sensitive = true
}`;

test(
  'adds regions, joins an agent, replaces tokens, and destroys it all',
  { timeout: 400_000 },
  async ({ skip }) => {
    if (!hasTofu) skip('tofu is not installed (conda-forge: opentofu)');
    const { tofu, apply, write, expectEmptyPlan } = await startWorkspace(api, MAIN);
    const created = await apply();
    expect(created).toContain('6 added');
    expect(created).toContain('trustmonitor keys vouch');
    expect(created).not.toMatch(/tmj?_[\w-]{20}/);
    const agent = new TestProcess('office-1', CLI, {}, ['agent', '--data', stack.at('agent')]);
    onTestFinished(async () => {
      await agent.end('SIGTERM');
    });
    await until(
      'a vote',
      async () => (await api.rounds('printer')).data[0]?.votes[0]?.agent === 'office-1',
    );
    await expectEmptyPlan();

    const readStatus = async (token: string) =>
      (await new ApiClient(stack.url, token).call('GET', '/v1/monitors')).status;
    const first = await tofu('output', '-raw', 'ci');
    expect(await readStatus(first)).toBe(200);
    await write('main.tf', MAIN.replace('["read"]', '["monitors:write"]'));
    expect(await apply()).toContain('1 added, 0 changed, 1 destroyed');
    expect([await readStatus(first), await readStatus(await tofu('output', '-raw', 'ci'))]).toEqual(
      [401, 200],
    );

    await write('main.tf', MAIN.replace('"hetzner"', '"ovh"'));
    expect(await apply(1)).toContain('in the voting group hetzner');
    await write('main.tf', MAIN);
    expect(await tofu('destroy', '-auto-approve')).toContain('6 destroyed');
    expect(
      JSON.stringify([await api.agents(), (await api.call('GET', '/v1/regions')).body]),
    ).not.toMatch(/office|eu-west/);
  },
);

test(
  'without the root key, a region fails the plan, and a join token works',
  { timeout: 400_000 },
  async ({ skip }) => {
    if (!hasTofu) skip('tofu is not installed (conda-forge: opentofu)');
    await rename(stack.at('stack/keys/root.key'), stack.at('root.key'));
    const { run, write, apply } = await startWorkspace(api, REGIONS);
    expect(await run(1, 'tofu', 'plan')).toContain('its key is not on the server');
    await write(
      'main.tf',
      `data "trustmonitor_region" "own" { id = "local" }
     resource "trustmonitor_join_token" "more" { region = data.trustmonitor_region.own.id }`,
    );
    expect(await apply()).toContain('1 added');
    const [token] = (await api.call<{ data: { id: string }[] }>('GET', '/v1/join-tokens')).body
      .data;
    await api.call('DELETE', `/v1/join-tokens/${token!.id}`);
    expect(await apply()).toContain('1 added');
  },
);
