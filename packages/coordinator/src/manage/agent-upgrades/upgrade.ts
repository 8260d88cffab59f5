/**
 * An upgrade of the agents to the server's version. Pure.
 *
 * Agents take turns one at a time, and one voting group after another, so the upgrade takes at most one vote from a quorum.
 *
 *     waiting   -- its turn, but it cannot be asked -------------------------> skipped
 *     waiting   -- its turn -------------------------------------------------> upgrading
 *     upgrading -- a process of the new version lasts, and votes ------------> upgraded
 *     upgrading -- its script fails, another version lasts, or time is up ---> failed
 *     upgraded  -- it is offline at a later agent's turn --------------------> failed
 *
 * The first failure halts the upgrade. Only a person starts another one to that version.
 */
import {
  HOUR_MS,
  isNewerVersion,
  type AgentDiagnostics,
  type AgentUpgradeResource,
  type AgentUpgradeStep,
} from '@trustmonitor/protocol';

/** A release that crashes soon after its start must not reach the next agent. */
export const LASTS_MS = 10_000;
/** For the download, which can include Node.js, and for the script's own wait and rollback. */
export const RESTART_WITHIN_MS = 600_000;
export const VOTE_WITHIN_MS = 60_000;
/** Leaves the time to roll the server back, or to try one agent first. */
export const UNATTENDED_AFTER_MS = HOUR_MS;

export interface SeenAgent {
  readonly agent: string;
  readonly region: string;
  readonly group: string;
  readonly version: string | null;
  readonly startedAtMs: number;
  readonly lastSeenAtMs: number;
  readonly isAlive: boolean;
  /** By an operator. An outdated agent takes no jobs either, but does after its upgrade. */
  readonly isDrained: boolean;
  readonly diagnostics: AgentDiagnostics | undefined;
}

/** Of the agent that is upgrading. */
export interface Turn {
  readonly agent: string;
  readonly requestedAtMs: number;
  /** Of the process that was asked. */
  readonly startedAtMs: number;
  readonly earlierFailureAt: string | null;
  /** The newest process after that one. */
  readonly next: { readonly startedAtMs: number; readonly firstSeenAtMs: number } | null;
}

export interface Upgrade extends Omit<AgentUpgradeResource, 'startedAt'> {
  readonly startedAtMs: number | null;
  readonly turn: Turn | null;
  /** It tries only some agents after a halt or a cancellation, which still holds for the others. */
  readonly keepsHold?: boolean;
}

export function planUpgrade(agents: readonly SeenAgent[], version: string): Upgrade {
  const steps = agents
    .filter((one) => one.version !== version)
    .toSorted((a, b) => a.group.localeCompare(b.group) || a.agent.localeCompare(b.agent))
    .map((one): AgentUpgradeStep => {
      const reason = whySkipped(one, version);
      const state = reason === null ? 'waiting' : 'skipped';
      return { agent: one.agent, group: one.group, from: one.version, state, reason };
    });
  return { version, state: 'not_started', startedAtMs: null, steps, turn: null };
}

export const hasWork = ({ steps }: Upgrade): boolean =>
  steps.some(({ state }) => state === 'waiting');

export const isHeld = (last: Upgrade | null, version: string): boolean =>
  last?.version === version && (last.state !== 'done' || last.keepsHold === true);

/** A restart could then cost a quorum. */
export const lacksGroup = (agents: readonly SeenAgent[]): boolean =>
  agents.some(({ group }) => !agents.some((one) => one.group === group && one.isAlive));

export function mayStartUnattended(last: Upgrade | null, version: string, nowMs: number): boolean {
  if (last === null) return true;
  if (last.version !== version) return last.state !== 'running';
  return !isHeld(last, version) && nowMs - (last.startedAtMs ?? 0) >= UNATTENDED_AFTER_MS;
}

