/**
 * Classifies driver errors as transient or permanent.
 *
 * Transient errors become `postgres.unavailable`: connection lost, server starting or stopping, out
 * of disk, deadlock, statement timeout. Permanent errors pass through unchanged, because a retry
 * would fail the same way.
 */
import { TrustMonitorError, certificateProblem, isTrustMonitorError } from '@trustmonitor/protocol';
import pg from 'pg';

/** SQLSTATE classes: feature, cardinality, data, integrity, syntax, program limits, and our own. */
const LASTING_CLASSES = new Set(['0A', '21', '22', '23', '42', '54', 'TM']);

export function asFault(error: unknown): unknown {
  if (isLasting(error)) return error;
  const problem = certificateProblem(error);
  const why = problem ?? (error instanceof Error ? error.message : String(error));
  return new TrustMonitorError('postgres.unavailable', `PostgreSQL cannot be used: ${why}`, {
    hint: hintFor(error),
    cause: error,
  });
}

const CERTIFICATE_HINT =
  'Name the provider’s authority in DATABASE_URL: ?sslmode=verify-full&sslrootcert=/path/to/ca.pem';

export function hintFor(error: unknown): string {
  if (certificateProblem(error) !== null) return CERTIFICATE_HINT;
  const code = error instanceof pg.DatabaseError ? (error.code ?? '') : '';
  if (code === READ_ONLY) {
    return 'DATABASE_URL leads to a read-only standby: name the primary, all hosts with commas between them and ?target_session_attrs=read-write, or a proxy that follows the primary.';
  }
  if (code.startsWith('28')) return 'Check the user and the password in DATABASE_URL.';
  if (code === '3D000') return 'Create the database that DATABASE_URL names: createdb trustmonitor';
  return 'Is it running, and is DATABASE_URL right?';
}

const READ_ONLY = '25006';
const LOCK_NOT_AVAILABLE = '55P03';
const DEADLOCK = '40P01';

const hasState = (fault: unknown, code: string): boolean =>
  isTrustMonitorError(fault, 'postgres.unavailable') &&
  fault.cause instanceof pg.DatabaseError &&
  fault.cause.code === code;

/** Whether a lock was not free within the transaction's `lock_timeout`. */
export const isLocked = (fault: unknown): boolean => hasState(fault, LOCK_NOT_AVAILABLE);

export const isDeadlock = (fault: unknown): boolean => hasState(fault, DEADLOCK);

/** Whether the server refuses to write: it is a standby, or has become one. */
export const isReadOnly = (fault: unknown): fault is TrustMonitorError =>
  hasState(fault, READ_ONLY);

/** Raised by `refute-assumption.sql`. */
export const isWrongAssumption = (fault: unknown): boolean =>
  fault instanceof pg.DatabaseError && fault.code === 'TM001';

/** Whether nothing came back: the connection is broken, or the server is gone. */
export function isUnanswered(fault: unknown): fault is TrustMonitorError {
  return (
    isTrustMonitorError(fault, 'postgres.unavailable') && !(fault.cause instanceof pg.DatabaseError)
  );
}

function isLasting(error: unknown): boolean {
  if (error instanceof pg.DatabaseError) return LASTING_CLASSES.has(error.code?.slice(0, 2) ?? '');
  // A value that the driver cannot serialise is our bug, not a connection failure.
  return error instanceof TypeError || error instanceof RangeError;
}
