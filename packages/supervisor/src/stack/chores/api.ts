/** The chores that call the API of the stack's first coordinator. */
import { readFile } from 'node:fs/promises';
import {
  DemoResource,
  isTrustMonitorError,
  KeyRingResource,
  RecoveryResource,
  RootFile,
  type HealthResource,
} from '@trustmonitor/protocol';
import { ApiClient, readinessAt } from '@trustmonitor/cli-base/api/client';
import { readToken } from '@trustmonitor/cli-base/api/locate';
import {
  summarise,
  withMovedOwners,
  type LoadedMonitors,
} from '@trustmonitor/import/monitors-file';
import { loadOrReport, sendOrReport } from '@trustmonitor/cli-base/monitors-file/send';
import type { Context } from '@trustmonitor/cli-base/context';
import { DEMO_OWNER, demoMonitors } from '../demo.ts';
import { detachFromDemo } from './detach-from-demo.ts';
import { signWithMember } from '../key-ring.ts';
import { writeEnvelopes } from '../key-ring-file.ts';
import { ensureKeys } from '../keys.ts';
import { ensureMember } from '../members.ts';
import { OWN_AGENT } from '../own-agent.ts';
import { firstVerdict } from '../first-verdict.ts';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import type { DemoDescription } from '@trustmonitor/cli-base/data-folder/stack-file';
import { stackIdleClock } from '@trustmonitor/cli-base/data-folder/starting';
import { until, type Limits } from '@trustmonitor/cli-base/until';
import { missingBrowser } from '@trustmonitor/protocol/diagnosis';

const ANSWER_LIMIT_MS = 30_000;
const ALIVE_LIMIT_MS = 30_000;
/** Monitors with long intervals may be due much later; startup does not wait for them. */
const VERDICT_LIMIT_MS = 30_000;

export interface ApiAddress {
  readonly apiUrl: string;
  readonly publicUrl: string;
}

export function apiChores(context: Context, paths: StackPaths, signal: AbortSignal) {
  let own: LoadedMonitors | null = null;
  const idleFor = (withinMs: number): Limits => ({
    withinMs,
    signal,
    clock: stackIdleClock(paths),
  });
  const clientOf = async ({ apiUrl, publicUrl }: ApiAddress): Promise<ApiClient> =>
    new ApiClient({
      url: new URL(apiUrl),
      token: await readToken(paths.adminTokenFile),
      publicUrl,
    });
  const withApi = async <T>(
    address: ApiAddress,
    work: (api: ApiClient) => Promise<T>,
  ): Promise<T> => {
    const api = await clientOf(address);
    return retry(() => work(api), idleFor(ANSWER_LIMIT_MS));
  };
  return {
    /** Prints the file's faults and throws `ReportedError`, or keeps it for `applyMonitors`. */
    async loadMonitors(path: string): Promise<void> {
      own = await loadOrReport(path, context);
    },
    applyMonitors: (address: ApiAddress, demo: DemoDescription | null) =>
      withApi(address, (api) => applyMonitors(api, own, demo, context)),
    enrolOwnAgent: (address: ApiAddress) =>
      withApi(address, async (api) => {
        const keys = await ensureKeys(paths, context.settings.network);
        const member = await ensureMember(OWN_AGENT, paths);
        const next = signWithMember(await api.keyRings(), keys, member, Date.now());
        if (next !== null) await api.post('/v1/keyrings', KeyRingResource, { envelopes: [next] });
      }),
    detachFromDemo: (
      address: ApiAddress,
      agents: readonly string[],
      shop: DemoDescription | null,
    ) => withApi(address, (api) => detachFromDemo(api, agents, shop)),
    retireDemoAgents: (address: ApiAddress) =>
      withApi(address, async (api) => {
        await api.post('/v1/demo/retire', DemoResource);
        // The coordinator writes the file only seconds later, and the next start must not sign from an older version.
        await writeEnvelopes(paths, await api.keyRings());
      }),
    waitUntilReady: (url: string, withinMs: number) => waitUntilReady(url, idleFor(withinMs)),
    isOwnCoordinator: (url: string) =>
      retry(() => hasRoot(url, paths.rootFile), idleFor(ANSWER_LIMIT_MS)),
    listAgents: (address: ApiAddress) =>
      withApi(address, async (api) => (await api.agents()).map(({ agent }) => agent)),
    waitForAgents: (address: ApiAddress, agents: readonly string[]) =>
      withApi(address, (api) => waitForAgents(api, agents, idleFor(ALIVE_LIMIT_MS))),
    firstVerdict: (address: ApiAddress) =>
      withApi(address, (api) => firstVerdict(api, idleFor(VERDICT_LIMIT_MS))),
    describeNetwork: (address: ApiAddress) =>
      withApi(address, async (api) => ({
        /** Whether the network is one agent. */
        isAlone: (await api.regions()).length === 1,
        /** Why browser checks cannot run; null if they can. */
        noBrowser: missingBrowser(await api.agents()),
        isSetUp: (await api.get('/v1/recovery', RecoveryResource)).isFinished,
        signInLink: await api.signInLink(),
      })),
  };
}

