/** `mysql`: signs in to MySQL or MariaDB, and runs a query in a read-only session. */
import type { Duplex } from 'node:stream';
import type mysql from 'mysql2';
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

const [GREETING, ERROR] = [10, 0xff];
const CLIENT_SSL = 0x800;
/** The integers, floats, decimals, YEAR and JSON. */
const JSON_TYPES = [0, 1, 2, 3, 4, 5, 8, 9, 13, 245, 246];
/** Access denied, host not allowed, password expired, account locked, TLS required. */
const LOGIN_ERRORS = [1044, 1045, 1130, 1698, 1820, 1862, 3118, 3159, 4151];

export const probeMysql = withClient(
  async () => (await import('mysql2')).default,
  (library) => probeBy(orWithoutTls((visit) => talk(library, visit))),
);

async function talk(library: typeof mysql, visit: Visit): Promise<Value> {
  const { run, endpoint, profile } = visit;
  const wire = await Wire.open(run, endpoint, null);
  const { offersTls, isMariadb } = await peekAtGreeting(wire, visit);
  const isSecure = agreesOnTls(visit, offersTls);
  const converse = (socket: Duplex) =>
    new Promise<Value>((done, fail) => {
      const connection = library.createConnection(settingsOf(visit, socket, isSecure));
      // In place of the library's handshake, so that certificates are judged and recorded as for all types.
      const startTLS = (onSecure: () => void): void => {
        if (profile !== null) wire.startTls(endpoint, profile).then(onSecure).catch(fail);
      };
      Object.assign(connection, { startTLS }).on('error', fail);
      query(connection, visit, isMariadb).then(done, fail);
    });
  try {
    return await wire.lend(converse);
  } catch (error) {
    if (error instanceof ProbeFailure) throw error;
    const { errno } = error as { readonly errno?: unknown };
    if (typeof errno !== 'number') throw new ProbeFailure('protocol_error', messageOf(error));
    throw refusal(run, messageOf(error), LOGIN_ERRORS.includes(errno));
  }
}

async function peekAtGreeting(wire: Wire, { run }: Visit) {
  const head = await wire.peek(5);
  if (head[3] !== 0 || (head[4] !== GREETING && head[4] !== ERROR)) throw notProtocol('MySQL’s');
  const packet = (await wire.peek(4 + head.readUIntLE(0, 3))).subarray(4);
  if (packet.length < 4) throw notProtocol('MySQL’s');
  if (packet[0] === ERROR) {
    const words = packet.toString('utf8', 3).replace(/^#\w{5}/, '');
    throw refusal(run, words, LOGIN_ERRORS.includes(packet.readUInt16LE(1)));
  }
  const versionEnd = packet.indexOf(0);
  // After the version come the connection's id, eight bytes of the challenge, and a filler.
  const flagsAt = versionEnd + 14;
  if (versionEnd < 0 || packet.length < flagsAt + 2) throw notProtocol('MySQL’s');
  return {
    offersTls: (packet.readUInt16LE(flagsAt) & CLIENT_SSL) !== 0,
    isMariadb: packet.subarray(0, versionEnd).includes('MariaDB'),
  };
}

function settingsOf(
  { service, password }: Visit,
  stream: Duplex,
  isSecure: boolean,
): mysql.ConnectionOptions {
  return {
    stream,
    user: service.username ?? 'root',
    password: password ?? '',
    ...(service.path !== '' && { database: service.path }),
    ...(isSecure && { ssl: {} }),
    // With this, a server may ask for any file of the client.
    flags: ['-LOCAL_FILES'],
    multipleStatements: false,
    // Otherwise it compiles code from the names of the server's columns.
    disableEval: true,
    connectTimeout: 0,
    rowsAsArray: true,
    typeCast: (field) => field.string('utf8'),
  };
}

type Fields = readonly mysql.FieldPacket[];

async function query(
  connection: mysql.Connection,
  visit: Visit,
  isMariadb: boolean,
): Promise<Value> {
  const run = (sql: string) =>
    new Promise<readonly [unknown, Fields | readonly Fields[] | undefined]>((done, fail) => {
      connection.query(sql, (error, rows, fields) => (error ? fail(error) : done([rows, fields])));
    });
  const own = visit.option('query');
  if (own !== undefined) {
    // Unlike a read-only transaction, the session also refuses statements that commit first, such as DROP.
    await run('SET SESSION TRANSACTION READ ONLY');
    const limitMs = statementLimitMs(visit);
    const limit = isMariadb
      ? `max_statement_time = ${limitMs / 1_000}`
      : `max_execution_time = ${limitMs}`;
    // Old servers and some proxies have no such limit.
    await run(`SET SESSION ${limit}`).catch(() => undefined);
  }
  const [result, described = []] = await run(own ?? USUAL_QUERY);
  connection.end();
  // A procedure has several results, and a statement such as DO has none.
  const isSeveral = Array.isArray(described[0]);
  const fields = (isSeveral ? described[0] : described) as Fields;
  const rows: unknown = isSeveral ? (result as unknown[])[0] : result;
  const columns = fields.map(({ name, columnType = -1 }) => ({
    name,
    isJson: JSON_TYPES.includes(columnType),
  }));
  return valueOfRows(columns, Array.isArray(rows) ? (rows as Row[]) : []);
}
