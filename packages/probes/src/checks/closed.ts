/** `expect: down`: up while the target is unreachable, such as a port that must be closed. */
import type { CheckDefinition, FailureClass } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { ProbeFailure } from '../failure.ts';
import { connectTcp, ipFamilyOf } from '../net/connect.ts';
import { emptyPhases } from '../observation.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { leaveIfMysql } from '../services/mysql/handshake.ts';
import { echoesFrom } from './icmp.ts';

export const probeClosed: Probe<CheckDefinition> = async (check, context) => {
  const program = check.type === 'icmp' ? 'ping' : undefined;
  const report = await attempt(check, context, (run) => requireClosed(run, check), program);
  if (report.outcome !== 'up') return report;
  // Nothing answered, so there is no response time, however long the wait was.
  const none = emptyPhases();
  return { ...report, phases: none, bounds: { least: none, most: none } };
};

async function requireClosed(run: Run, check: CheckDefinition): Promise<void> {
  let answers: string;
  try {
    answers = await reach(run, check);
  } catch (error) {
    // A DNS failure or an internal error proves nothing about a port.
    if (error instanceof ProbeFailure && isClosed(error)) return;
    throw error;
  }
  throw new ProbeFailure('unexpectedly_up', `${run.seen.address} ${answers}, and must not`);
}

const CLOSED: ReadonlySet<FailureClass> = new Set([
  'connect_refused',
  'connect_timeout',
  'connect_unreachable',
]);

function isClosed({ failureClass, attribution }: ProbeFailure): boolean {
  return attribution === 'target' && CLOSED.has(failureClass);
}

/** Describes the response. Throws the last address's failure if there is none. */
async function reach(run: Run, check: CheckDefinition): Promise<string> {
  if (check.type === 'icmp') {
    await echoesFrom(run, check);
    return 'answers echo requests';
  }
  if (!('port' in check)) {
    throw new ProbeFailure('unsupported', `expect: down is not for ${check.type}`);
  }
  const socket = await connectTcp(run, { ...check, ipFamily: ipFamilyOf(check) });
  await leaveIfMysql(run, socket, check.port);
  return `accepts connections on port ${check.port}`;
}
