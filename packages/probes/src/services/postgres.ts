/** `postgres`: signs in, and runs a query in a read-only transaction. */
import type pg from 'pg';
import { messageOf, ProbeFailure } from '../failure.ts';
import { notProtocol, probeBy, refusal, withClient, type Value, type Visit } from './frame.ts';
import {
  agreesOnTls,
  orWithoutTls,
  statementLimitMs,
  USUAL_QUERY,
  valueOfRows,
  type Row,
} from './sql.ts';
import { Wire } from './wire.ts';

const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
const BOOLEAN = 16;
/** The integers, floats, numeric, json and jsonb. */
const JSON_TYPES = [BOOLEAN, 20, 21, 23, 26, 700, 701, 1700, 114, 3802];
/** SQLSTATE class 28: invalid authorization specification. */
const LOGIN_STATE = /^28/;

export const probePostgres = withClient(
  async () => (await import('pg')).default,
  (library) => probeBy(orWithoutTls((visit) => talk(library, visit))),
);

async function talk(library: typeof pg, visit: Visit): Promise<Value> {
  const wire = await open(visit);
  try {
    return await wire.lend((socket) => {
      const client = new library.Client({ ...settingsOf(visit), stream: () => socket });
      return new Promise<Value>((done, fail) => {
        client.on('error', fail);
        query(client, visit).then(done, fail);
      });
    });
  } catch (error) {
    if (error instanceof ProbeFailure) throw error;
    if (!(error instanceof library.DatabaseError)) {
      throw new ProbeFailure('protocol_error', messageOf(error));
    }
    throw refusal(visit.run, error.message, LOGIN_STATE.test(error.code ?? ''));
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

const readAsText = (type: number) => (text: string) =>
  type === BOOLEAN ? String(text === 't') : text;

async function query(client: pg.Client, visit: Visit): Promise<Value> {
  const own = visit.option('query');
  await client.connect();
  if (own !== undefined) {
    await client.query(`BEGIN READ ONLY; SET LOCAL statement_timeout = ${statementLimitMs(visit)}`);
  }
  const request = {
    text: own ?? USUAL_QUERY,
    rowMode: 'array' as const,
    types: { getTypeParser: readAsText },
    // It takes one statement, so none can follow a COMMIT.
    ...(own !== undefined && { queryMode: 'extended' }),
  };
  const { fields, rows } = await client.query<Row[number][]>(request);
  // A pooler would close the server's connection if its client left within a transaction.
  if (own !== undefined) await client.query('ROLLBACK');
  void client.end();
  const columns = fields.map(({ name, dataTypeID }) => ({
    name,
    isJson: JSON_TYPES.includes(dataTypeID),
  }));
  return valueOfRows(columns, rows);
}
