/** Derives findings from the API's system status. Pure. */
import { EXPIRY_WARNING_DAYS, RENEW_ADVICE } from '../api/enrolment.ts';
import type { AgentResource } from '../api/network.ts';
import type { SystemResource } from '../api/system.ts';
import { DAY_MS, formatDuration } from '../values/duration.ts';
import { megabytes, plural } from '../values/amounts.ts';
import { credentialFindings } from './credentials.ts';
import { fail, ok, warn, type Finding } from './finding.ts';
import { lastResortFindings, votingGroupFindings } from './survival.ts';

export interface NetworkSnapshot {
  readonly system: SystemResource;
  /** Null if they cannot be read. */
  readonly agents: readonly AgentResource[] | null;
}

/** Beyond this skew, timestamps in logs and records no longer show the order of events. */
export const CLOCK_WARN_MS = 2_000;
/** Half of the 120 s after which a verifier rejects an agent's votes. */
const CLOCK_FAIL_MS = 60_000;
const SLOW_BROKER_MS = 250;
const LATE_ROUNDS_MS = 5_000;
const STUCK_ROUNDS_MS = 30_000;
const EXPIRY_WARN_MS = EXPIRY_WARNING_DAYS[0] * DAY_MS;
const SPOOL_WARN_BATCHES = 100;
const OUTBOX_WARN_S = 60;
const OUTBOX_FAIL_S = 600;
/** Checkpoints are cosigned within seconds while enough witnesses are alive. */
const UNWITNESSED_WARN_S = 60;
const UNWITNESSED_FAIL_S = 600;

export function examineNetwork(seen: NetworkSnapshot): Finding[] {
  return [
    databaseFinding(seen.system),
    brokerFinding(seen.system),
    coordinatorFinding(seen.system),
    ...agentFindings(seen),
    ...votingGroupFindings(seen.agents ?? []),
    ...lastResortFindings(seen.system),
    keyRingFinding(seen),
    ...delegationFindings(seen),
    ...reportKeyFindings(seen),
    ...certificateFindings(seen.system),
    ...credentialFindings(seen.system),
    logFinding(seen.system),
    ...ruleFindings(seen.system),
    ...strictFindings(seen.system),
    outboxFinding(seen.system),
  ];
}

/** Whether this coordinator's own link to the agents is at fault. Every agent then looks lost. */
export function isCutOff({ broker, health }: SystemResource): boolean {
  return !broker.connected || health.checks.some((one) => one.name === 'broker' && !one.ok);
}

function databaseFinding({ health, stored }: SystemResource): Finding {
  const check = health.checks.find(({ name }) => name === 'database');
  if (stored === null || check?.ok === false) {
    return fail(
      'database',
      check?.detail ?? 'it does not answer',
      'start or restart PostgreSQL, free space on its disk, or fix DATABASE_URL; meanwhile outages are notified, but checks are not stored',
    );
  }
  const { version, bytes, skewMs } = stored.database;
  const seen = `PostgreSQL ${version}, ${megabytes(bytes)}, its clock ${apart(skewMs)} the network's time`;
  return Math.abs(skewMs) <= CLOCK_WARN_MS
    ? ok('database', seen)
    : warn('database', seen, 'sync its machine with NTP');
}

function brokerFinding({ broker: { connected, rttMs }, health, stored }: SystemResource): Finding {
  const advice = 'start the NATS server, or fix TM_NATS_URL; agents keep their results meanwhile';
  if (!connected) return fail('broker', 'the coordinator is not connected', advice);
  if (rttMs === null) return fail('broker', 'connected, and it does not answer', advice);
  const routes = 'check that broker, its routes to the rest of the cluster, and the network to it';
  const own = health.checks.find(({ name }) => name === 'broker');
  if (own?.detail.startsWith('connected to') === true)
    return (own.ok ? warn : fail)('broker', own.detail, routes);
  const cutOff = (stored?.replicas ?? [])
    .filter((one) => !one.connected)
    .map(({ name, broker }) =>
      broker === null
        ? `${name} reaches no broker`
        : `${name} hears no quorum of regions over ${broker}`,
    );
  if (cutOff.length > 0) return fail('broker', `the coordinator ${cutOff.join('; ')}`, routes);
  const seen = `connected, ${rttMs}ms round trip`;
  return rttMs <= SLOW_BROKER_MS
    ? ok('broker', seen)
    : warn('broker', seen, 'check the load of the NATS server, and the network to it');
}

