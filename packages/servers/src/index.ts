export type { Log, RunningServer, ServerExit } from './running-server.ts';
export { spawnDaemon } from './daemon.ts';
export { LogFile } from './log-file.ts';
export { findExposedNatsServer, findNatsServer, type NatsBinary } from './nats/find.ts';
export { updateNatsServer } from './nats/update.ts';
export { PINNED_NATS_SERVER } from './nats/releases.ts';
export { isSupportedNats } from '@trustmonitor/protocol';
export type { SearchContext } from './nats/source.ts';
export {
  renderNatsConfig,
  renderTrust,
  type NatsConfig,
  type NatsTrust,
  type NatsUser,
} from './nats/config.ts';
export { startNatsServer, type RunningNats, type StartNatsOptions } from './nats/start.ts';
export { linkLibraries } from './postgres/binaries.ts';
export { updatePostgres } from './postgres/from-debian.ts';
export {
  hasPostgresData,
  localPostgresUrl,
  runningPostgresUrl,
  startPostgres,
  stopOrphanedPostgres,
  type Durability,
  type RunningPostgres,
  type StartPostgresOptions,
} from './postgres/start.ts';
export {
  hasKeyIdentifiers,
  identityOf,
  makeAuthority,
  makeCertificate,
  reissueAuthority,
  type CertificateOptions,
  type Identity,
} from './certificates.ts';
export { sizedSettings } from './postgres/sizing.ts';