function whySkipped(agent: SeenAgent, version: string): string | null {
  const { isAlive, isDrained, diagnostics } = agent;
  const byHand = 'run `trustmonitor-agent upgrade` on its machine';
  if (!isAlive) return 'it is offline';
  if (agent.version === version) return 'it has this version already';
  if (isNewerVersion(agent.version ?? '', version)) return 'it is newer than the server';
  if (diagnostics === undefined) {
    return isNewerVersion('0.9.0', agent.version ?? '')
      ? `agents before 0.9.0 cannot be asked: ${byHand}, unless its daily auto-upgrade is on`
      : 'it has not reported to this coordinator yet: try again in a minute';
  }
  const { installation } = diagnostics;
  if (installation === undefined) return 'it is upgraded with its image, package or server';
  if (!installation.autoUpgrade) return `auto-upgrade is off: ${byHand}`;
  if (installation.rolledBackFrom?.startsWith(`${version}+`) === true)
    return `it was rolled back from this version: ${byHand}`;
  return isDrained ? 'it is drained, so its vote cannot be tested: undrain it first' : null;
}

/** Whether the agent's new process has lasted, so that its vote would end the turn. */
export function hasLasted({ next }: Turn, agent: SeenAgent): boolean {
  return (
    agent.startedAtMs === next?.startedAtMs && agent.lastSeenAtMs - next.firstSeenAtMs >= LASTS_MS
  );
}

/** One transition of a running upgrade, or the same object. `hasVoted` is about the agent whose turn it is. */
export function advance(
  upgrade: Upgrade,
  agents: readonly SeenAgent[],
  hasVoted: boolean,
  nowMs: number,
): Upgrade {
  const { turn, version } = upgrade;
  if (turn === null) return beginTurn(upgrade, agents, nowMs);
  const agent = agents.find((one) => one.agent === turn.agent);
  if (agent === undefined) return setStep(upgrade, turn.agent, 'failed', 'it was revoked');
  if (hasVoted && hasLasted(turn, agent) && agent.version === version)
    return setStep(upgrade, turn.agent, 'upgraded');
  const failure = whyFailed(turn, agent, version, nowMs);
  if (failure !== null) return setStep(upgrade, turn.agent, 'failed', failure);
  const { startedAtMs } = agent;
  if (startedAtMs === (turn.next ?? turn).startedAtMs) return upgrade;
  return { ...upgrade, turn: { ...turn, next: { startedAtMs, firstSeenAtMs: nowMs } } };
}

function whyFailed(turn: Turn, agent: SeenAgent, version: string, nowMs: number): string | null {
  const failure = agent.diagnostics?.installation?.failure;
  if (failure !== undefined && failure.at !== turn.earlierFailureAt) return failure.text;
  if (hasLasted(turn, agent) && agent.version !== version)
    return `it came back with ${agent.version ?? 'another version'}`;
  const isLate =
    nowMs - turn.requestedAtMs > RESTART_WITHIN_MS ||
    nowMs - (turn.next?.firstSeenAtMs ?? nowMs) > VOTE_WITHIN_MS;
  if (!isLate) return null;
  return turn.next === null && agent.isAlive
    ? 'it has not restarted: run `trustmonitor-agent upgrade` on its machine to see why'
    : 'it does not vote again: run `trustmonitor-agent rollback` on its machine';
}

function beginTurn(upgrade: Upgrade, agents: readonly SeenAgent[], nowMs: number): Upgrade {
  const find = (step: AgentUpgradeStep) => agents.find((one) => one.agent === step.agent);
  const lost = upgrade.steps.find(
    (one) => one.state === 'upgraded' && find(one)?.isAlive === false,
  );
  if (lost !== undefined)
    return setStep(upgrade, lost.agent, 'failed', 'it went offline after its upgrade');
  const step = upgrade.steps.find(({ state }) => state === 'waiting');
  if (step === undefined) return { ...upgrade, state: 'done' };
  const agent = find(step);
  if (agent === undefined) return setStep(upgrade, step.agent, 'skipped', 'it was revoked');
  const reason = whySkipped(agent, upgrade.version);
  if (reason !== null) return setStep(upgrade, step.agent, 'skipped', reason);
  const turn = {
    agent: step.agent,
    requestedAtMs: nowMs,
    startedAtMs: agent.startedAtMs,
    earlierFailureAt: agent.diagnostics?.installation?.failure?.at ?? null,
    next: null,
  };
  return { ...setStep(upgrade, step.agent, 'upgrading'), turn };
}

function setStep(
  upgrade: Upgrade,
  agent: string,
  state: AgentUpgradeStep['state'],
  reason: string | null = null,
): Upgrade {
  return {
    ...upgrade,
    state: state === 'failed' ? 'halted' : upgrade.state,
    steps: upgrade.steps.map((one) => (one.agent === agent ? { ...one, state, reason } : one)),
    turn: null,
  };
}
