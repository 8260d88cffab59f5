/** `mysql`: signs in to MySQL or MariaDB, and runs a query in a read-only session. */
import type { Duplex } from 'node:stream';
import type mysql from 'mysql2';
import { messageOf, ProbeFailure } from '../../failure.ts';
import { RefusedCertificate } from '../../net/verify-peer.ts';
import { askAside } from '../health.ts';
import { probeBy, refusal, withClient, type Value, type Visit } from '../frame.ts';
import {
  agreesOnTls,
  conclude,
  orWithoutTls,
  requiresTls,
  statementLimitMs,
  USUAL_QUERY,
  valueOfRows,
  type Answered,
  type Row,
} from '../sql.ts';
import { Wire } from '../wire.ts';
import { peekAtGreeting, takeLeave } from './handshake.ts';
import { errnoOf, findImpairment, type Select } from './health.ts';
import { explainUntried, loginOf } from './logins.ts';

/** The integers, floats, decimals, YEAR and JSON. */
const JSON_TYPES = [0, 1, 2, 3, 4, 5, 8, 9, 13, 245, 246];
/** Access denied, host not allowed, password expired, account locked, TLS required. */
const LOGIN_ERRORS = [1044, 1045, 1130, 1698, 1820, 1862, 3118, 3159, 4151];
/** A syntax error, an unspecified one, an unknown variable, and "not supported yet", which TiDB answers. */
const UNKNOWN_STATEMENT = [1064, 1105, 1193, 1235];

export const probeMysql = withClient(
  async () => (await import('mysql2')).default,
  (library) => probeBy(orWithoutTls((visit) => talk(library, visit))),
);

async function talk(library: typeof mysql, visit: Visit): Promise<Value> {
  const { run, endpoint, profile } = visit;
  const wire = await Wire.open(run, endpoint, null);
  const greeting = await peekAtGreeting(wire);
  if ('errno' in greeting)
    throw refusal(run, greeting.words, LOGIN_ERRORS.includes(greeting.errno));
  const { offersTls, isMariadb } = greeting;
  if (!offersTls && requiresTls(visit)) await askAside(run, () => takeLeave(wire, false));
  const isSecure = agreesOnTls(visit, offersTls);
  const converse = (socket: Duplex) =>
    new Promise<Answered>((done, fail) => {
      const connection = library.createConnection(settingsOf(visit, socket, isSecure));
      // In place of the library's handshake, so that certificates are judged and recorded as for all types.
      const startTLS = (onSecure: () => void): void => {
        if (profile !== null) wire.startTls(endpoint, profile).then(onSecure).catch(fail);
      };
      Object.assign(connection, { startTLS }).on('error', fail);
      query(connection, visit, isMariadb).then(done, fail);
    });
  try {
    return await conclude(visit, await wire.lend(converse));
  } catch (error) {
    if (error instanceof RefusedCertificate)
      await askAside(run, () => takeLeave(new Wire(run, error.socket), true));
    if (error instanceof ProbeFailure) throw error;
    const errno = errnoOf(error);
    if (errno === null)
      throw explainUntried(error) ?? new ProbeFailure('protocol_error', messageOf(error));
    throw refusal(run, messageOf(error), LOGIN_ERRORS.includes(errno));
  }
}

function settingsOf(visit: Visit, stream: Duplex, isSecure: boolean): mysql.ConnectionOptions {
  const { service } = visit;
  return {
    stream,
    ...loginOf(visit, isSecure),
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
): Promise<Answered> {
  const select: Select = (sql) => selectRows(connection, sql);
  const own = visit.option('query');
  await new Promise((done, fail) =>
    connection.connect((error) => (error ? fail(error) : done(null))),
  );
  visit.run.onClose(() => connection.end());
  if (own !== undefined) await restrictSession(select, visit, own, isMariadb);
  const { columns, rows } = await select(own ?? USUAL_QUERY);
  return { value: valueOfRows(columns, rows), inspect: () => findImpairment(select) };
}

async function restrictSession(
  select: Select,
  visit: Visit,
  own: string,
  isMariadb: boolean,
): Promise<void> {
  const startedAt = performance.now();
  try {
    // Unlike a read-only transaction, the session also refuses statements that commit first, such as DROP.
    await select('SET SESSION TRANSACTION READ ONLY');
  } catch (error) {
    if (!UNKNOWN_STATEMENT.includes(errnoOf(error) ?? 0)) throw error;
    if (!/^\s*(?:select|show)\b/i.test(own)) {
      throw new ProbeFailure(
        'unsupported',
        'the server has no read-only sessions: write a `query` that begins with SELECT or SHOW',
      );
    }
  }
  const limitMs = statementLimitMs(visit);
  const limit = isMariadb
    ? `max_statement_time = ${limitMs / 1_000}`
    : `max_execution_time = ${limitMs}`;
  // Old servers and some proxies have no such limit.
  await select(`SET SESSION ${limit}`).catch(() => undefined);
  visit.run.exclude(startedAt);
}

async function selectRows(connection: mysql.Connection, sql: string): ReturnType<Select> {
  const [result, described = []] = await new Promise<
    readonly [unknown, Fields | readonly Fields[] | undefined]
  >((done, fail) => {
    connection.query(sql, (error, rows, fields) => (error ? fail(error) : done([rows, fields])));
  });
  // A procedure has several results, and a statement such as DO has none.
  const isSeveral = Array.isArray(described[0]);
  const fields = (isSeveral ? described[0] : described) as Fields;
  const rows: unknown = isSeveral ? (result as unknown[])[0] : result;
  const columns = fields.map(({ name, columnType = -1 }) => ({
    name,
    isJson: JSON_TYPES.includes(columnType),
  }));
  return { columns, rows: Array.isArray(rows) ? (rows as Row[]) : [] };
}
