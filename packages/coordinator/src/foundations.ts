/** The prerequisites of everything else: schema, keys, broker connection and identity. */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import {
  CONNECTION_LIST_SUBJECT,
  Revoker,
  connectBus,
  issueCredential,
  publicNkey,
  type Bus,
} from '@trustmonitor/bus';
import type { Signer } from '@trustmonitor/evidence';
import { loadSigner } from '@trustmonitor/evidence/node';
import { coordinatorPermissions } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { ensureAdminToken } from './api/http/access/auth.ts';
import { selectAnchors, type NetworkTime, type Run } from './fleet/clocks/index.ts';
import type { Clock } from './platform/runtime/clock.ts';
import type { CoordinatorConfig } from './config.ts';
import { BrokerAccess } from './fleet/broker/access.ts';
import { Credentials } from './core/agents/credentials.ts';
import { Enrolment } from './fleet/enrolment/enrolment.ts';
import { requireFreePort } from './api/listen.ts';
import { BrokerLink } from './platform/leases/broker-link.ts';
import { SignalRelay } from './platform/leases/signal-relay.ts';
import type { DatabaseAddress, LastHost } from './platform/store/connector.ts';
import { DatabaseSockets } from './platform/store/sockets.ts';
import { Expiries, type ExpiriesDeps } from './notifying/self-monitoring/expiry/expiries.ts';
import { KeyRingPoller } from './core/keys/keyring-poller.ts';
import { loadKeyRings, type KeyRings } from './core/keys/keyrings.ts';
import { ReportKey } from './core/keys/report-key.ts';
import { openTransparency, type Transparency } from './history/evidence/log/transparency.ts';
import { dismissUnlisted } from './manage/sign-in/oidc/people.ts';
import { PingAddresses } from './fleet/heartbeats/addresses.ts';
import { openPushKey } from './fleet/heartbeats/key.ts';
import { openSecretBox, type SecretBox } from './platform/runtime/secret-box.ts';
import {
  openDatabase,
  type Database,
  type DatabaseOptions,
  type Pool,
} from './platform/store/database.ts';
import type { Registration } from './platform/leases/coordinators-table.ts';
import type { Lane } from './platform/store/lanes.ts';
import { onNetworkTime } from './platform/store/network-time.ts';
import { ensurePartitions } from './platform/store/partitions.ts';
import { RewindGuard, selectWalTimeline } from './platform/store/rewind-guard.ts';
import { migrate } from './platform/store/migrate.ts';
import type { LeaderTask } from './platform/leases/leader-tasks.ts';
import { refuseOlderCoordinators, waitForOlderCoordinators } from './platform/store/upgrade.ts';
import { shareWhileCalm } from './platform/store/ask-together.ts';
import { Calm, type CalmDeps } from './platform/runtime/calm.ts';

/**
 * The coordinator's name at the broker, which owns its inbox. Coordinators can share it and the
 * key, because each receives replies on a random subject.
 */
const CLIENT = 'coordinator';
/** Shorter than a lease, so that a hanging statement is retried in time. */
const LEASE_TIMEOUT_MS = 4_000;
/** Indexing a year of data takes far longer than a normal statement. */
const MIGRATION_TIMEOUT_MS = 600_000;

export interface Foundations extends CalmDeps {
  /** For background work. Whatever leads to a page, and the API, take other lanes of `pool`. */
  readonly database: Database;
  readonly pool: Pick<Pool, 'inLane' | 'countWaiting' | 'findCongestion' | 'findConnectionFault'>;
  /** Keeps both `pool` and `leaseDatabase` from a database that has gone back. */
  readonly guard: RewindGuard;
  /** For further connections to the same server. */
  readonly address: DatabaseAddress;
  readonly sockets: DatabaseSockets;
  readonly signals: SignalRelay;
  readonly keyRings: KeyRings;
  /** The key that records are signed with. */
  readonly reportKey: ReportKey;
  /** The transparency log of the network; null while its key ring names none. */
  readonly transparency: Transparency | null;
  /** The vote key for heartbeat monitors; null if they are disabled. */
  readonly pushSigner: Signer | null;
  readonly secretBox: SecretBox;
  /** Ping URLs of heartbeat monitors. */
  readonly pings: PingAddresses;
  readonly enrolment: Enrolment;
  /** Issues agents' broker credentials; null if the broker has a static user list. */
  readonly credentials: Credentials | null;
  /** Each agent's connections at the broker; empty if that has a static user list. */
  readonly connectionCounts: ReadonlyMap<string, number>;
  /** Certificates and keys that expire. */
  readonly expiries: Expiries;
  readonly bus: Bus;
  /** The health of the broker connection. */
  readonly brokerLink: BrokerLink;
  /** Reserved for leases: a renewal must not wait for decisions. */
  readonly leaseDatabase: Database;
  /** This coordinator's identity. */
  readonly me: Registration;
}

