/** The startup sequence of the local stack. */
import { plural, regions } from '@trustmonitor/cli-base/output/words';
import { allowedTargets, startAgents } from './agents.ts';
import { stopOrphans } from './child.ts';
import type { ApiAddress } from './chores/api.ts';
import type { Chores } from './chores/open.ts';
import {
  placeReplicas,
  publicUrlOf,
  startCoordinators,
  waitUntilReady,
  type Replica,
} from './coordinator.ts';
import { requireStartable } from './database-state.ts';
import { hasRunDemo, startDemoTarget, waitForDemoTarget } from './demo.ts';
import { endDemo } from './demo-end.ts';
import { readDemoEnd, requestDemoEnd } from '@trustmonitor/cli-base/data-folder/demo-end';
import { hideFromGit, ensurePrivateFolder } from '@trustmonitor/cli-base/data-folder/files';
import { urlOf, type HttpAddress } from './http-address.ts';
import { lockFolder } from '@trustmonitor/cli-base/data-folder/lock';
import { hasDemoAgents, isDemoAgent } from './demo-agents.ts';
import type { Member } from './members.ts';
import { startNats } from './nats.ts';
import { makeKeysPrivate } from './permissions.ts';
import { startPostgres } from './postgres.ts';
import type { Runtime } from './runtime.ts';
import type { DemoDescription } from '@trustmonitor/cli-base/data-folder/stack-file';
import type { Outcome } from './steps.ts';
import type { Supervised } from './supervise.ts';

export interface StartOptions {
  /** The first coordinator's address. */
  readonly http: HttpAddress;
  /** How many coordinators share the monitors. */
  readonly coordinators: number;
  /** The agents of a new data folder. `own` also ends the demo of an existing one. */
  readonly agents: 'own' | 'demo';
  /** False if the user supplied monitors. */
  readonly wantsDemo: boolean;
  /** Whether each agent gets a process of its own. Beside the demo target they do, for game days. */
  readonly isApart: boolean;
}

export interface StartedStack extends Awaited<ReturnType<Chores['describeNetwork']>> {
  readonly apiUrl: string;
  /** Starts with `apiUrl`. */
  readonly coordinatorUrls: readonly string[];
  readonly demo: DemoDescription | null;
  /** The first coordinator's, which may differ from the one that was asked for. */
  readonly http: HttpAddress;
  /** Whether any of the demo is left to end. */
  readonly isDemo: boolean;
}

/** Prints each step, and registers everything it starts with the runtime's cleanup. */
export async function startStack(
  options: StartOptions,
  chores: Chores,
  runtime: Runtime,
): Promise<StartedStack> {
  const { published, step } = runtime;
  await step('data folder', () => openDataFolder(runtime));
  const isEnding = await prepareDemoEnd(options, runtime);
  const { trust, logVkey, all } = await step('keys', () => openKeys(options, chores, runtime));
  const members = await step('signers', () => openKeyRing(all, isEnding, chores, runtime));
  const [{ natsUrl, advertised }, databaseUrl] = await bothOf(
    step('NATS', () => startNats(trust, options.http, chores, runtime)),
    step('PostgreSQL', () => startPostgres(runtime)),
  );
  const replicas = await placeReplicas(
    options.http,
    options.coordinators,
    runtime.note,
    runtime.signal,
  );
  // The demo monitor stays in the database, and would be down without its target.
  const hasShop = (options.wantsDemo && all.every(isDemoAgent)) || (await hasRunDemo(runtime));
  const shop = await step('demo target', () => demoTargetStep(hasShop, isEnding, runtime));
  const demo = isEnding ? null : (shop?.description ?? null);
  const isDemo = all.some(isDemoAgent);
  const servers = { natsUrl, advertised, databaseUrl, members: isEnding ? all : members };
  await startCoordinators(replicas, { ...servers, demo, isDemo }, runtime);
  const [{ http }] = replicas;
  const api = { apiUrl: urlOf(http), publicUrl: publicUrlOf(http, runtime) };
  const isApart = options.isApart || hasShop || isEnding;
  const launch = () =>
    startAgents(members, { natsUrl, apiUrl: api.apiUrl, logVkey, isApart }, chores, runtime);
  // The agents start before the coordinators are ready, to be up for the first rounds, unless one must be enrolled first.
  const early = isEnding ? null : await launch();
  const coordinators = await step(replicas.length === 1 ? 'coordinator' : 'coordinators', () =>
    coordinatorsStep(replicas, chores, runtime),
  );
  if (isEnding) await chores.enrolOwnAgent(api);
  const agents = early ?? (await launch());
  await published.publish({ ...describe(runtime), ...api, coordinators, natsUrl, demo });
  await step('agents', async () => {
    const outcome = await agentsStep(api, members, chores, runtime);
    // The demo's agents must be alive to cosign their removal, but only the others are reported.
    return isEnding
      ? agentsStep(
          api,
          members.filter((one) => !isDemoAgent(one)),
          chores,
          runtime,
        )
      : outcome;
  });
  await step('monitors', async () => done(await chores.applyMonitors(api, demo)));
  const leaving = {
    agents: all.filter(isDemoAgent),
    shop: shop?.description ?? null,
    parts: [shop?.part, ...members.map((one, at) => (isDemoAgent(one) ? agents[at] : undefined))],
  };
  const hasEnded = isEnding && (await endDemo(leaving, api, chores, runtime));
  // The verdicts so far are those of the regions that have just been removed.
  if (!hasEnded) await step('first verdict', async () => done(await chores.firstVerdict(api)));
  const coordinatorUrls = coordinators.map(({ url }) => url);
  const network = await chores.describeNetwork(api);
  return {
    apiUrl: api.apiUrl,
    coordinatorUrls,
    http,
    demo,
    isDemo: isDemo && !hasEnded,
    ...network,
  };
}

