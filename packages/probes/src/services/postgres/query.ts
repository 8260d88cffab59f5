/** Runs a monitor's query so that it cannot write. */
import type pg from 'pg';
import { codeOf, messageOf, ProbeFailure } from '../../failure.ts';
import type { Value, Visit } from '../frame.ts';
import { statementLimitMs, USUAL_QUERY, valueOfRows, type Row } from '../sql.ts';

const BOOLEAN = 16;
/** The integers, floats, numeric, json and jsonb. */
const JSON_TYPES = [BOOLEAN, 20, 21, 23, 26, 700, 701, 1700, 114, 3802];
/** "Feature not supported" and "undefined object". */
const UNKNOWN_STATEMENT = ['0A000', '42704'];
const PREPARING_STATEMENTS = 2;

/** A semicolon within a string counts too. */
const mayBeSeveral = (query: string): boolean => /;\s*[^\s;]/.test(query);

export async function runQuery(client: pg.Client, visit: Visit): Promise<Value> {
  const own = visit.option('query');
  if (own === undefined) return select(client, { text: USUAL_QUERY });
  const begin = `BEGIN READ ONLY; SET LOCAL statement_timeout = ${statementLimitMs(visit)}`;
  let completed = 0;
  client.connection.on('commandComplete', () => (completed += 1));
  try {
    // A pooler in statement mode takes a transaction only within one message.
    if (!mayBeSeveral(own))
      return await select(client, { text: `${begin}; ${own}\n; ROLLBACK` }, PREPARING_STATEMENTS);
    await client.query(begin);
    // This mode takes one statement, so none can follow a COMMIT.
    const value = await select(client, { text: own, queryMode: 'extended' });
    // A pooler would close the server's connection if its client left within a transaction.
    await client.query('ROLLBACK');
    return value;
  } catch (error) {
    if (messageOf(error).includes('not allowed in statement pooling mode') && mayBeSeveral(own)) {
      throw new ProbeFailure(
        'unsupported',
        'the pooler is in statement mode: write the `query` without a semicolon',
      );
    }
    if (completed >= PREPARING_STATEMENTS || !UNKNOWN_STATEMENT.includes(codeOf(error)))
      throw error;
    throw new ProbeFailure(
      'unsupported',
      'the server has no read-only transactions with a time limit: leave out `query`',
    );
  }
}

/** PgBouncer's own database has no transactions, and commands such as SHUTDOWN. */
export function askPooler(client: pg.Client, visit: Visit): Promise<Value> {
  const text = visit.option('query') ?? 'SHOW VERSION';
  if (/^\s*show\s/i.test(text) && !mayBeSeveral(text)) return select(client, { text });
  throw new ProbeFailure(
    'unsupported',
    'this is PgBouncer’s own database: write a `query` such as SHOW POOLS',
  );
}

const readAsText = (type: number) => (text: string) =>
  type === BOOLEAN ? String(text === 't') : text;

/** The result of the statement at `index`. */
async function select(
  client: pg.Client,
  request: { text: string; queryMode?: 'extended' },
  index = 0,
): Promise<Value> {
  const results = await client.query<Row[number][]>({
    ...request,
    rowMode: 'array',
    types: { getTypeParser: readAsText },
  });
  const { fields = [], rows = [] } = [results].flat()[index] ?? {};
  const columns = fields.map(({ name, dataTypeID }) => ({
    name,
    isJson: JSON_TYPES.includes(dataTypeID),
  }));
  return valueOfRows(columns, rows);
}
