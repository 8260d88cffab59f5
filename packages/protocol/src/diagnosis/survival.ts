/** Findings on what the network survives: the loss of its server, and of a voting group. Pure. */
import type { AgentResource } from '../api/network.ts';
import type { SystemResource } from '../api/system.ts';
import type { LastResortStatus } from '../messages/last-resort.ts';
import { fail, ok, warn, type Finding } from './finding.ts';

const NAME = 'last resort';
const REPAIR =
  'correct the channel’s lastResort, or let the agent reach the receiver; a private one needs TM_ALLOW_TARGETS';
const SET_UP =
  'add a channel and an agent on another machine, or set a dead man’s switch with `trustmonitor recovery dead-man-switch URL`';

const findSender = ({ agents }: LastResortStatus) =>
  agents.find(({ problem, isOnServer }) => problem === undefined && !isOnServer);

/** Whether anything on another machine would notify of the server's death. */
export const isLossNoticed = (status: LastResortStatus): boolean =>
  status.hasDeadManSwitch || findSender(status) !== undefined;

export function lastResortFindings({ lastResort, stored }: SystemResource): Finding[] {
  const { hasDeadManSwitch, agents } = lastResort;
  const problems = agents.flatMap(({ agent, channel, problem }) =>
    problem === undefined
      ? []
      : [warn(NAME, `${agent} cannot notify ${channel}: ${problem}`, REPAIR)],
  );
  const ready = agents.filter(({ problem }) => problem === undefined);
  const sender = findSender(lastResort);
  if (sender !== undefined) {
    return [ok(NAME, `${sender.agent} notifies ${sender.channel} if the server dies`), ...problems];
  }
  if (hasDeadManSwitch) return [ok(NAME, 'the dead man’s switch is set up'), ...problems];
  const seen =
    ready.length === 0
      ? 'nobody is notified if the server dies'
      : 'nobody is notified if the server’s machine dies: the chosen agents run on it';
  // Your own servers may be watched by other means, such as Prometheus.
  const isRequired = stored?.recoveryFile?.isDemo === false;
  return [(isRequired ? fail : warn)(NAME, seen, SET_UP), ...problems];
}

/** Both of two groups must agree, so either one's loss leaves no verdict. */
export function votingGroupFindings(agents: readonly Pick<AgentResource, 'group'>[]): Finding[] {
  const groups = [...new Set(agents.map(({ group }) => group))].toSorted();
  if (groups.length !== 2) return [];
  const seen = `only two (${groups.join(', ')}): if either is lost, no outage can be confirmed`;
  return [
    warn(
      // Programs find it by this name in `--json`.
      'voting groups',
      seen,
      'add a third: `trustmonitor regions add REGION`',
    ),
  ];
}
