/** The conversation with one server, which may be a member of a replica set. */
import type { Service } from '@trustmonitor/protocol';
import { refusal, type Value, type Visit } from '../frame.ts';
import { Wire } from '../wire.ts';
import { Connection, type Bson, type Reply } from './connection.ts';
import { authSourceOf, signIn } from './sign-in.ts';

/** As in mongosh, one host without the name of a set means that server, whatever its role. */
export function isDirect({ scheme, endpoints, parameters }: Service): boolean {
  const isAlone = scheme === 'mongodb' && endpoints.length === 1 && !('replicaset' in parameters);
  return (parameters['directconnection'] ?? String(isAlone)) === 'true';
}

export async function greet(bson: Bson, visit: Visit) {
  const { run, endpoint, profile, service } = visit;
  const connection = new Connection(bson, run, await Wire.open(run, endpoint, profile));
  const user = service.username && {
    saslSupportedMechs: `${authSourceOf(visit)}.${service.username}`,
  };
  // Servers before 4.4.2 do not know its newer name, `hello`.
  const hello = await connection.command('admin', { isMaster: 1, ...(user || {}) });
  return { connection, hello };
}

/** Throws unless the address's clients would send their requests to this server. */
export function requireServing({ run, service, endpoint }: Visit, hello: Reply): void {
  const { replicaset, readpreference = 'primary' } = service.parameters;
  const { ismaster, secondary, setName, info } = hello;
  const name = `${endpoint.host}:${endpoint.port}`;
  if (replicaset !== undefined && setName !== replicaset && typeof info !== 'string') {
    throw refusal(run, `${name} is not a member of the replica set ${replicaset}`);
  }
  const maySecondary = isDirect(service) || readpreference !== 'primary';
  if (ismaster === true || (secondary === true && maySecondary)) return;
  if (hello['arbiterOnly'] === true && isDirect(service)) return;
  if (secondary === true)
    throw refusal(run, `the replica set has no primary; ${name} is secondary`);
  const why = typeof info === 'string' ? `: ${info}` : '';
  throw refusal(run, `${name} is neither primary nor secondary${why}`);
}

export async function runCommand(
  connection: Connection,
  visit: Visit,
  hello: Reply,
): Promise<Value> {
  // An arbiter holds no data, and so no users.
  if (hello['arbiterOnly'] !== true) await signIn(connection, visit, hello);
  const { EJSON } = connection.bson;
  const database = visit.service.path || 'admin';
  const own = visit.option('command');
  const reply = await connection.command(database, {
    ...(own === undefined ? { ping: 1 } : (EJSON.parse(own) as object)),
    // The server gives up after the check has, so that nothing goes on running.
    maxTimeMS: visit.timeoutMs + 1_000,
    ...(hello['ismaster'] !== true && { $readPreference: { mode: 'primaryPreferred' } }),
  });
  const { id = 0, ns = '' } = (reply['cursor'] ?? {}) as { id?: unknown; ns?: string };
  if (id !== 0) {
    // Assertions see the first batch. The server would keep the rest for ten minutes.
    const close = { killCursors: ns.slice(ns.indexOf('.') + 1), cursors: [id] };
    await connection.command(database, close).catch(() => undefined);
  }
  return { text: EJSON.stringify(reply), isFromDatabase: true };
}
