import { joinParts, keepParts, toParts, type ErrorText, type TextPart } from './error-text.ts';

/**
 * Every error by its stable code. Callers match `code`, never the message. `title` is generic; an error's message,
 * `where` and `hint` describe the specific case. A test keeps `docs/errors.md` in sync.
 */
export const ERROR_CATALOGUE = {
  // User input
  'config.invalid': { title: 'Missing or invalid setting', http: 400 },
  'input.malformed': { title: 'Malformed input', http: 400 },
  'input.invalid': { title: 'Invalid input', http: 422 },
  'input.too_large': { title: 'Input too large', http: 413 },
  'duration.invalid': { title: 'Not a duration', http: 422 },
  'quorum.invalid': { title: 'Not a quorum', http: 422 },
  'quorum.unreachable': {
    title: 'The quorum is larger than the number of independent regions',
    http: 422,
  },
  'assertion.invalid': { title: 'Not an assertion', http: 422 },
  'monitor.exists': { title: 'A monitor with this id already exists', http: 409 },
  'monitor.owned': { title: 'The monitor belongs to another owner', http: 409 },
  'monitor.needed': { title: 'Other monitors depend on this one', http: 409 },
  'monitor.unchecked': { title: 'The monitor cannot be checked now', http: 409 },
  'rotation.in_use': { title: 'Rotation in use', http: 409 },
  'channel.busy': { title: 'Channel in use', http: 409 },
  'gap.opened': { title: 'The change would take something away', http: 409 },
  'review.required': { title: 'The action waits for a confirmation', http: 409 },
  'channel.exists': { title: 'A channel with this id already exists', http: 409 },
  'resource.exists': { title: 'A resource with this id already exists', http: 409 },
  'maintenance.exists': { title: 'A maintenance window with this id already exists', http: 409 },
  'maintenance.begun': { title: 'The maintenance has started and is locked', http: 409 },
  'maintenance.idle': { title: 'No maintenance is running', http: 409 },
  'agent.exists': { title: 'An agent with this name already exists', http: 409 },
  'drain.too_few': { title: 'Too few regions would remain', http: 409 },
  'incident.resolved': { title: 'The incident is already resolved', http: 409 },
  'incident.open': { title: 'The incident is still open', http: 409 },
  'alert.not_escalated': { title: 'The alert cannot be escalated', http: 409 },
  'monitor.unknown_region': { title: 'Unknown region', http: 422 },

  // Access
  'auth.missing': { title: 'Token missing', http: 401 },
  'auth.refused': { title: 'Invalid token', http: 401 },
  'join.refused': { title: 'Invalid join token', http: 403 },
  'auth.forbidden': { title: 'Permission denied', http: 403 },
  'auth.code_required': { title: 'A code from the authenticator app is required', http: 401 },
  'auth.stale': { title: 'A recent sign-in is required', http: 403 },
  'user.exists': { title: 'The person has access already', http: 409 },
  'client.in_use': { title: 'The client still has something', http: 409 },
  'team.in_use': { title: 'The team has members', http: 409 },
  'team.unmovable': { title: 'It cannot move to those teams', http: 409 },
  'oidc.unavailable': { title: 'The identity provider is unavailable', http: 503 },
  'oidc.expired': { title: 'The sign-in has expired', http: 401 },
  'oidc.refused': { title: 'The identity provider refused the sign-in', http: 401 },
  'oidc.unlisted': { title: 'This person has no access', http: 403 },
  'method.not_allowed': { title: 'Method not allowed', http: 405 },
  not_found: { title: 'Not found', http: 404 },
  gone: { title: 'Expired', http: 410 },
  conflict: { title: 'Changed by someone else', http: 412 },
  'precondition.required': { title: 'If-Match is required', http: 428 },
  'idempotency.busy': { title: 'A request with this Idempotency-Key is in progress', http: 409 },
  'idempotency.reused': { title: 'The Idempotency-Key was used for another request', http: 422 },
  'token.last_admin': { title: 'Last admin token', http: 409 },
  'rate.limited': { title: 'Too many requests', http: 429 },
  'source.over_limit': { title: 'An alert source is over a limit; retry later', http: 503 },
  'server.busy': { title: 'The server is busy; retry later', http: 503 },
  'rate.banned': { title: 'Temporarily banned', http: 429 },

  // Servers and the machine
  'nats.unavailable': { title: 'NATS is unreachable', http: 503 },
  'nats.not_found': { title: 'nats-server not found', http: 500 },
  'nats.start_failed': { title: 'nats-server did not start', http: 500 },
  'postgres.unavailable': { title: 'PostgreSQL is unreachable', http: 503 },
  'postgres.start_failed': { title: 'PostgreSQL did not start', http: 500 },
  'postgres.too_old': { title: 'PostgreSQL is older than 15', http: 500 },
  'port.taken': { title: 'The port is in use', http: 500 },
  'data.unwritable': { title: 'The data folder is not writable', http: 500 },
  'download.unavailable': { title: 'The server cannot prepare a download', http: 500 },
  'agent.running': { title: 'An agent is already running in this folder', http: 500 },
  'stack.running': { title: 'A stack is already running in this folder', http: 500 },
  'stack.not_running': { title: 'No stack is running in this folder', http: 503 },
  'database.missing': { title: 'The keys have lost their database', http: 400 },
  'backup.failed': { title: 'A backup could not be written or loaded', http: 500 },
  'backup.invalid': { title: 'Not a usable backup', http: 400 },
  'enrolment.unavailable': { title: 'This coordinator cannot enrol agents', http: 409 },
  'recovery.unavailable': { title: 'This step must be done on the server', http: 409 },
  'evidence.pending': { title: 'The evidence is not complete yet', http: 409 },
  'evidence.withheld': { title: 'The signed file would name another client', http: 409 },
  'check.overdue': { title: 'A requested check has no result', http: 503 },
  'lease.lost': { title: 'Another coordinator has taken over', http: 503 },
  'api.unreachable': { title: 'The API is unreachable', http: 503 },
  'check.stopped': { title: 'The run was stopped', http: 503 },
  'preview.redirected': { title: 'The preview redirects to the site that it replaces', http: 400 },
  'preview.unavailable': { title: 'The site did not come up in time', http: 503 },

  // Keys, signatures and messages between our own parts
  'key.invalid': { title: 'Not a usable Ed25519 key', http: 500 },
  'key.missing': { title: 'A signing key is missing', http: 500 },
  'key.unknown': { title: 'Unknown signing key', http: 500 },
  'signature.invalid': { title: 'Invalid signature', http: 500 },
  'batch.invalid': { title: 'Invalid result batch', http: 500 },
  'batch.time': { title: 'The batch was signed outside its key’s validity', http: 500 },
  'keyring.invalid': { title: 'Invalid key ring', http: 500 },
  'message.malformed': { title: 'Malformed message', http: 500 },
  'message.version': { title: 'Unsupported message version', http: 500 },
  internal: { title: 'Internal error', http: 500 },
} as const satisfies Record<string, { title: string; http: number }>;

