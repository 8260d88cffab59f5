/** Signs that agents share a machine. */
import { MACHINE_FINDING, type Result } from '@trustmonitor/protocol';

/** The machine that the agent says it ran on. */
export function machineIn(result: Result): string | undefined {
  const { findings = [] } = result.v === 1 ? {} : result;
  return findings.find(({ code }) => code === MACHINE_FINDING)?.values['id']?.[0];
}

/** The voting groups of the agents that `trustmonitor up` starts beside the coordinator. */
export const isLocalGroup = (group: string | null): boolean =>
  /^local-(?:eu|us|ap)$/.test(group ?? '');