function coordinatorFinding({ health, coordinator, stored }: SystemResource): Finding {
  const name = 'deciding';
  const lease = health.checks.find((check) => check.name === 'lease');
  if (lease?.ok === false) {
    return fail(name, lease.detail, 'see the database: leases are renewed there every few seconds');
  }
  const count = stored === null ? '' : `, ${plural(stored.coordinators, 'coordinator')} alive`;
  const seen = `${lease?.detail ?? 'alive'}${count}`;
  const late = `${seen}; rounds are ${formatDuration(coordinator.lagMs)} late`;
  const advice = 'check the load of the coordinator and of PostgreSQL, or add a coordinator';
  if (coordinator.lagMs > STUCK_ROUNDS_MS) return fail(name, late, advice);
  return coordinator.lagMs > LATE_ROUNDS_MS ? warn(name, late, advice) : ok(name, seen);
}

/** One finding per problem, or a single one if all agents are healthy. */
function agentFindings({ agents, system }: NetworkSnapshot): Finding[] {
  if (agents === null) return [];
  if (agents.length === 0) {
    return [
      fail('agents', 'none is enrolled', 'add one: `trustmonitor agents add --region REGION`'),
    ];
  }
  if (isCutOff(system)) {
    const why = system.broker.connected ? 'cut off from them' : 'unreachable';
    return [warn('agents', `unknown while the broker is ${why}`, 'fix the broker first')];
  }
  const problems = agents.flatMap((agent) => [
    ...drainFindings(agent),
    // A drained agent may be offline.
    ...(isDrained(agent) && agent.state !== 'alive' ? [] : problemsOf(agent, agents, system)),
  ]);
  const alive = agents.filter(({ state }) => state === 'alive').length;
  const regions = new Set(agents.map(({ region }) => region)).size;
  const seen = `${alive} of ${agents.length} alive, in ${plural(regions, 'region')}`;
  return problems.length === 0 ? [ok('agents', seen)] : problems;
}

const isDrained = ({ drain, regionDrained }: AgentResource): boolean =>
  drain !== null || regionDrained;

/** Drains are easily forgotten after maintenance. */
function drainFindings({ agent, region, drain, regionDrained }: AgentResource): Finding[] {
  const findings: Finding[] = [];
  const name = `agent ${agent}`;
  if (regionDrained) {
    const advice = `when the work is done: \`trustmonitor regions undrain ${region}\``;
    findings.push(warn(name, `its region ${region} is drained and has no vote`, advice));
  }
  if (drain !== null) {
    const reason = drain.reason === '' ? '' : `: ${drain.reason}`;
    const advice = `when the work is done: \`trustmonitor agents undrain ${agent}\``;
    findings.push(warn(name, `drained by ${drain.by} since ${drain.since}${reason}`, advice));
  }
  return findings;
}

function problemsOf(
  agent: AgentResource,
  all: readonly AgentResource[],
  { coordinator }: SystemResource,
): Finding[] {
  const name = `agent ${agent.agent}`;
  if (agent.state !== 'alive') return [silentFinding(agent, all)];
  const findings: Finding[] = [];
  const skewMs = agent.skewMs ?? 0;
  if (Math.abs(skewMs) > CLOCK_WARN_MS) {
    const seen = `its clock is ${apart(skewMs)} the network's time`;
    const advice = 'sync it with NTP: an agent that boots over 120 s off has no vote';
    findings.push((Math.abs(skewMs) > CLOCK_FAIL_MS ? fail : warn)(name, seen, advice));
  }
  if (agent.version !== coordinator.version) {
    const seen = `version ${agent.version ?? '?'}, the coordinator has ${coordinator.version}`;
    findings.push(warn(name, seen, adviseUpgrade(agent)));
  }
  if (agent.quarantined) {
    const seen = `its region ${agent.region} is in quarantine and has no vote`;
    findings.push(warn(name, seen, '`trustmonitor regions` shows the reason and its progress'));
  }
  if (agent.flagged) {
    const on = agent.doubtfulMonitors.join(', ');
    const seen = `votes against the quorum${on === '' ? '' : ` on ${on}`}`;
    findings.push(warn(name, seen, 'compare with `trustmonitor rounds`; revoke it if it lies'));
  }
  if ((agent.spooledBatches ?? 0) > SPOOL_WARN_BATCHES) {
    const seen = `${agent.spooledBatches} batches are waiting for a receipt`;
    findings.push(
      warn(name, seen, 'check that coordinators keep up, and that the broker admits it'),
    );
  }
  return findings;
}

