/** Whether the agent of this machine can run `icmp` checks. */
import { whyNoPing } from '@trustmonitor/probes';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { ok, type Finding } from '@trustmonitor/protocol/diagnosis';

/** No warning, as for a missing browser: an `icmp` monitor that no region can run is notified itself. */
export async function examinePing({ isInContainer }: Settings): Promise<Finding[]> {
  const reason = await whyNoPing();
  if (reason === null) return [];
  // A rootless engine refuses a range with groups that it has not mapped.
  const group = process.getgid?.();
  const advice = isInContainer
    ? `add --sysctl net.ipv4.ping_group_range='${group} ${group}' to \`docker run\`; with --network host, set it on the host`
    : "install iputils-ping, run `sysctl -w net.ipv4.ping_group_range='0 2147483647'`, and restart TrustMonitor";
  return [{ ...ok('ping', `icmp checks cannot run on this machine: ${reason}`), advice }];
}