/** A coordinator on a starved machine may answer too late, or lose its database for a moment. */
async function retry<T>(work: () => Promise<T>, limits: Limits): Promise<T> {
  const attempt = async (): Promise<{ value: T } | null> => {
    try {
      return { value: await work() };
    } catch (error) {
      const isPassing =
        isTrustMonitorError(error, 'api.unreachable') ||
        isTrustMonitorError(error, 'server.busy') ||
        isTrustMonitorError(error, 'postgres.unavailable');
      if (isPassing) return null;
      throw error;
    }
  };
  const done = await until(attempt, limits);
  return done === null ? work() : done.value;
}

/** Applies the user's monitors, and the demo's if its target runs. Returns a summary of the changes. */
async function applyMonitors(
  api: ApiClient,
  own: LoadedMonitors | null,
  demo: DemoDescription | null,
  context: Context,
): Promise<string> {
  const summaries: string[] = [];
  if (own !== null) {
    const result = await sendOrReport(api, 'apply', own.body, own, context);
    summaries.push(
      `${own.files.join(', ')}: ${summarise(withMovedOwners(result, own.body), true)}`,
    );
  }
  if (demo !== null) {
    const body = { owner: DEMO_OWNER, monitors: demoMonitors(demo) };
    summaries.push(`demo: ${summarise(await api.apply(body), true)}`);
  }
  return summaries.join('; ') || 'those in the console';
}

/** Polls `/readyz`. Returns its last answer, or null if it does not listen. */
async function waitUntilReady(url: string, limits: Limits): Promise<HealthResource | null> {
  let health: HealthResource | null = null;
  await until(async () => {
    health = await readinessAt(url, 'api');
    return health?.status === 'ok' ? true : null;
  }, limits);
  return health;
}

/** Asks without the token, which another network's coordinator must not get. */
async function hasRoot(url: string, rootFile: string): Promise<boolean> {
  const served = await new ApiClient({ url: new URL(url), token: null }).get(
    '/v1/keys/root',
    RootFile,
  );
  const own = JSON.parse(await readFile(rootFile, 'utf8')) as RootFile;
  return served.keys.some(({ kid }) => own.keys.some((key) => key.kid === kid));
}

/** Returns the number of live agents, which is less than all of them only after a timeout. */
async function waitForAgents(
  api: ApiClient,
  names: readonly string[],
  limits: Limits,
): Promise<number> {
  let alive = 0;
  await until(async () => {
    const ours = (await api.agents()).filter(({ agent }) => names.includes(agent));
    alive = ours.filter(({ state }) => state === 'alive').length;
    return alive >= names.length ? true : null;
  }, limits);
  return alive;
}