/** Returns whether this start ends the demo. */
async function prepareDemoEnd({ agents }: StartOptions, { paths }: Runtime): Promise<boolean> {
  const end = await readDemoEnd(paths);
  const isDue = hasDemoAgents(paths) && (end !== null || agents === 'own');
  if (isDue && end?.state !== 'ending') await requestDemoEnd(paths);
  return isDue || end?.state === 'ending';
}

function done(summary: string): Outcome<void> {
  return { value: undefined, summary };
}

export async function openDataFolder(runtime: Runtime): Promise<Outcome<void>> {
  const { paths, cleanup, note } = runtime;
  await ensurePrivateFolder(paths.root);
  const unlock = await lockFolder(paths);
  cleanup.add({ name: null, stop: unlock });
  await makeKeysPrivate(paths, note);
  await requireStartable(paths);
  await stopOrphans(paths.recordsFolder, note);
  await ensurePrivateFolder(paths.keysFolder);
  await hideFromGit(paths.root);
  await ensurePrivateFolder(paths.logsFolder);
  return done(paths.root);
}

async function openKeys({ agents }: StartOptions, chores: Chores, { paths, settings }: Runtime) {
  const keys = await chores.openKeys();
  const all = await chores.ensureMembers(paths, agents);
  const summary = keys.isNew
    ? `made a root key (keys/root.key, keep it safe); outsiders pin root.json`
    : `loaded for the network "${settings.network}"`;
  return { value: { ...keys, all }, summary };
}

/** Returns the members that are not revoked: the broker would refuse the others. */
async function openKeyRing(
  members: readonly Member[],
  isEnding: boolean,
  chores: Chores,
  runtime: Runtime,
): Promise<Outcome<Member[]>> {
  const { paths } = runtime;
  const { version, isNew, isPinned, enrolled: value } = await chores.openKeyRing(members, isEnding);
  if (isPinned)
    runtime.note(
      `most agents have new keys, so ${paths.rootFile} has changed: give it to your readers`,
    );
  const what = isNew ? 'signed by the root' : 'as before';
  return {
    value,
    summary: `version ${version}, ${what}: one report key, ${plural(value.length, 'agent')}`,
  };
}

async function demoTargetStep(
  hasShop: boolean,
  isEnding: boolean,
  runtime: Runtime,
): Promise<Outcome<{ description: DemoDescription; part: Supervised } | null>> {
  if (!hasShop) return { value: null, summary: 'not needed' };
  const part = await startDemoTarget(runtime);
  const description = await waitForDemoTarget(runtime);
  return {
    value: { description, part },
    summary: isEnding ? 'runs until the demo has ended' : description.url,
  };
}

async function coordinatorsStep(
  replicas: readonly Replica[],
  chores: Chores,
  { note }: Runtime,
): Promise<Outcome<{ name: string; url: string }[]>> {
  await Promise.all(replicas.map((replica) => waitUntilReady(replica, chores, note)));
  const ready = replicas.map(({ name, http }) => ({ name, url: urlOf(http) }));
  return { value: ready, summary: `ready on ${ready.map(({ url }) => url).join(', ')}` };
}

async function agentsStep(
  api: ApiAddress,
  members: readonly Member[],
  chores: Chores,
  { settings }: Runtime,
): Promise<Outcome<void>> {
  const alive = await chores.waitForAgents(
    api,
    members.map(({ agent }) => agent),
  );
  const names = members.map(({ region }) => region).join(', ');
  const [first] = members;
  const targets = first === undefined ? '' : allowedTargets(first, settings);
  return done(
    `${alive} of ${regions(members.length)} alive (${names}), all on this machine; ` +
      `they may probe ${targets || 'public addresses only'}`,
  );
}

export function describe({ settings }: Runtime) {
  const { version, network } = settings;
  return { version, network, startedAt: new Date().toISOString() };
}

/** Waits for both even if one fails, so that the other's server is registered for cleanup. */
async function bothOf<A, B>(a: Promise<A>, b: Promise<B>): Promise<[A, B]> {
  await Promise.allSettled([a, b]);
  return [await a, await b];
}