/** Starts a component, and registers it to be stopped at shutdown. */
export async function launch<T extends LeaderTask>(
  component: T,
  closing: AsyncDisposableStack,
): Promise<T> {
  await component.start();
  closing.defer(() => component.stop());
  return component;
}

export async function openFoundations(
  config: CoordinatorConfig,
  run: Run,
  lastHost: LastHost,
  log: Logger,
  statementTimeoutMs?: number,
): Promise<Foundations> {
  const { time, closing } = run;
  const { clock } = time;
  const me = registrationOf(config);
  const storage = await openStorage(config, run, { me, lastHost, statementTimeoutMs }, log);
  const { database, calm } = storage;
  await ensurePartitions(database, clock());

  const keyRings = await loadKeyRings(database, config, config.network);
  const pushSigner = openPushKey(keyRings.ring, config.pushKeyFile);
  if (pushSigner === null) keyRings.withoutPush();
  const reportKey = new ReportKey(config.reportKeyFile, keyRings, clock, time);
  reportKey.refresh();
  reportKey.requireNamedBy(keyRings.ring);
  const transparency = await openTransparency(database, keyRings, config.logKeyFile);
  const parts = { database, keyRings, reportKey, calm, clock, log };
  await launch(new KeyRingPoller({ ...parts, file: config.keyringFile }), closing);
  const secretBox = await openSecretBox(config.secretKeyFile);
  await ensureAdminToken(database, config.adminTokenFile);
  await dismissUnlisted(database, config.oidc);

  const enrolmentKey =
    config.enrolmentKeyFile === null ? null : loadSigner(config.enrolmentKeyFile);
  const enrolment = new Enrolment({ ...parts, signer: enrolmentKey });
  const { bus, brokerLink } = await openBus(config, log);
  closing.defer(() => bus.close());
  storage.signals.connect(bus);
  const { leaves, ...brokerAccess } = await guardBroker(config, { ...parts, bus }, closing);
  const authoritiesFile = config.authoritiesFile ?? undefined;
  const expiries = new Expiries({ ...parts, leaves, settings: config, authoritiesFile });
  await launch(expiries, closing);

  // Registering evicts an earlier process on this port, and older ones are refused, so both come after everything that can fail.
  if (run.previous === null) await requireFreePort(config.httpHost, config.httpPort);
  await refuseOlderCoordinators(database);
  await waitForOlderCoordinators(database, log);
  const pings = new PingAddresses(secretBox, config.publicUrl);
  return {
    ...storage,
    keyRings,
    reportKey,
    transparency,
    pushSigner,
    secretBox,
    pings,
    enrolment,
    ...brokerAccess,
    expiries,
    bus,
    brokerLink,
    me,
  };
}

async function openStorage(
  { databaseUrl: url, databaseUrlFile: urlFile, confirmedDate }: CoordinatorConfig,
  { time, closing, reload, outdated }: Run,
  own: { me: Registration; lastHost: LastHost; statementTimeoutMs: number | undefined },
  log: Logger,
) {
  const { me, lastHost, statementTimeoutMs } = own;
  const [sockets, calm, signals] = [new DatabaseSockets(), new Calm(), new SignalRelay(me.id)];
  outdated.addEventListener('abort', () => sockets.end('the coordinator is reloading its state'));
  const address = { url, urlFile, lastHost, sockets };
  const timeline = await migrateDatabase(address, confirmedDate, time, log);
  const guard = new RewindGuard(me.id, timeline, reload);
  const shared = { ...address, guard, hasPeers: () => calm.hasPeers, onSignals: signals.send };
  const pool = await openPool({ ...shared, statementTimeoutMs }, time, calm, log);
  const database = pool.inLane('background');
  closing.defer(() => database.close());
  const forLeases = { ...shared, poolSize: 1, statementTimeoutMs: LEASE_TIMEOUT_MS };
  const leaseDatabase = await openDatabase(forLeases);
  closing.defer(() => leaseDatabase.close());
  return { database, pool, leaseDatabase, guard, calm, address, sockets, signals };
}