export type ErrorCode = keyof typeof ERROR_CATALOGUE;

export interface ErrorDetails {
  readonly review?: ActReview | undefined;
  /** The location: `monitors.yaml:4:7`, `/monitors/0/quorum`, a subject, a path. */
  readonly where?: string | undefined;
  /** What the reader can do about it. */
  readonly hint?: string | undefined;
  /** Field errors, each with a JSON pointer into the input. */
  readonly fields?: readonly FieldError[] | undefined;
  readonly cause?: unknown;
}

export interface FieldError {
  /** RFC 6901 JSON pointer into the input. */
  readonly pointer: string;
  readonly detail: string;
  /** The parts of `detail`, if it names a field. */
  readonly parts?: readonly TextPart[];
  /** The category of a validation error, for programs. */
  readonly kind?: FieldFault;
}

/**
 * `required`: by the schema; `missing`: by the rest of the input. `value`: the value is not what
 * `detail` expects.
 */
export type FieldFault = 'required' | 'missing' | 'unknown' | 'empty' | 'value';

/** What an action would take away, in the words of a confirmation. */
export interface ActReview {
  readonly question: string;
  /** The label of the button that confirms. */
  readonly action: string;
  readonly consequences: readonly string[];
}

/** The one error class of the project; `code` is from the closed catalogue above. */
export class TrustMonitorError extends Error {
  readonly code: ErrorCode;
  readonly where: string | undefined;
  readonly hint: string | undefined;
  readonly fields: readonly FieldError[];
  /** Only with `review.required`. */
  declare readonly review?: ActReview;
  /** Private, so that a logged error does not repeat its message. */
  readonly #text: ErrorText;

  constructor(code: ErrorCode, message: ErrorText, details: ErrorDetails = {}) {
    super(joinParts(message), details.cause === undefined ? undefined : { cause: details.cause });
    this.name = 'TrustMonitorError';
    this.code = code;
    this.where = details.where;
    this.hint = details.hint;
    this.fields = details.fields ?? [];
    if (details.review) this.review = details.review;
    this.#text = message;
  }

  /** The parts of `message`. An error that quotes this one passes them on. */
  get parts(): TextPart[] {
    return toParts(this.#text);
  }
}

/** True if `error` is ours and, when `code` is given, has that code. */
export function isTrustMonitorError(error: unknown, code?: ErrorCode): error is TrustMonitorError {
  return error instanceof TrustMonitorError && (code === undefined || error.code === code);
}

/** The message of any error, to be quoted in another. */
export function quoteError(error: unknown): TextPart[] {
  if (isTrustMonitorError(error)) return error.parts;
  return toParts(error instanceof Error ? error.message : String(error));
}

/** A fault whose detail may name fields. */
export const faultAt = (pointer: string, text: ErrorText): FieldError => ({
  pointer,
  detail: joinParts(text),
  ...keepParts(toParts(text)),
});
