/**
 * Whose a resource is. Its state has `owner`, which a refresh reads from the server, and `applied_as`, under which
 * this workspace wrote it. That is not in the state's private part, which Terraform withholds from a tainted resource.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { UNKNOWN, type Wire } from './cty.ts';
import type { Kind } from './kinds/kind.ts';
import type { Session } from './session.ts';

/** The default of all workspaces up to 0.6.0, whose states have no `applied_as`. */
const FORMER_OWNER = 'terraform';

/** For an imported resource, which this workspace has not written. */
export const NEVER_APPLIED = { applied_as: '' };

/** `owner` is the one on the server. A resource without one is nobody else's. */
export function isOthers({ namedOwner }: Session, prior: Wire, owner: unknown): owner is string {
  const appliedAs = prior['applied_as'] ?? namedOwner ?? FORMER_OWNER;
  return typeof owner === 'string' && owner !== appliedAs && owner !== namedOwner;
}

export function requireOwn(session: Session, kind: Kind, prior: Wire, owner: unknown): void {
  if (session.takesOver || !isOthers(session, prior, owner)) return;
  throw new TrustMonitorError(
    'monitor.owned',
    `${kind.singular} ${prior['id'] as string} belongs to the owner "${owner}"`,
    {
      hint: 'To move it to this workspace, apply once with take_over = true in the provider block. To leave it there, remove the resource from this configuration, or read it with a data source.',
    },
  );
}

/** Both attributes after the change. Throws if the resource is another owner's. */
export function planOwner(session: Session | null, kind: Kind, prior: Wire | null): Wire {
  const setTo = (owner: unknown) => ({ owner, applied_as: owner });
  if (session === null || prior === null) return setTo(session?.namedOwner ?? UNKNOWN);
  const { owner, applied_as } = prior;
  requireOwn(session, kind, prior, owner);
  const next = session.namedOwner ?? (isOthers(session, prior, owner) ? null : owner) ?? UNKNOWN;
  return next === owner ? { owner, applied_as } : setTo(next);
}
