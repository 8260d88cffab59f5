/** What PostgreSQL and MySQL share. */
import type { JSONValue } from '../engines.ts';
import { ProbeFailure } from '../failure.ts';
import type { Talk, Value, Visit } from './frame.ts';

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

/** Whether to start TLS. Throws if the monitor requires it in vain. */
export function agreesOnTls({ profile, service }: Visit, isOffered: boolean): boolean {
  if (profile === null || isOffered || service.isTlsOptional) return profile !== null && isOffered;
  throw new ProbeFailure('tls_handshake', 'the server does not offer TLS, which is required');
}

/** Where TLS is optional, the servers' own clients go on without it if the handshake fails. */
export const orWithoutTls =
  (talk: Talk): Talk =>
  async (visit) => {
    try {
      return await talk(visit);
    } catch (error) {
      const isOfTls = error instanceof ProbeFailure && error.failureClass === 'tls_handshake';
      if (!isOfTls || !visit.service.isTlsOptional) throw error;
      return talk({ ...visit, profile: null });
    }
  };
