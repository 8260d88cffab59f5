export { startAgent, type AgentOptions, type RunningAgent } from './agent.ts';
export {
  AGENT_SETTINGS,
  readConfig,
  type AgentConfig,
  type CanaryTarget,
  type Environment,
} from './config.ts';
export {
  joinNetwork,
  nameOfMachine,
  resumeMembership,
  type JoinOptions,
} from './membership/join.ts';
export { withSeed } from './membership/token.ts';
export { writeCredential } from './membership/credential.ts';
export { writeJoined } from './joined.ts';
export { OwnClock } from './vitals/own-clock.ts';
export { ensureIdentity, type AgentIdentity } from './identity.ts';
export { MEMORY_FILE } from './witness/memory.ts';
export { hasOutlived, markRestored } from './witness/restored.ts';
export {
  startStandaloneWitness,
  type StandaloneOptions,
  type StandaloneWitness,
} from './witness/standalone.ts';
export { DENY_LIST_FORMATS, openDenyList, type DenyListFormat } from './ban-helper/deny-list.ts';
export { openNftables } from './ban-helper/nftables.ts';
export { BAN_HELPER_SOCKET } from './ban-helper/protocol.ts';
export { startBanHelper } from './ban-helper/server.ts';
export { tryLog, tryTrafficFile, type LogTrial } from './traffic/trial.ts';
