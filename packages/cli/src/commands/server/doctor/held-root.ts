/** Whether the process that `regions add` leaves behind still holds the root key. */
import { ok, type Finding } from '@trustmonitor/protocol/diagnosis';
import { instant } from '@trustmonitor/cli-base/output/words';
import type { Invitations } from '../../evidence/keys/invited/invitations.ts';

export async function heldRootFindings(invitations: Invitations): Promise<Finding[]> {
  const findings: Finding[] = [];
  // Only the user who invited can read them.
  for (const { region, id, untilMs } of await invitations.list().catch(() => [])) {
    if (!(await invitations.isServed(region))) continue;
    const until = instant(new Date(untilMs).toISOString());
    const seen = `a process holds it until an agent joins ${region}, or until ${until}; \`trustmonitor agents tokens delete ${id}\` ends that`;
    findings.push(ok('root key', seen));
  }
  return findings;
}