/** A warning if another agent covers the region; otherwise a failure, as it has no vote. */
function silentFinding(agent: AgentResource, all: readonly AgentResource[]): Finding {
  const { region, state, lastSeenAt } = agent;
  const seen = state === 'lost' ? `no keepalive since ${lastSeenAt ?? '?'}` : 'never connected';
  const advice = 'check its log, that it is running, and that it reaches the broker';
  const isLast = all.every(
    (other) => other.region !== region || other.state !== 'alive' || other.drain !== null,
  );
  return isLast
    ? fail(`agent ${agent.agent}`, `${seen}: the region ${region} has no vote`, advice)
    : warn(`agent ${agent.agent}`, `${seen}; other agents cover for it in ${region}`, advice);
}

function keyRingFinding({ system: { keyring, at } }: NetworkSnapshot): Finding {
  const { version, expiresAt, root } = keyring;
  const left = Date.parse(expiresAt) - Date.parse(at);
  const signs = `${root.threshold} of ${plural(root.keys, 'root key')} sign it`;
  const advice = RENEW_ADVICE;
  if (left <= 0) return fail('key ring', `version ${version} expired at ${expiresAt}`, advice);
  const seen = `version ${version}, valid until ${expiresAt.slice(0, 10)}; ${signs}`;
  if (left < EXPIRY_WARN_MS) return warn('key ring', seen, advice);
  return root.keys > 1 && root.threshold === root.keys
    ? warn(
        'key ring',
        seen,
        'losing one root key would lock the key ring: add a root key (`trustmonitor keys`)',
      )
    : ok('key ring', seen);
}

function delegationFindings({ system: { keyring, at } }: NetworkSnapshot): Finding[] {
  const expiresAt = keyring.delegationExpiresAt;
  if (expiresAt === null) return [];
  const left = Date.parse(expiresAt) - Date.parse(at);
  const seen = `agents can ${left <= 0 ? 'no longer ' : ''}join: the enrolment key ${
    left <= 0 ? 'expired' : 'is valid until'
  } ${expiresAt.slice(0, 10)}`;
  const advice = RENEW_ADVICE;
  return [left < EXPIRY_WARN_MS ? warn('enrolment', seen, advice) : ok('enrolment', seen)];
}

function reportKeyFindings({ system: { keyring, at } }: NetworkSnapshot): Finding[] {
  const { kid, endsAt, missing } = keyring.reportKey;
  const advice =
    'copy the coordinator-report key that the key ring names to TM_REPORT_KEY_FILE on each coordinator; restart it only if systemd passes the key on';
  if (kid === null) {
    return [fail('report key', 'no installed key is valid: incidents are not signed', advice)];
  }
  const left = endsAt === null ? Infinity : Date.parse(endsAt) - Date.parse(at);
  const seen = `${kid}, valid ${endsAt === null ? 'indefinitely' : `until ${endsAt.slice(0, 10)}`}`;
  if (missing.length === 0 && left >= EXPIRY_WARN_MS) return [ok('report key', seen)];
  const successor =
    missing.length === 0 ? '' : `; its successor ${missing.join(', ')} is not installed`;
  return [warn('report key', `${seen}${successor}`, advice)];
}

const CERTIFICATE_WARN_MS = 30 * DAY_MS;

/** Keys are reported separately. */
function certificateFindings({ endings, at }: SystemResource): Finding[] {
  const certificates = endings.filter(({ name }) => /^(certificate|authority) /.test(name));
  const advice = 'renew it and reload its server: see /runbooks/credential.ending.md on the server';
  const soon = certificates.flatMap(({ name, endsAt }) => {
    const left = Date.parse(endsAt) - Date.parse(at);
    if (left <= 0)
      return [fail('certificates', `${name}: expired on ${endsAt.slice(0, 10)}`, advice)];
    if (left > CERTIFICATE_WARN_MS) return [];
    return [warn('certificates', `${name}: expires on ${endsAt.slice(0, 10)}`, advice)];
  });
  const [first] = certificates;
  if (soon.length > 0 || first === undefined) return soon;
  const seen = `${plural(certificates.length, 'certificate')}, the first expires on ${first.endsAt.slice(0, 10)}`;
  return [ok('certificates', seen)];
}

