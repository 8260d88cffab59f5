export { compress, decompress } from './compression.ts';
export {
  connectBus,
  reachBroker,
  type Bus,
  type BusOptions,
  type BusStatus,
  type Delivery,
} from './reconnecting-connection.ts';
export {
  CONNECTION_LIST_SUBJECT,
  connectionLister,
  type BrokerConnection,
} from './connection-list.ts';
export { openBrokerLine, type Upgrade } from './gateway.ts';
export { LEAF_REVOCATIONS, Revoker } from './revoker.ts';
export { createNkeySeed, publicNkey, signWithNkey, verifyWithNkey } from './nkeys.ts';
export {
  accountOf,
  brokerTrustOf,
  createBrokerSeeds,
  credentialFile,
  holderOf,
  isRenewal,
  issueCredential,
  readCredential,
  type BrokerSeeds,
  type BrokerTrust,
  type BrokerUser,
  type CredentialClaims,
} from './operator.ts';
export {
  onBatch,
  onBeat,
  onCapture,
  offerJob,
  onDirectJob,
  onJob,
  onReceipt,
  onSeen,
  onSeenCopy,
  onStandingJobs,
  onTraffic,
  onTailAnswer,
  onUpgradeRequest,
  onWitnessReply,
  onWitnessRequest,
  requestBeat,
  requestCapture,
  requestTraffic,
  sendBatch,
  sendJob,
  sendReceipt,
  sendSeen,
  sendShortJobs,
  sendStandingJobs,
  sendTailRequest,
  sendUpgradeRequest,
  sendWitnessReply,
  sendWitnessRequest,
  type OnMalformed,
} from './messages.ts';
export { ServerSearch } from './server-search.ts';
export { machineId } from './machine.ts';
