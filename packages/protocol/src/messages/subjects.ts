/** All NATS subjects are built here. */
import { SHARD_COUNT } from '../monitors/shards.ts';

const ROOT = 'tm.v1';

/** Jobs for one region; agents of the region share them in one queue group. */
export const jobSubject = (region: string): string => `${ROOT}.job.${region}`;

/** The queue group that spreads a region's jobs over its agents. */
export const jobQueue = (region: string): string => `agents.${region}`;

/** Result batches of one agent for one shard. The agent's name is in the subject so that the
 * broker's allow-list, not the message, says who may publish it. */
export const resultSubject = (shard: number, agent: string): string =>
  `${ROOT}.result.${shard}.${agent}`;

/** All results of one shard, or of all shards. */
export const resultsOfShard = (shard: number | '*'): string => `${ROOT}.result.${shard}.*`;

/** All result subjects of one agent. */
export const resultsOfAgent = (agent: string): string => `${ROOT}.result.*.${agent}`;

/**
 * Traffic reports, acknowledged once stored. The subject falls under the agent's result permission, so older brokers
 * and credentials allow it.
 */
export const trafficSubject = (agent: string): string => `${ROOT}.result.traffic.${agent}`;

export const allTraffic = `${ROOT}.result.traffic.*`;

/** What browsers saw of failures. Under the result permission, like traffic reports. */
export const captureSubject = (agent: string): string => `${ROOT}.result.capture.${agent}`;

export const allCaptures = `${ROOT}.result.capture.*`;

/** Keepalives: a request from the agent, answered with the coordinator's time. */
export const beatSubject = (region: string, agent: string): string =>
  `${ROOT}.beat.${region}.${agent}`;

export const allBeats = `${ROOT}.beat.*.*`;

/** Checkpoints for one agent to cosign, as a witness. */
export const witnessSubject = (agent: string): string => `${ROOT}.witness.${agent}`;

/** An agent's answers as a witness. */
export const cosignSubject = (agent: string): string => `${ROOT}.cosign.${agent}`;

export const allCosignatures = `${ROOT}.cosign.*`;

/** Cosigned checkpoints, for all agents. */
export const seenSubject = `${ROOT}.seen`;

/** Receipts and replies come to an inbox that only this client may read. */
export const inboxPrefix = (client: string): string => `_INBOX.${client}`;

/** Everything that arrives in one client's inbox. */
export const inboxOf = (client: string): string => `${inboxPrefix(client)}.>`;

/** Pings that one coordinator cannot store, for the others. An empty request asks only whether one could. */
export const passedPingSubject = `${inboxPrefix('coordinator')}.pings`;

/** A copy of `seenSubject`, to which coordinators may not subscribe. */
export const seenCopySubject = `${inboxPrefix('coordinator')}.seen`;

/** Jobs for one agent, which no other can read. */
export const directJobSubject = (agent: string): string => `${inboxPrefix(agent)}.job`;

export const standingJobsSubject = (agent: string): string => `${inboxPrefix(agent)}.standing`;
export const upgradeSubject = (agent: string): string => `${inboxPrefix(agent)}.upgrade`;

export const receiptSubject = (agent: string): string => `${inboxPrefix(agent)}.receipt`;

/** What coordinators tell each other. They share an inbox, so older brokers and credentials allow it. */
export const peerSubject = `${inboxPrefix('coordinator')}.peers`;

/** Where they repeat the notifications of their commits, which a connection pooler does not pass on. */
export const signalSubject = `${inboxPrefix('coordinator')}.signals`;

/** Where they ask each other for checks of dependencies. */
export const dependencySubject = `${inboxPrefix('coordinator')}.dependencies`;

/** A client's allow-lists on the broker. */
export interface Permissions {
  readonly publish: readonly string[];
  readonly subscribe: readonly string[];
}

export function agentPermissions(agent: string, region: string): Permissions {
  return {
    publish: [resultsOfAgent(agent), beatSubject(region, agent), cosignSubject(agent)],
    subscribe: [jobSubject(region), witnessSubject(agent), seenSubject, inboxOf(agent)],
  };
}

/**
 * The permissions of a leaf server (deploy/nats/leaf.conf) for these agents. Agents also authenticate to the leaf;
 * this limits a stolen leaf credential.
 *
 * A server propagates wildcard interest to a leaf only through the literal subjects that it may publish, so results
 * are listed per shard. nats-server 2.9 checks a queue subscription as if subject and queue were one subject with an
 * extra token.
 */
export function leafPermissions(
  region: string,
  agents: readonly string[],
  shardCount = SHARD_COUNT,
): Permissions {
  const shards = Array.from({ length: shardCount }, (_, shard) => shard);
  return {
    publish: agents.flatMap((agent) => [
      ...shards.map((shard) => resultSubject(shard, agent)),
      trafficSubject(agent),
      captureSubject(agent),
      beatSubject(region, agent),
      cosignSubject(agent),
    ]),
    subscribe: [
      jobSubject(region),
      `${jobSubject('*')}.${region}`,
      seenSubject,
      ...agents.flatMap((agent) => [witnessSubject(agent), inboxOf(agent)]),
    ],
  };
}

export function coordinatorPermissions(client: string): Permissions {
  return {
    publish: [jobSubject('*'), witnessSubject('*'), seenSubject, '_INBOX.*.>'],
    subscribe: [resultsOfShard('*'), allBeats, allCosignatures, inboxOf(client)],
  };
}
