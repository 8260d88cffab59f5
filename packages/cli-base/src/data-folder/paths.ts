/** The layout of a local stack's data folder. */
import { join, resolve } from 'node:path';

export type StackPaths = Readonly<ReturnType<typeof pathsOf>>;

export function pathsOf(dataDirectory: string) {
  const root = resolve(dataDirectory);
  const at = (...names: string[]) => join(root, ...names);
  return {
    root,
    /** Describes the running stack; deleted when it stops. */
    stackFile: at('stack.json'),
    lockFile: at('stack.lock'),
    adminTokenFile: at('admin.token'),
    /** Encrypts monitors' secrets. */
    secretKeyFile: at('secret.key'),
    /** The public file that verifiers pin. */
    rootFile: at('root.json'),
    keysFolder: at('keys'),
    rootKeyFile: at('keys', 'root.key'),
    /** Contains the path at which `server install` left the root key. */
    rootKeyNoteFile: at('root-key.path'),
    reportKeyFile: at('keys', 'coordinator-report.key'),
    logKeyFile: at('keys', 'log.key'),
    /** The coordinator's vote key, for heartbeat monitors. */
    pushKeyFile: at('keys', 'push.key'),
    enrolmentKeyFile: at('keys', 'enrolment.key'),
    coordinatorSeedFile: at('keys', 'coordinator.nk'),
    natsOperatorSeedFile: at('keys', 'nats-operator.nk'),
    natsAccountSeedFile: at('keys', 'nats-account.nk'),
    natsSystemSeedFile: at('keys', 'nats-system.nk'),
    /** All versions of the key ring, oldest first; public. */
    keyringFile: at('keyring.json'),
    natsFolder: at('nats'),
    /** The configuration that an external NATS server must include. */
    natsTrustFile: at('nats-trust.conf'),
    postgresFolder: at('postgres'),
    /** See `database-state.ts`. */
    databaseStateFile: at('database.state'),
    /** The channels with their encrypted secrets, to notify them while no coordinator runs. */
    channelsFile: at('channels.json'),
    backupsFolder: at('backups'),
    /** Encrypts backups. */
    backupKeyFile: at('backup.key'),
    /** Written after each daily backup. */
    backupStampFile: at('backup.stamp'),
    backupMembersFile: at('backup.members'),
    agentsFolder: at('agents'),
    demoFolder: at('demo'),
    /** See `demo-end.ts`. */
    demoEndFile: at('demo-end.json'),
    logsFolder: at('logs'),
    /** Pid records, used to find orphans after a crash. */
    recordsFolder: at('run'),
  };
}
