/** `postgres`: signs in, and runs a query in a read-only transaction. */
import type pg from 'pg';
import { messageOf, ProbeFailure } from '../../failure.ts';
import { probeCluster, type Role } from '../cluster.ts';
import { notProtocol, refusal, withClient, type Value, type Visit } from '../frame.ts';
import { agreesOnTls, conclude, NotAdmitted, orWithoutTls, type Answered } from '../sql.ts';
import { Wire } from '../wire.ts';
import { findImpairment, requireFit } from './health.ts';
import { askPooler, runQuery } from './query.ts';

const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
/** SQLSTATE class 28: invalid authorization specification. */
const LOGIN_STATE = /^28/;
const NOT_ADMITTED = '28000';
/** The library's words for Kerberos, GSSAPI, SSPI and OAuth. */
const UNKNOWN_LOGIN = /Unknown authenticationOk message type [279]$|SASL: Only mechanism/;

export const probePostgres = withClient(
  async () => (await import('pg')).default,
  (library) =>
    probeCluster((first, role) => orWithoutTls((visit) => talk(library, visit, role))(first)),
);

async function talk(library: typeof pg, visit: Visit, role: Role): Promise<Value> {
  const wire = await open(visit);
  try {
    const answered = await wire.lend((socket) => {
      const client = new library.Client({ ...settingsOf(visit), stream: () => socket });
      return new Promise<Answered>((done, fail) => {
        client.on('error', fail);
        converse(client, visit, role).then(done, fail);
      });
    });
    return await conclude(visit, answered);
  } catch (error) {
    if (UNKNOWN_LOGIN.test(messageOf(error))) {
      throw new ProbeFailure(
        'unsupported',
        'the agent signs in only by password or certificate: admit its user by scram-sha-256 in pg_hba.conf',
      );
    }
    if (error instanceof ProbeFailure) throw error;
    if (!(error instanceof library.DatabaseError)) {
      throw new ProbeFailure('protocol_error', messageOf(error));
    }
    const failure = refusal(visit.run, error.message, LOGIN_STATE.test(error.code ?? ''));
    throw error.code === NOT_ADMITTED
      ? new NotAdmitted(failure.failureClass, failure.message)
      : failure;
  }
}

async function open(visit: Visit): Promise<Wire> {
  const { run, endpoint, profile } = visit;
  const wire = await Wire.open(run, endpoint, null);
  if (profile === null) return wire;
  wire.send(SSL_REQUEST);
  const answer = (await wire.read(1)).toString('latin1');
  // The words of this error come before TLS, so anyone could have written them (CVE-2024-10977).
  if (answer === 'E') throw refusal(run, 'the server cannot accept a connection');
  if (answer !== 'S' && answer !== 'N') throw notProtocol('PostgreSQL’s');
  if (agreesOnTls(visit, answer === 'S')) await wire.startTls(endpoint, profile);
  return wire;
}

/** What is left out here, the library would take from the agent's environment and from `.pgpass`. */
function settingsOf({ service, endpoint, password }: Visit): pg.ClientConfig {
  const user = service.username ?? 'postgres';
  const plain = { ssl: false, sslnegotiation: 'postgres' } as const;
  return {
    ...plain,
    host: endpoint.host,
    port: endpoint.port,
    user,
    database: service.path || user,
    password() {
      if (password !== null) return password;
      throw new ProbeFailure('login_refused', 'the server asks for a password, and none is given');
    },
    application_name: 'trustmonitor',
    // They set the session's defaults, which the transaction of a query overrides.
    options: service.parameters['options'],
    connectionTimeoutMillis: 0,
  };
}

async function converse(client: pg.Client, visit: Visit, role: Role): Promise<Answered> {
  const announced = new Map<string, string>();
  client.connection.on(
    'parameterStatus',
    (status: { parameterName: string; parameterValue: string }) =>
      announced.set(status.parameterName, status.parameterValue),
  );
  await client.connect();
  visit.run.onClose(() => void client.end());
  await requireFit(client, visit);
  role.serves();
  if (announced.get('server_version')?.endsWith('/bouncer') === true)
    return { value: await askPooler(client, visit) };
  return {
    value: await runQuery(client, visit),
    inspect: () => findImpairment(client, visit, announced),
  };
}
