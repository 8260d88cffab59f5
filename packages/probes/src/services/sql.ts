/** What PostgreSQL and MySQL share. */
import type { JSONValue } from '../engines.ts';
import { ProbeFailure } from '../failure.ts';
import type { Talk, Value, Visit } from './frame.ts';
import { askAside, judgeHealth, type Impairment } from './health.ts';

export const USUAL_QUERY = 'SELECT 1';

/** The server gives up on the query after the check has, so that none goes on running. */
export const statementLimitMs = ({ timeoutMs }: Visit): number => timeoutMs + 1_000;

export interface Column {
  readonly name: string;
  /** Whether its text is JSON: a number, a truth value or a document. */
  readonly isJson: boolean;
}

export type Row = readonly (string | null)[];

/** The text is the first column of the first row. */
export function valueOfRows(columns: readonly Column[], rows: readonly Row[]): Value {
  const typed = rows.map((row) => columns.map((column, i) => readCell(column, row[i] ?? null)));
  return {
    text: rows[0]?.[0] ?? '',
    // `SHOW STATUS` and `SHOW max_connections` give their numbers in text columns.
    hasNumbersAsText: true,
    isFromDatabase: true,
    json: {
      value: typed[0]?.[0] ?? null,
      count: rows.length,
      rows: typed.map((row) => Object.fromEntries(columns.map(({ name }, i) => [name, row[i]]))),
    },
  };
}

function readCell({ isJson }: Column, text: string | null): JSONValue {
  if (!isJson || text === null) return text;
  try {
    return JSON.parse(text) as JSONValue;
  } catch {
    // NaN, or a number with leading zeros.
    return Number.isFinite(Number(text)) ? Number(text) : text;
  }
}

/** An answered query, whose session is still open. */
export interface Answered {
  readonly value: Value;
  readonly inspect?: () => Promise<Impairment | null>;
}

/** Apart from the query, because a server that hangs up now has served. */
export async function conclude({ run }: Visit, { value, inspect }: Answered): Promise<Value> {
  if (inspect !== undefined) judgeHealth(run, await askAside(run, inspect));
  return value;
}

export const requiresTls = ({ profile, service }: Visit): boolean =>
  profile !== null && !service.isTlsOptional;

/** Whether to start TLS. Throws if the monitor requires it in vain. */
export function agreesOnTls(visit: Visit, isOffered: boolean): boolean {
  if (isOffered || !requiresTls(visit)) return visit.profile !== null && isOffered;
  throw new ProbeFailure('tls_handshake', 'the server does not offer TLS, which is required');
}

/** The server has no rule that admits this user over this kind of connection. */
export class NotAdmitted extends ProbeFailure {}

/** Where TLS is optional, the servers' own clients go on without it if they do not get in with it. */
export const orWithoutTls =
  (talk: Talk): Talk =>
  async (visit) => {
    const { run, service } = visit;
    try {
      return await talk(visit);
    } catch (error) {
      const isOfTls = error instanceof ProbeFailure && error.failureClass === 'tls_handshake';
      const isOfRule = error instanceof NotAdmitted && run.seen.tlsVersion !== null;
      if (!(isOfTls || isOfRule) || !service.isTlsOptional) throw error;
      if (isOfRule) run.forgetResponse();
      return talk({ ...visit, profile: null }).catch((again: unknown) => {
        throw isOfRule && again instanceof NotAdmitted ? error : again;
      });
    }
  };