async function openPool(
  options: DatabaseOptions,
  time: NetworkTime,
  calm: Calm,
  log: Logger,
): Promise<Foundations['pool']> {
  const pool = await openDatabase({
    ...options,
    // The driver attaches its whole client to this error.
    onIdleError: ({ message }) => log.warn({ error: message }, 'database connection lost'),
    onOverload: (lane) =>
      log.warn({ lane }, 'the coordinator is overloaded: work waits for its database connections'),
  });
  const shared = { db: onNetworkTime(pool.inLane('background'), time), calm };
  return {
    inLane: (lane: Lane) => shareWhileCalm(onNetworkTime(pool.inLane(lane), time), shared),
    countWaiting: pool.countWaiting,
    findCongestion: pool.findCongestion,
    findConnectionFault: pool.findConnectionFault,
  };
}

/** Returns the broker's connections, and the issuer of credentials. Does nothing if the broker has a static user list. */
async function guardBroker(
  { natsUrl, natsAccountSeed: account, natsRevocationSeeds: seeds, network }: CoordinatorConfig,
  parts: Pick<Foundations, 'bus' | 'keyRings' | 'database' | 'calm'> & {
    clock: Clock;
    log: Logger;
  },
  closing: AsyncDisposableStack,
): Promise<Pick<ExpiriesDeps, 'leaves'> & Pick<Foundations, 'credentials' | 'connectionCounts'>> {
  if (account === null)
    return { leaves: new Map(), connectionCounts: new Map(), credentials: null };
  const revoker = seeds ? new Revoker(natsUrl, { ...seeds, account }, network) : null;
  const access = await launch(new BrokerAccess({ ...parts, client: CLIENT, revoker }), closing);
  const credentials = new Credentials({ ...parts, accountSeed: account, broker: access });
  const { leaves, counts } = access.connections;
  return { leaves, connectionCounts: counts, credentials };
}

/** Uses a separate connection with a separate timeout. Then sets the clock by what is stored, and returns the server's timeline. */
async function migrateDatabase(
  address: DatabaseAddress,
  confirmedDate: CoordinatorConfig['confirmedDate'],
  time: NetworkTime,
  log: Logger,
): Promise<string | null> {
  const statementTimeoutMs = MIGRATION_TIMEOUT_MS;
  const database = await openDatabase({ ...address, poolSize: 1, statementTimeoutMs });
  try {
    const applied = await migrate(database);
    if (applied.length > 0) log.info({ applied }, 'database migrated');
    time.resume(await selectAnchors(database), confirmedDate);
    return await selectWalTimeline(database);
  } finally {
    await database.close();
  }
}

async function openBus(
  config: CoordinatorConfig,
  log: Logger,
): Promise<Pick<Foundations, 'bus' | 'brokerLink'>> {
  const credential = await ownCredential(config);
  const brokerLink = new BrokerLink(true, performance.now());
  const bus = await connectBus({
    url: config.natsUrl,
    client: CLIENT,
    seed: config.natsSeed,
    credential: () => credential,
    onRefused: (reason) => log.warn({ reason }, `the broker cannot be used: ${reason}`),
    onStatus: (status) => {
      if (status.type !== 'error') brokerLink.note(status.type === 'connected', performance.now());
      log.info(status, 'broker');
    },
  });
  return { bus, brokerLink };
}

/**
 * Issues the coordinator's credential from the account seed; null if the broker has a static user
 * list.
 */
async function ownCredential({
  natsSeed,
  natsAccountSeed,
}: CoordinatorConfig): Promise<string | null> {
  if (natsAccountSeed === null || natsSeed === null) return null;
  const { publish, subscribe } = coordinatorPermissions(CLIENT);
  return issueCredential(natsAccountSeed, {
    nkey: publicNkey(natsSeed),
    name: CLIENT,
    publish: [...publish, CONNECTION_LIST_SUBJECT],
    subscribe,
    expiresAtMs: null,
  });
}

/** Named by its address, which is unique while this process lives. */
function registrationOf({ httpPort }: CoordinatorConfig): Registration {
  const id = randomUUID();
  return { id, name: httpPort === 0 ? id : `${hostname()}:${httpPort}` };
}