function logFinding({ stored }: SystemResource): Finding {
  if (stored === null) {
    return warn('log', 'unknown while the database is unreachable', 'fix the database first');
  }
  const { log } = stored;
  if (log === null) {
    const advice = 'add a log to the key ring: without one, withheld records cannot be detected';
    return warn('log', 'the network has no log', advice);
  }
  const { size, witnesses, checkpoint } = log;
  const advice =
    'a majority of the agents must sign it: see the finding "log signers", and their logs';
  if (checkpoint === null) {
    const seen = `${plural(size, 'leaf', 'leaves')}, and no head is cosigned yet`;
    return size === 0 ? ok('log', 'empty') : warn('log', seen, advice);
  }
  const waiting = size - checkpoint.size;
  const seen = `${plural(size, 'leaf', 'leaves')}, the newest cosigned head has ${checkpoint.size}, by ${
    checkpoint.cosignatures
  } of ${plural(witnesses, 'signer')}, ${formatDuration(
    Math.round(checkpoint.ageSeconds) * 1_000,
  )} ago`;
  if (waiting > 0 && checkpoint.ageSeconds > UNWITNESSED_FAIL_S) return fail('log', seen, advice);
  if (waiting > 0 && checkpoint.ageSeconds > UNWITNESSED_WARN_S) return warn('log', seen, advice);
  return ok('log', seen);
}

function ruleFindings({ keyring, stored }: SystemResource): Finding[] {
  if (keyring.logsRules || (stored?.log ?? null) === null) return [];
  const seen = 'not logged: `verify --require-rule` and `log audit --monitor` fail';
  const advice =
    'run `trustmonitor keys vouch`; readers of your evidence then need a current verifier';
  return [warn('rules', seen, advice)];
}

function strictFindings({ keyring }: SystemResource): Finding[] {
  if (keyring.isStrict) return [];
  const seen = "not strict: readers accept an outage that this server's keys have invented";
  const advice =
    'run `trustmonitor keys strict --root-key FILE`, and give your readers the new root.json';
  return [warn('root file', seen, advice)];
}

function outboxFinding({ stored }: SystemResource): Finding {
  const name = 'notifications';
  if (stored === null) {
    return warn(name, 'unknown while the database is unreachable', 'fix the database first');
  }
  const { waiting, oldestSeconds, givenUp } = stored.outbox;
  const since = formatDuration(Math.round(oldestSeconds) * 1_000);
  const advice = 'see the channel’s deliveries in the console for what the receiver answers';
  if (waiting > 0 && oldestSeconds > OUTBOX_WARN_S) {
    const seen = `${plural(waiting, 'message')} not delivered, the oldest for ${since}`;
    return (oldestSeconds > OUTBOX_FAIL_S ? fail : warn)(name, seen, advice);
  }
  if (givenUp > 0) {
    return warn(name, `${plural(givenUp, 'message')} given up in the last 24 hours`, advice);
  }
  return ok(name, waiting === 0 ? 'none queued' : `${plural(waiting, 'message')} queued`);
}

/** `340ms ahead of`, `2s behind`. */
export function apart(aheadMs: number): string {
  if (aheadMs === 0) return 'equal to';
  const unitMs = Math.abs(aheadMs) < CLOCK_FAIL_MS ? 1 : 1_000;
  const by = formatDuration(Math.abs(Math.round(aheadMs / unitMs) * unitMs));
  return aheadMs > 0 ? `${by} ahead of` : `${by} behind`;
}

function adviseUpgrade({ diagnostics }: AgentResource): string {
  const { autoUpgrade, rolledBackFrom } = diagnostics?.installation ?? {};
  return autoUpgrade === true && rolledBackFrom === undefined
    ? 'run `trustmonitor agents upgrade`'
    : 'run `trustmonitor-agent upgrade` on its machine, or give it the image or package of that version';
}
