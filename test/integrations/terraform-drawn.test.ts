/**
 * Configurations drawn from the provider's schemas, through the life of a workspace with a real OpenTofu.
 * The short form takes every sixth type of check and of channel.
 */
// @module-tag scenario
// @module-tag soak
import { branchesOf } from '@trustmonitor/import/monitors-file';
import { RESOURCE_KINDS, type PlanResult } from '@trustmonitor/protocol';
import { afterAll, describe, expect, test } from 'vitest';
import {
  listResourceTypes,
  type ResourceType,
} from '../../packages/cli/src/terraform/resource-types.ts';
import type { Input } from '../../packages/cli/src/terraform/values.ts';
import { Dice, drawInput, writeResource } from '../support/drawn-resources.ts';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { startNetwork } from '../support/network.ts';
import { startTarget } from '../support/target.ts';
import { hasTofu } from '../support/tofu.ts';
import { hostProviders } from './support/workspaces.ts';

const SEEDS = listSeeds(isLongRun ? 20 : 1);
/** Its runs of tofu only compute, so a starved machine takes several times as long. */
const LIMIT = { timeout: 1_200_000 };
const PROVIDER = 'provider "trustmonitor" { owner = "drawn" }\n';
const PERSON = 'fixed@example.com';

interface Drawn {
  readonly type: ResourceType;
  readonly name: string;
  readonly id: string;
  readonly input: Input;
}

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
  const selector = { groups: ['drawn'] };
  await api.call('PUT', '/v1/channels/fixed', { id: 'fixed', type: 'webhook', url });
  await api.call('PUT', '/v1/teams/fixed', { selector: { groups: ['fixed'] } });
  await api.call('POST', '/v1/users', { email: PERSON, roles: [{ role: 'editor' }] });

  // Nothing may reach outside: monitors are paused, and only channels with a local `url` are drawn.
  const fixed = {
    ...{ url, tokenUrl: url, notify: 'fixed', channels: 'fixed', fallback: 'fixed', team: 'fixed' },
    ...{ person: PERSON, people: PERSON, apiUrl: null, ical: null, domain: null },
    // These would depend on what is drawn for other monitors.
    ...{ dependsOn: null, vendor: null, client: null },
  };
  const host = '127.0.0.1';
  const checks: Input[] = [
    ...[{ url }, { url }, { url: `${url}?api_key=example-key-123456` }],
    ...['tcp', 'tls', 'smtp', 'grpc'].map((type) => ({ type, host, port: 9 })),
    ...['dns', 'dnssec'].map((type) => ({ type, host: 'a.example' })),
    { type: 'icmp', host },
    { type: 'udp', host, port: 9, udp: { send: 'ping' } },
    { type: 'websocket', url: url.replace('http', 'ws') },
    { type: 'plugin', plugin: 'redis', arguments: { port: 6379, password: 'a secret' } },
    { type: 'heartbeat', heartbeat: { period: '1d' } },
    { type: 'journey', steps: [{ name: 'Open', request: { url, json: { id: 0.1 } } }] },
    { type: 'browser', url },
    { type: 'vendor', url },
    ...['postgres', 'redis', 'mqtt', 'snmp', 'ntp'].map((type) => ({
      type,
      url: `${type}://${host}:9`,
    })),
  ];

  function listBases({ kind }: ResourceType): Input[] {
    const channels = branchesOf(kind.input).flatMap(({ properties, required }) =>
      required?.includes('url') ? { type: properties?.['type']?.const, url } : [],
    );
    const channel = { id: 'own', type: 'webhook', url };
    const bases: Record<string, Input[]> = {
      client: [{ name: 'Drawn', selector: { groups: ['client'] } }],
      channel: channels.filter((one) => kind.check({ id: 'a', ...one }).length === 0),
      personal_channel: [{ person: PERSON, by: 'channel', channel }],
      rotation: [{ timezone: 'UTC', people: [PERSON], start: '2026-01-05T09:00' }],
      source: [{ type: 'alertmanager' }, { type: 'pagerduty' }],
      slo: [{ name: 'Drawn', target: 99.9, selector }],
      sla: [{ name: 'Drawn', selector }],
      maintenance: [
        { reason: 'Drawn', cron: '0 3 * * 0', timezone: 'UTC', duration: '30m', selector },
      ],
      status_page: [{ title: 'Drawn', groups: [{ name: 'All', select: selector }] }],
      monitor: checks.map((check) => ({ ...check, name: 'Drawn', enabled: false })),
      routing: [{ notify: ['fixed'] }],
      escalation: [{ name: 'First' }, { name: 'Second' }],
      team: [{ selector }],
      user: [{ email: 'drawn@example.com', roles: [{ role: 'viewer', team: 'fixed' }] }],
    };
    return bases[kind.name]!;
  }

  /** What the server would do with it. The kinds that no file has are not asked. */
  async function planOnServer({ kind }: ResourceType, input: Input) {
    const { planKey } = RESOURCE_KINDS.find((one) => one.name === kind.name && !one.isSingle) ?? {};
    if (planKey === undefined) return 'unchanged';
    const file = { owner: 'drawn', monitors: [], [planKey]: [input] };
    const { status, body } = await api.call<PlanResult>('POST', '/v1/plan', file);
    if (status !== 200) return 'refused';
    const own = (body.resources ?? []).filter((one) => one.kind === kind.name);
    return [...body.changes, ...(body.slos ?? []), ...own][0]?.action;
  }

  async function drawAll(dice: Dice): Promise<Drawn[]> {
    const all: Drawn[] = [];
    // A region needs the root key: see terraform-fleet.test.ts.
    for (const type of listResourceTypes().filter(({ kind }) => kind.name !== 'region')) {
      const { kind } = type;
      for (const [i, base] of listBases(type).entries()) {
        if (!isLongRun && i % 6 !== 0) continue;
        const name = `${kind.name}_${String.fromCharCode(97 + i)}`;
        const named = kind.key === 'id' ? { id: name.replaceAll('_', '-'), ...base } : base;
        expect(kind.check(named), name).toEqual([]);
        const isAccepted = async (input: Input) => (await planOnServer(type, input)) !== 'refused';
        const input = await drawInput({ dice, fixed }, type, named, isAccepted);
        all.push({ type, name, id: (input['id'] ?? kind.deriveId?.(input)) as string, input });
      }
    }
    return all;
  }

  async function expectStored(all: readonly Drawn[]): Promise<void> {
    for (const { type, input } of all) {
      expect(await planOnServer(type, input), JSON.stringify(input)).toBe('unchanged');
    }
  }

  const listShown = () =>
    Promise.all(
      ['routing', 'teams', 'users'].map(async (path) => {
        const { body } = await api.call<object>('GET', `/v1/${path}`);
        return JSON.stringify(body, (key, value: unknown) => (key === 'lastSeenAt' ? null : value));
      }),
    );

  test.each(SEEDS)('seed %i: applies, changes, imports and destroys', LIMIT, async (seed) => {
    const dice = new Dice(seed);
    const before = await listShown();
    const first = await initialise(PROVIDER);
    let all: Drawn[] = [];
    for (const outcome of [/ added, 0 changed/, /[1-9]\d* changed/]) {
      all = await drawAll(dice);
      const resources = all.map(({ type, name, input }) => writeResource(dice, type, name, input));
      await first.write('drawn.tf', resources.join(''));
      expect(await first.apply()).toMatch(outcome);
      await expectStored(all);
      await first.expectEmptyPlan();
    }

    const applied = await listShown();
    const blocks = all.map(({ type, name, id }) => {
      const key = type.kind.key === null ? '' : `${type.kind.key} = "${id}"`;
      return `import {\nto = ${type.name}.${name}\nid = "${id}"\n}\ndata "${type.name}" "${name}" {\n${key}\n}\n`;
    });
    const second = await initialise(PROVIDER + blocks.join(''));
    const planned = await second.tofu('plan', '-generate-config-out=generated.tf');
    expect(planned).toContain(`${all.length} to import, 0 to add, 0 to change, 0 to destroy`);
    expect(await second.apply()).toContain(`${all.length} imported, 0 added, 0 changed`);
    await expectStored(all);
    expect(await listShown()).toEqual(applied);

    await second.write('main.tf', PROVIDER);
    expect(await second.tofu('destroy', '-auto-approve')).toContain(`${all.length} destroyed`);
    for (const { type, input } of all) {
      if (type.kind.hasOwner) expect(await planOnServer(type, input)).toBe('create');
    }
    expect(await listShown()).toEqual(before);
  });
});
