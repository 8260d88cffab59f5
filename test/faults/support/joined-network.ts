/** A strict network in the small internet, set up as an operator does: a key ceremony, join tokens and `keys vouch`. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { joinNetwork } from '@trustmonitor/agent';
import { brokerTrustOf } from '@trustmonitor/bus';
import { createTestDatabase, testNats } from '@trustmonitor/testkit';
import type { Internet } from '@trustmonitor/testkit/internet';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect } from 'vitest';
import { pathsOf } from '../../../packages/cli-base/src/data-folder/paths.ts';
import { template } from '../../../packages/coordinator/test/support/database.ts';
import { ApiClient } from '../../support/api-client.ts';
import { succeed } from '../../support/installed.ts';
import { TestProcess } from '../../support/process.ts';
import { AGENT, COORDINATOR } from '../../support/program.ts';

const NETWORK = 'links';

const read = async (file: string): Promise<string> => (await readFile(file, 'utf8')).trim();

/** Call at the top level of a test file. The agents of `direct` use the broker's own port, and the others the gateway. */
export async function startJoinedNetwork(
  internet: Internet,
  regions: readonly string[],
  direct: readonly string[],
) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-joined-'));
  const paths = pathsOf(join(folder, 'server'));
  const data = ['--data', paths.root];
  const groups = regions.map((region) => `${region}=${region}`);
  await succeed([
    'keys',
    'init',
    ...data,
    '--network',
    NETWORK,
    '--no-passphrase',
    '--region',
    ...groups,
  ]);
  const seeds = {
    operator: await read(paths.natsOperatorSeedFile),
    account: await read(paths.natsAccountSeedFile),
    system: await read(paths.natsSystemSeedFile),
  };
  const nats = await testNats({ trust: await brokerTrustOf(seeds, NETWORK) });
  const database = await createTestDatabase({ template });
  const processes = new Map<string, TestProcess>();
  afterAll(async () => {
    await Promise.all([...processes.values()].map((one) => one.end('SIGKILL')));
    await rm(folder, { recursive: true, force: true });
  });

  const address = `${internet.locate('broker')}:${await freePort()}`;
  const coordinator = new TestProcess('coordinator', COORDINATOR, {
    DATABASE_URL: database.url,
    TM_NETWORK: NETWORK,
    TM_HTTP_ADDR: address,
    TM_RDAP_BOOTSTRAP_URL: 'off',
    TM_NATS_URL: nats.url,
    TM_NATS_ADVERTISE: 'websocket',
    TM_NATS_SEED_FILE: paths.coordinatorSeedFile,
    TM_NATS_ACCOUNT_SEED_FILE: paths.natsAccountSeedFile,
    TM_REPORT_KEY_FILE: paths.reportKeyFile,
    TM_LOG_KEY_FILE: paths.logKeyFile,
    TM_PUSH_KEY_FILE: paths.pushKeyFile,
    TM_ENROLMENT_KEY_FILE: paths.enrolmentKeyFile,
    TM_ROOT_FILE: paths.rootFile,
    TM_KEYRING_FILE: paths.keyringFile,
    TM_ADMIN_TOKEN_FILE: paths.adminTokenFile,
  });
  processes.set('coordinator', coordinator);
  const api = new ApiClient(`http://${address}`, await read(paths.adminTokenFile));
  const settings = await internet.prepareAgents();
  const broker = await internet.reach('broker', nats.url);

  async function invite(region: string, more = {}): Promise<string> {
    const { status, body } = await api.call<{ token: string }>('POST', '/v1/join-tokens', {
      region,
      ...more,
    });
    expect(status, JSON.stringify(body)).toBe(201);
    return body.token;
  }

  /** `place`: the namespace that it runs in. */
  function startAgent(name: string, region: string, place: string, more = {}): void {
    const way = direct.includes(region) && { TM_NATS_URL: broker };
    const env = { ...settings, ...way, TM_DATA_DIR: join(folder, name), ...more };
    processes.set(name, new TestProcess(name, AGENT, env, [], internet.wrapper(place)));
  }

  /** One lasting agent in each region, whose process has the region's name. */
  async function enrol(): Promise<void> {
    await until(
      'the coordinator',
      async () => !coordinator.isRunning || (await fetch(`${api.url}/healthz`)).ok,
    );
    expect(coordinator.isRunning, coordinator.log).toBe(true);
    for (const region of regions) {
      const token = await invite(region);
      await joinNetwork({
        apiUrl: null,
        token,
        agent: `${region}-1`,
        dataDirectory: join(folder, region),
      });
      startAgent(region, region, region);
    }
    await succeed(['keys', 'vouch', ...data, '--wait-for', ...regions], {
      TM_URL: api.url,
      TM_TOKEN: api.token,
    });
  }

  return { api, rootFile: paths.rootFile, processes, invite, startAgent, enrol };
}
