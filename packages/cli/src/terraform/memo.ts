/** What the provider remembers of a resource in the private part of its state, and whose the resource is. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Kind } from './kinds/kind.ts';
import type { Session } from './session.ts';

export interface Memo {
  /** The owner under which this workspace last wrote it. Null if it never has; absent up to 0.6.0. */
  readonly owner?: string | null;
  /** The secrets that an import found and the configuration has not set since, such as `http.auth.bearer`. */
  readonly kept?: readonly string[];
}

/** The default of all workspaces up to 0.6.0. */
const FORMER_OWNER = 'terraform';

export const readMemo = (bytes: Uint8Array): Memo =>
  bytes.length === 0 ? {} : (JSON.parse(Buffer.from(bytes).toString()) as Memo);

export const packMemo = (memo: Memo): Uint8Array => Buffer.from(JSON.stringify(memo));

/** One without an owner is nobody else's. */
export function isOthers({ namedOwner }: Session, memo: Memo, owner: unknown): owner is string {
  const { owner: written = namedOwner ?? FORMER_OWNER } = memo;
  return typeof owner === 'string' && owner !== written && owner !== namedOwner;
}

export function requireOwn(session: Session, kind: Kind, id: string, memo: Memo, owner: unknown) {
  if (session.takesOver || !isOthers(session, memo, owner)) return;
  throw new TrustMonitorError(
    'monitor.owned',
    `${kind.singular} ${id} belongs to the owner "${owner}"`,
    {
      hint: 'To move it to this workspace, apply once with take_over = true in the provider block. To leave it there, remove the resource from this configuration, or read it with a data source.',
    },
  );
}
