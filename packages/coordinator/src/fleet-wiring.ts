/** Composes what the coordinator knows of its agents, and the voters that are no agents. */
import { LastResortAssigner } from './notifying/self-monitoring/last-resort.ts';
import { reportMissingPing } from './alerting/warnings/missing-ping.ts';
import type { Common } from './common.ts';
import type { CoordinatorConfig } from './config.ts';
import type { KeepaliveDeps } from './core/agents/keepalives.ts';
import { Revocations } from './core/agents/revocations.ts';
import { AgentRoster } from './core/agents/roster.ts';
import { StatusWriter } from './core/agents/status-writer.ts';
import { ClockSkewDetector, type Run } from './fleet/clocks/index.ts';
import { DrainPoller } from './fleet/drains/poller.ts';
import { NewWitnesses } from './fleet/enrolment/new-witnesses.ts';
import { PingAvailability } from './fleet/heartbeats/ping-availability.ts';
import { PushVoter, type PushVoterDeps } from './fleet/heartbeats/voter.ts';
import { BorrowedPlaces } from './fleet/second-opinions/index.ts';
import { launch } from './foundations.ts';
import { recoverRings } from './history/evidence/gap/recover-rings.ts';
import { selectAgentStatuses } from './platform/store/agents.ts';
import { Repeaters } from './fleet/repeats/repeaters.ts';

export interface Fleet {
  readonly drains: DrainPoller;
  readonly roster: AgentRoster;
  readonly clocks: ClockSkewDetector;
  readonly lastResort: LastResortAssigner;
  readonly repeaters: Repeaters;
  /** For `answerKeepalives`, which must wait until the loop exists. */
  readonly keepalives: Omit<KeepaliveDeps, 'onMissingChecks' | 'onOverdue' | 'onUnrecordedVotes'>;
}

export async function openFleet(
  common: Common,
  { formerHosts = [], natsAdvertise: natsUrl }: CoordinatorConfig,
  { time, restart, closing }: Run,
): Promise<Fleet> {
  const { database, bus, me, keyRings, credentials, connectionCounts, enrolment } = common;
  const { secretBox, apiUrl, calm, clock, log } = common;
  const drains = await launch(new DrainPoller({ database, calm, clock, log }), closing);
  await drains.look();
  const clocks = new ClockSkewDetector({
    database,
    keyRings,
    me,
    credentials,
    time,
    restart,
    calm,
    log,
  });
  const revocations = new Revocations({ database, keyRings, clock, log });
  const writer = await launch(new StatusWriter({ database, calm, log }), closing);
  const known = await selectAgentStatuses(database);
  const roster = new AgentRoster(known, { keyRings, revocations, connectionCounts, writer, clock });
  const witnesses = new NewWitnesses({
    keyRings,
    enrolment,
    roster,
    recoverRings: (agent) =>
      recoverRings(agent, { database, bus, keyRings, secretBox, clock, log }),
    log,
  });
  const lastResort = new LastResortAssigner({ ...common, roster });
  const repeaters = new Repeaters(clock);
  await launch(clocks, closing);
  await launch(lastResort, closing);
  const keepalives: Fleet['keepalives'] = {
    bus,
    me,
    roster,
    repeaters,
    revocations,
    keyRings,
    credentials,
    drains,
    move: formerHosts.length === 0 ? null : { from: [...formerHosts], natsUrl, apiUrl },
    onKeepalive: (keepalive, nowMs) => {
      clocks.observe(keepalive, nowMs);
      witnesses.noteConnected(keepalive.agent);
    },
    onStranger: (keepalive) => witnesses.noteStranger(keepalive),
    lastResortOrders: (agent, report) => lastResort.answer(agent, report),
    clock,
    log,
  };
  return { drains, roster, clocks, lastResort, repeaters, keepalives };
}

/** Votes that do not come over the broker: the coordinator's own on heartbeats, and borrowed ones. */
export async function openVoters(
  { pool, keyRings, pushSigner: signer, secretBox, network, me, apiUrl, clock, log }: Common,
  { borrowed: settings }: CoordinatorConfig,
  closing: AsyncDisposableStack,
  offer: PushVoterDeps['offer'],
): Promise<{
  push: PushVoter | null;
  listening: PingAvailability | null;
  borrowed: BorrowedPlaces;
}> {
  const database = pool.inLane('deciding');
  let push: PushVoter | null = null;
  let listening: PingAvailability | null = null;
  if (signer !== null) {
    // Every coordinator accepts pings, so each records its own availability.
    listening = new PingAvailability({ database, me: me.id, clock, log });
    const onExcused: PushVoterDeps['onExcused'] = (monitor, reason) =>
      reportMissingPing(pool.inLane('notifying'), { monitor, reason, atMs: clock() }, apiUrl);
    push = new PushVoter({ database, listening, signer, network, offer, onExcused, clock, log });
  }
  const sender = { network, coordinator: me.id };
  const borrowed = new BorrowedPlaces({
    database,
    keyRings,
    secretBox,
    settings,
    sender,
    offer,
    clock,
    log,
  });
  return { push, listening, borrowed: await launch(borrowed, closing) };
}
