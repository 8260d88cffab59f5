/**
 * Who may apply and prune a resource.
 *
 * One without an owner (created through the API) is adopted by the first plan that lists it. Only its
 * owner prunes it. Another owner needs `takeOver` or `keepOwners` to apply it, unless its kind is shared.
 */
import {
  aboutField,
  DEFAULT_OWNER,
  TrustMonitorError,
  type OwnerName,
  type PlanInput,
  type ResourceKind,
} from '@trustmonitor/protocol';

export interface Ownership {
  /** Null for the write of one resource, which keeps its owner. */
  readonly owner: OwnerName | null;
  readonly body: PlanInput;
}

/** Throws `input.invalid` if a plan prunes without naming its owner. */
export function ownerOf(plan: PlanInput): OwnerName {
  if (plan.owner !== undefined) return plan.owner;
  if (plan.prune !== true && plan.pruneChannels !== true) return DEFAULT_OWNER;
  throw new TrustMonitorError('input.invalid', 'pruning requires an owner', {
    where: '/owner',
    fields: [{ pointer: '/owner', detail: 'is required with prune' }],
    hint: `Name the owner; what was applied without a name has the owner ${DEFAULT_OWNER}.`,
  });
}

/** The owner of a resource once the plan has applied it. */
export function ownerAfter(
  { owner, body }: Ownership,
  kind: ResourceKind,
  current: OwnerName | null,
): OwnerName | null {
  if (kind.ownership === 'none') return null;
  return current === null || body.takeOver === true ? owner : current;
}

export function mayWrite(plan: Ownership, kind: ResourceKind, current: OwnerName | null): boolean {
  if (kind.ownership !== 'exclusive' || plan.body.keepOwners === true) return true;
  return ownerAfter(plan, kind, current) === plan.owner;
}

/**
 * Whether the owner's resources that the plan omits are deleted. Other files may rely on a shared
 * one, so `prune` alone leaves it.
 */
export function prunes({ body }: Pick<Ownership, 'body'>, kind: ResourceKind): boolean {
  if (kind.ownership === 'none' || body[kind.planKey] === undefined) return false;
  return (kind.ownership === 'shared' ? body.pruneChannels : body.prune) === true;
}

/** `monitor.owned`, listing every resource that the plan may not write. */
export function refusalOf(
  held: readonly { readonly pointer: string; readonly owner: OwnerName | null }[],
): TrustMonitorError {
  const fields = held.map(({ pointer, owner }) => ({
    pointer,
    detail: `belongs to the owner "${owner ?? ''}"`,
  }));
  const [{ pointer, detail } = { pointer: '', detail: '' }] = fields;
  return new TrustMonitorError('monitor.owned', aboutField(pointer, detail), {
    fields,
    where: pointer,
    hint: 'Apply under that name (owner), take it over (--take-over; takeOver in the API), or choose another id.',
  });
}
