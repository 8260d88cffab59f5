/** `mongodb`: finds the server that clients would use, signs in, and runs a command. */
import { probeCluster, type Role } from '../cluster.ts';
import { withClient, type Value, type Visit } from '../frame.ts';
import { judgeHealth } from '../health.ts';
import { parseNamedHost } from '../named-host.ts';
import type { Bson } from './connection.ts';
import { greet, isDirect, requireServing, runCommand } from './member.ts';
import { withSeedList } from './seed-list.ts';

export const probeMongodb = withClient(
  () => import('bson'),
  (bson) =>
    probeCluster(
      (visit, role) => talk(bson, visit, role),
      ({ run, service, endpoint }) =>
        service.scheme === 'mongodb+srv' ? withSeedList(run, service, endpoint.host) : service,
    ),
);

async function talk(bson: Bson, visit: Visit, role: Role): Promise<Value> {
  const { connection, hello } = await greet(bson, visit);
  const { primary, ismaster } = hello;
  try {
    requireServing(visit, hello);
  } catch (error) {
    const named = typeof primary === 'string' ? parseNamedHost(primary) : null;
    role.refersTo(named?.host === '' || isDirect(visit.service) ? null : named);
    throw error;
  }
  role.serves();
  if (ismaster !== true && primary === undefined) {
    judgeHealth(visit.run, { words: 'this member sees no primary, so writes are refused' });
  }
  return runCommand(connection, visit, hello);
}
